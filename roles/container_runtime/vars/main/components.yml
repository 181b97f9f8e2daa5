---
# The unit that kubelet needs, and its socket.
container_runtime_unit: "{{ 'cri-dockerd' if container_runtime_name == 'docker' else container_runtime_name }}"
container_runtime_socket: "{{ __container_runtime_sockets[container_runtime_name] }}"

__container_runtime_sockets:
  containerd: /run/containerd/containerd.sock
  crio: /run/crio/crio.sock
  docker: /run/cri-dockerd.sock

# crictl reads the file beside its binary, unless the host has an /etc/crictl.yaml. So that one stays the user's.
__container_runtime_crictl_file:
  path: "{{ cluster_topology.binaries['crio' if container_runtime_name == 'crio' else 'cri_tools'] }}/crictl.yaml"
  content: "runtime-endpoint: unix://{{ container_runtime_socket }}\nimage-endpoint: unix://{{ container_runtime_socket }}\n"
  mode: "0600"
  restart: false

container_runtime_components: "{{ __container_runtime_services + __container_runtime_images }}"

__container_runtime_services: "{{ __container_runtime_containerd if container_runtime_name == 'containerd' else __container_runtime_other }}"
__container_runtime_other: "{{ __container_runtime_crio if container_runtime_name == 'crio' else __container_runtime_docker }}"

__container_runtime_common: "{{ container_runtime_name | quorate.kubernetes.container_runtime(**__container_runtime_options) }}"
__container_runtime_shared_files: >-
  {{ __container_runtime_common.files + node_trusted_cas | default([])
  | quorate.kubernetes.call('_define/_trust.py:list_inputs', '/etc/' ~ container_runtime_name) }}
__container_runtime_options:
  registries: "{{ container_runtime_registries | quorate.kubernetes.as_declared('container_runtime_registries') }}"
  proxy: "{{ container_runtime_proxy | quorate.kubernetes.as_declared('container_runtime_proxy') }}"
  classes: "{{ container_runtime_classes | quorate.kubernetes.as_declared('container_runtime_classes') }}"

__container_runtime_image_source: >-
  {{ artifacts_images
  | default('archives' if artifacts_bundle | default('') or artifacts_source | default('official') == 'directory' else 'registry') }}

__container_runtime_pause_image: >-
  {{ (__container_runtime_crio_pause if container_runtime_name == 'crio' else __container_runtime_containerd_pause if container_runtime_name == 'containerd'
  else '') | default(cluster_topology.images.pause[__container_runtime_image_source], true) }}
__container_runtime_crio_pause: "{{ __container_runtime_crio_settings.crio.image.pause_image | default('') }}"
__container_runtime_containerd_pause: >-
  {{ __container_runtime_containerd_settings.plugins['io.containerd.cri.v1.images'].pinned_images.sandbox | default('') }}

__container_runtime_archives: >-
  {{ cluster_topology
  | quorate.kubernetes.call('_define/_binaries.py:list_image_archives', host=inventory_hostname, further=artifacts_bundle | default('') != '')
  if __container_runtime_image_source == 'archives' else [] }}

# Imports an image archive. CRI-O has no such command. Without --local, ctr sends it in small pieces, with three times the processor time.
__container_runtime_import: "{{ __container_runtime_docker_import if container_runtime_name == 'docker' else __container_runtime_ctr_import }}"
__container_runtime_docker_import: "{{ cluster_topology.binaries.docker }}/docker --host unix:///run/docker.sock load --input"
__container_runtime_ctr_import: "{{ cluster_topology.binaries.containerd }}/ctr --namespace k8s.io images import --local"

__container_runtime_images: >-
  {{ [__container_runtime_importer if container_runtime_archives | quorate.kubernetes.as_list
  else {'name': 'container-images', 'state': 'absent'}] }}
__container_runtime_importer:
  name: container-images
  unit_template: "{{ container_runtime_images_unit_template }}"
  watch: "{{ container_runtime_archives | quorate.kubernetes.as_list }}"
  ready:
    timeout: 600  # a slow processor or SD card needs minutes
