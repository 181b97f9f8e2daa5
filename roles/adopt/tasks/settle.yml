---
- name: Wait until all members agree
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: confirm
  when: __adopt_part == 'etcd'

- name: Wait until the API server of this master is ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ {inventory_hostname: cluster_topology.api.servers[inventory_hostname]} }}"
    wait: "{{ adopt_timeout }}"
  when: __adopt_part != 'node'

- name: Record who runs {{ __adopt_this.name }}
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: settled
    part: "{{ __adopt_part }}"
    owner: "{{ __adopt_new_owner }}"
  register: __adopt_settled
