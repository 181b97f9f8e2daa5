---
- name: Check that a snapshot is named
  ansible.builtin.assert:
    that: restore_snapshot | length > 0
    fail_msg: "Nothing was changed, because no snapshot is named. {{ __restore_usage }}"
    quiet: true

- name: Fetch the latest snapshot from the remote
  quorate.kubernetes.remote_snapshot:
    state: fetched
    path: "{{ etcd_snapshot_destination | default(cluster_topology.directory ~ '/snapshots', true) }}"
    remote: "{{ cluster_topology.remote.path }}"
    settings: "{{ cluster_remote_settings | default({}) | quorate.kubernetes.as_mapping }}"
  # A preview has to verify the snapshot too.
  check_mode: false
  when: restore_snapshot == 'latest' and cluster_topology.remote | length > 0
  register: __restore_fetched

- name: Check the snapshot
  ansible.builtin.assert:
    that: __restore_facts.problem | length == 0
    fail_msg: "Nothing was changed. {{ __restore_facts.problem }} {{ __restore_usage }}"
    quiet: true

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
      Nothing was changed. {{ __restore_unreachable | join(', ') }} cannot be reached. An API server or a member of etcd that still runs there would keep
      using the old data. Start the host, or replace it. If it is off for good, remove it from the inventory. Leave out --limit.
    quiet: true

- name: Ask for confirmation
  ansible.builtin.assert:
    that: restore_confirmed == cluster_topology.name
    fail_msg: "{{ __restore_question }}"
    quiet: true
