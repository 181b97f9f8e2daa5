---
- name: Read the etcd data of the host
  quorate.kubernetes.etcd_data:
    directories: "{{ __restore_directories }}"
    log_directory: "{{ etcd_log_directory | default(omit, true) }}"
    snapshot: "{{ __restore_from_members and (inventory_hostname in __restore_members or not __restore_members) }}"
    has_quorum: "{{ __restore_member_has_quorum and not __restore_is_stopped }}"
    work_directory: "{{ restore_path | dirname }}/quorate-etcd-copy"
  register: __restore_read
