---
- name: Store the pod network, and create its users
  ansible.builtin.include_role:
    name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
    tasks_from: network
