---
- name: Maintain etcd
  quorate.kubernetes.etcd_maintenance:
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    compact: "{{ etcd_compact }}"
    defragment: "{{ etcd_defragment }}"
    retain_revisions: "{{ __etcd_retained_revisions }}"
    threshold: "{{ etcd_defragment_threshold }}"
    minimum_bytes: "{{ etcd_defragment_minimum }}"
    free: "{{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, __etcd_free_space))) }}"
    downtime: "{{ __etcd_downtime }}"
  vars:
    __etcd_free_space: [ansible_facts, host_observation, "{{ __etcd_this.observed }}", free]
  register: etcd_maintained

- name: Show the plan
  ansible.builtin.debug:
    msg: "{{ etcd_maintained.plan or 'There is nothing to do. ' ~ __etcd_sizes | join('; ') ~ '.' }}"
  vars:
    __etcd_sizes: "{{ etcd_maintained.cluster.members | map('quorate.kubernetes.formatted', '{name} has {database_used} of {database_size} bytes in use') }}"
