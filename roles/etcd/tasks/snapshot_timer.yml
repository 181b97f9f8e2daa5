---
- name: Install or remove the snapshot timer
  quorate.kubernetes.timer:
    name: etcd-snapshot
    files: "{{ {__etcd_snapshot_script: __etcd_snapshot_script_text} }}"
    service: "{{ lookup('ansible.builtin.template', etcd_snapshot_unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', etcd_snapshot_timer_template) }}"
    state: "{{ 'started' if etcd_snapshot_schedule else 'absent' }}"
