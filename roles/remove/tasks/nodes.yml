---
- name: Read the nodes
  quorate.kubernetes.nodes_info:
    server: "{{ cluster_topology.api.local }}"
    pki_directory: "{{ remove_pki_directory }}"
    pki_passphrase: "{{ remove_pki_passphrase }}"
    volumes: true
  register: remove_nodes
