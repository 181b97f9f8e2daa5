---
- name: Wait until all members agree
  quorate.kubernetes.etcd_quorum:
    action: confirm
    name: "{{ __etcd_self.name }}"
    endpoints: "{{ __etcd_other_endpoints }}"
    wait: "{{ etcd_ready_timeout }}"
    assume_healthy: ["{{ __etcd_self.name }}"]
    ignore_alarms: [NOSPACE]
