---
# Container runtime of the node: containerd, crio or docker. If it changes, the next run drains the node and stops all its pods.
container_runtime_name: containerd

# Whether to install upstream's static build of containerd, which is meant for hosts with glibc before 2.35, such as RHEL 9.
container_runtime_static: false

# Nodes whose runtime data is damaged. site moves it aside, and keeps volumes. Only for one run: -e container_runtime_rebuild=NAME
container_runtime_rebuild: []

# Registries by name, with their mirrors, ca, username and password.
container_runtime_registries: {}

# Proxy for container images: http, https and no_proxy.
container_runtime_proxy: {}

# Further OCI runtimes for pods with a RuntimeClass, by the name of its handler. Each has path, and further settings in the format of the runtime.
container_runtime_classes: {}

# Settings in the format of the runtime, merged over those of the collection. Set one to null to remove it.
container_runtime_config: {}

# Templates of the units: containerd, CRI-O, Docker, cri-dockerd, and the unit that imports image archives.
container_runtime_unit_template: containerd.service.j2
container_runtime_crio_unit_template: crio.service.j2
container_runtime_docker_unit_template: docker.service.j2
container_runtime_cri_dockerd_unit_template: cri-dockerd.service.j2
container_runtime_images_unit_template: container-images.service.j2

# Image archives to import, as paths on the host. By default those that the role artifacts installs with artifacts_images: archives.
container_runtime_archives: "{{ __container_runtime_archives }}"
