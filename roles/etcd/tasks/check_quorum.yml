---
- name: Wait until this run holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"

- name: Check that the other members keep their quorum
  quorate.kubernetes.etcd_quorum:
    action: restart
    name: "{{ inventory_hostname }}"
    unit: "{{ __etcd_this.unit }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    downtime: "{{ __etcd_downtime }}"
    assume_healthy: "{{ __etcd_previewed }}"
    # Without a transfer, the others have no leader until they have elected one.
    transfer_leadership: true
    # This alarm does not affect the quorum. If the database is full of live data, only a restart with a larger quota helps.
    ignore_alarms: [NOSPACE]
  register: etcd_before_restart

- name: Check that this run still holds the run lock
  quorate.kubernetes.step:
    run: _state/_lock/_cluster_lock_step.py
    state: held
    majority: "{{ cluster_lock_majority | default(true) }}"
    # Otherwise the result of the task before would be outdated.
    wait: false
