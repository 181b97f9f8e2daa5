---
- name: Record the bans beside the inventory and in the cluster
  quorate.kubernetes.step:
    run: _state/_records/_cluster_records_step.py
    ban: "{{ __reset_node_names }}"
    nodes: "{{ __reset_read.nodes | default([]) | map(attribute='name') | list }}"
    pki_directory: "{{ reset_pki_directory }}"
  register: __reset_bans

- name: Add the bans to the API servers that stay
  ansible.builtin.import_role:
    name: quorate.kubernetes.masters
    tasks_from: send_authorization
  vars:
    __masters_planned_bans: "{{ __reset_bans.lines }}"
    __masters_outside: "{{ __reset_staying_masters }}"
