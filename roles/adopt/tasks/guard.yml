---
# The guards of the roles etcd and masters ask systemd whether anything would stop. It knows no static pod.
- name: Wait until this run holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"

- name: Wait until all other API servers are ready
  quorate.kubernetes.api_servers_info:
    servers: "{{ cluster_topology.api.servers | dict2items | rejectattr('key', 'equalto', inventory_hostname) | items2dict }}"
    required: true
    wait: "{{ adopt_timeout }}"

- name: Check that the other members keep their quorum
  quorate.kubernetes.etcd_quorum:
    action: restart
    name: "{{ inventory_hostname }}"
    endpoints: "{{ cluster_topology.etcd_urls.values() | list }}"
    downtime: "{{ cluster_topology.etcd | length if adopt_accept_downtime | bool else 1 }}"
    transfer_leadership: true
  when: __adopt_part == 'etcd'

- name: Check that this run still holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"
    # Otherwise the results of the tasks before would be outdated.
    wait: false
