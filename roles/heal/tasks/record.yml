---
- name: Record the planned replacements
  quorate.kubernetes.step:
    run: _operations/_heal/_heal_step.py
    directory: "{{ __heal_directory }}"
    members: "{{ cluster_topology.etcd }}"
    replaced: "{{ cluster_topology.etcd_replaced }}"
    pairs: "{{ cluster_topology.etcd_replaced }}"
    spares: "{{ lookup('quorate.kubernetes.plan', 'replacement.spares') }}"
    # Without a group etcd, the report recommends other changes of the inventory.
    own_group: "{{ groups.etcd | default([]) | length > 0 }}"
    state: begun
  # One record for all hosts.
  run_once: true
  register: __heal_begun
