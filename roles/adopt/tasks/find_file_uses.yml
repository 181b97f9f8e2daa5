---
- name: Find what uses kubeadm's files
  quorate.kubernetes.kubeadm_files_info:
    name: "{{ __adopt_self.name }}"
    server: "{{ cluster_topology.api.local }}"
  register: __adopt_files
