---
- name: Install or remove the snapshot timer
  quorate.kubernetes.timer:
    name: etcd-snapshot
    files: "{{ {__etcd_snapshot_library: __etcd_snapshot_library_text, __etcd_snapshot_script: __etcd_snapshot_script_text} }}"
    service: "{{ lookup('ansible.builtin.template', etcd_snapshot_unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', etcd_snapshot_timer_template) }}"
    state: "{{ 'started' if etcd_snapshot_schedule else 'absent' }}"

- name: Install the upload timer
  quorate.kubernetes.timer:
    name: etcd-upload
    files: "{{ {__etcd_upload_script: __etcd_upload_script_text, __etcd_upload_config: __etcd_upload_config_text} }}"
    service: "{{ lookup('ansible.builtin.template', etcd_upload_unit_template) }}"
    timer: "{{ lookup('ansible.builtin.template', etcd_upload_timer_template) }}"
  when: __etcd_uploads | bool

- name: Turn uploads off
  ansible.builtin.import_tasks: remove_upload_timer.yml
  when: not __etcd_uploads | bool
