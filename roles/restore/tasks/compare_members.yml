---
- name: Look for newer data than the snapshot
  quorate.kubernetes.step:
    run: _operations/_backup/_etcd_survivors_step.py
    snapshot: "{{ __restore_source.snapshot }}"
    state: compared
  register: __restore_survivors
