---
- name: Look for newer data than the snapshot
  quorate.kubernetes.etcd_survivors:
    snapshot: "{{ __restore_source.snapshot }}"
    state: compared
  register: __restore_survivors
