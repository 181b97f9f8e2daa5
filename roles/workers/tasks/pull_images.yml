---
- name: Load the variables of the container runtime
  ansible.builtin.import_role:
    name: quorate.kubernetes.container_runtime
    tasks_from: definition
    public: true

- name: Pull the images of pause and CoreDNS
  quorate.kubernetes.images:
    names: "{{ [__container_runtime_pause_image] + ([__workers_coredns_image] if addons_coredns | default(true) | bool else []) }}"
  vars:
    __workers_coredns_image: "{{ addons_coredns_image | default(cluster_topology.images.coredns.registry) }}"
  # Archives have come with the binaries.
  when: __container_runtime_image_source == 'registry'
  # A node that is down fails in its turn.
  ignore_unreachable: true
