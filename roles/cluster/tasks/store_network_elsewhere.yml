---
- name: Create the users of the pod network, although the limit of the run leaves out all members
  ansible.builtin.include_role:
    name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
    tasks_from: network
    apply:
      delegate_to: "{{ cluster_topology.etcd | first }}"  # a member has the key that it takes
      any_errors_fatal: true
