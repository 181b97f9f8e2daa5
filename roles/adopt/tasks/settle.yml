---
- name: Wait until all members agree
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: confirm
  when: __adopt_part == 'etcd'

- name: Wait until the API server of this master is ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ {inventory_hostname: cluster_topology.api.servers[inventory_hostname]} }}"
    required: true
    wait: "{{ adopt_timeout }}"
  when: __adopt_part != 'node'
