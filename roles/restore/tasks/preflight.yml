---
- name: Check that a snapshot is named
  ansible.builtin.assert:
    that: restore_snapshot | length > 0
    fail_msg: "Nothing was changed, because no snapshot is named. {{ __restore_usage }}"
    quiet: true

- name: Verify the snapshot, and find its keys
  ansible.builtin.import_tasks: read_snapshot.yml
  vars:
    __restore_name: "{{ restore_snapshot }}"
    __restore_wanted: checked

- name: Check that the write-ahead log is with the data
  ansible.builtin.assert:
    that: not (etcd_log_directory | default(''))
    fail_msg: >-
      Nothing was changed. A snapshot can be restored only with the write-ahead log beside the data. Remove etcd_log_directory from the inventory, and run
      restore again.
    quiet: true

- name: Check that all masters and members are reachable
  ansible.builtin.assert:
    that: __restore_unreachable | length == 0
    fail_msg: >-
      Nothing was changed. {{ __restore_unreachable | join(', ') }} cannot be reached. An API server or an etcd member that still runs there would keep
      using the old data. Start the host, or replace it. If it is off for good, remove it from the inventory. Leave out --limit.
    quiet: true

- name: Ask for confirmation
  ansible.builtin.assert:
    that: restore_confirmed == cluster_topology.name
    fail_msg: "{{ __restore_question }}"
    quiet: true

- name: Report what differs from the snapshot
  ansible.builtin.debug:
    msg: "{{ __restore_source.notes }}"
  when: __restore_source.notes | length > 0
