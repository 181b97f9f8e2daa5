---
- name: Record the bans beside the inventory and in the cluster
  quorate.kubernetes.cluster_records:
    ban: "{{ remove_plan.banned }}"
    compromised: "{{ remove_compromised }}"
    nodes: "{{ remove_nodes.nodes | map(attribute='name') | list }}"
    pki_directory: "{{ remove_pki_directory }}"
  register: __remove_bans
