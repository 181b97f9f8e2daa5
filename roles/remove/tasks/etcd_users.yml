---
- name: Delete the etcd users of the pod network on hosts that leave
  ansible.builtin.include_role:
    name: "quorate.kubernetes.{{ cluster_topology.network.plugin }}"
    tasks_from: leave
  vars:
    __network_leaving: "{{ __remove_hosts }}"
  when: cluster_topology.network.store == 'etcd'
