---
- name: Create the etcd users of the pod network
  ansible.builtin.include_role:
    name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
    tasks_from: network
    apply:
      delegate_to: "{{ cluster_topology.etcd | first }}"  # a member has the key that it takes
      any_errors_fatal: true
