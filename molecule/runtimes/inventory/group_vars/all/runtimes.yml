---
# The versions that the lab builds. CRI-O has to match the minor version of Kubernetes.
cluster_version: 1.36.8  # make docs: previous kubernetes
cluster_versions:
  flannel_cni: 0.9.1
  crio: 1.36.3
  cri_dockerd: 0.4.6
  docker: 2.0.0-beta.24

# The tests set these variables: the container runtime of each host, runtime classes, and a registry for CRI-O, which cannot import archives.
test_runtimes: {}
test_classes: {}
test_registries: {}
container_runtime_name: "{{ test_runtimes[inventory_hostname] | default('containerd') }}"
container_runtime_config: "{{ test_runtime_configs[container_runtime_name] }}"
container_runtime_classes: "{{ {} if container_runtime_name == 'docker' else test_classes }}"
container_runtime_registries: "{{ test_registries if container_runtime_name == 'crio' else {} }}"
artifacts_images: "{{ 'registry' if container_runtime_name == 'crio' else 'archives' }}"

# Only /var/lib/containerd of the lab can hold the file systems of containers.
test_runtime_configs:
  containerd: {plugins: {io.containerd.cri.v1.runtime: {restrict_oom_score_adj: true}}}
  crio:
    crio:
      root: /var/lib/containerd/crio
      # The image of the lab does not have the digest of the official one.
      image: {pause_image: registry.k8s.io/pause:3.10}
  docker:
    data-root: /var/lib/containerd/docker
    # The tests copy this program to the node.
    default-runtime: lab
    runtimes: {lab: {path: /usr/local/bin/runc.sh}}
