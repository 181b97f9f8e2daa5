---
- name: Decide which members bootstrap the etcd for Events, keep their data, or join
  quorate.kubernetes.step:
    run: _plan/_etcd/_etcd_bootstrap_step.py
    events: true
    data: "{{ __etcd_log }}"
    cluster: "{{ cluster_topology.etcd_events_initial_cluster }}"
    token: "{{ __etcd_token }}"
  vars:
    __etcd_instance: events
  # One decision for all members.
  run_once: true
  # It is removed whatever data it has.
  when: "'etcd_events' in __etcd_self.kinds"
  register: etcd_events_bootstrap_plan
