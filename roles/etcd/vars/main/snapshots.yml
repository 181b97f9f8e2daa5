---
__etcd_snapshot_script: /usr/local/lib/quorate/save_snapshot.py
__etcd_snapshot_script_text: "{{ lookup('ansible.builtin.file', 'save_snapshot.py', rstrip=false) }}"

# The files of the snapshot timer, with and without a schedule.
__etcd_snapshot_wanted:
  - {path: "{{ __etcd_snapshot_script }}", content: "{{ __etcd_snapshot_script_text }}"}
  - {path: /etc/systemd/system/etcd-snapshot.service, template: "{{ etcd_snapshot_unit_template }}"}
  - {path: /etc/systemd/system/etcd-snapshot.timer, template: "{{ etcd_snapshot_timer_template }}"}
__etcd_snapshot_absent:
  - path: "{{ __etcd_snapshot_script }}"
  - path: /etc/systemd/system/etcd-snapshot.service
  - path: /etc/systemd/system/etcd-snapshot.timer
