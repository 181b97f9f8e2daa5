---
- name: Wait until all members agree
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: "{{ inventory_hostname }}"
    endpoint: "{{ __etcd_this.local }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    wait: "{{ etcd_ready_timeout }}"
    assume_healthy: ["{{ inventory_hostname }}"]
    ignore_alarms: [NOSPACE]
