---
# Files of the snapshot timer, and their digests: observed on the host, and wanted.
__etcd_snapshot_script: /usr/local/lib/quorate/save_snapshot.py
__etcd_snapshot_files: "{{ {__etcd_snapshot_script: lookup('ansible.builtin.file', 'save_snapshot.py') ~ '\n'} }}"
__etcd_snapshot_service: "{{ lookup('ansible.builtin.template', etcd_snapshot_unit_template) }}"
__etcd_snapshot_timer: "{{ lookup('ansible.builtin.template', etcd_snapshot_timer_template) }}"
__etcd_snapshot_paths: ["{{ __etcd_snapshot_script }}", /etc/systemd/system/etcd-snapshot.service, /etc/systemd/system/etcd-snapshot.timer]
__etcd_snapshot_texts: "{{ [__etcd_snapshot_files[__etcd_snapshot_script], __etcd_snapshot_service, __etcd_snapshot_timer] }}"

__etcd_snapshot_observed: >-
  {{ __etcd_snapshot_paths | map('extract', ansible_facts.host_observation.files) | map(attribute='digest', default='') | map('default', '', true) }}
__etcd_snapshot_wanted: "{{ __etcd_snapshot_texts | map('hash', 'sha256') | list if etcd_snapshot_schedule else ['', '', ''] }}"
