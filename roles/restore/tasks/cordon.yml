---
# The snapshot may be from before the maintenance, and even from before a host has joined.
- name: Read the restored Nodes
  quorate.kubernetes.nodes_info:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ __restore_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
  register: __restore_nodes

- name: Cordon the nodes that are out for maintenance
  quorate.kubernetes.node:
    server: "https://127.0.0.1:{{ cluster_topology.api.port }}"
    pki_directory: "{{ __restore_pki_directory }}"
    pki_passphrase: "{{ pki_passphrase | default('') }}"
    name: "{{ item }}"
    state: cordoned
  loop: "{{ __restore_out | select('in', __restore_nodes.nodes | map(attribute='name') | list) | list }}"
  vars:
    __restore_out: "{{ cluster_topology.maintenance | map('extract', cluster_topology.hosts, 'name') | list }}"
