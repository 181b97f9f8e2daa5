---
- name: Record the bans beside the inventory and in the cluster
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py
    ban: "{{ remove_plan.banned }}"
    compromised: "{{ remove_compromised }}"
    nodes: "{{ remove_nodes.nodes | map(attribute='name') | list }}"
    pki_directory: "{{ remove_pki_directory }}"
  register: __remove_bans
