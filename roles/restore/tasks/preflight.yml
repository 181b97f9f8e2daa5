---
- name: Check that the data has one source
  ansible.builtin.assert:
    that: __restore_source_problem | length == 0
    fail_msg: "Nothing was changed, because {{ __restore_source_problem }}"
    quiet: true

- name: Compare the members
  ansible.builtin.include_tasks: choose_member.yml
  when: __restore_from_members

- name: Verify the snapshot, and find its keys
  ansible.builtin.import_tasks: read_snapshot.yml
  vars:
    __restore_name: "{{ __restore_survivors.path if __restore_from_members else restore_snapshot }}"
    __restore_sha256: "{{ restore_sha256 }}"
    __restore_wanted: checked

- name: Compare the snapshot with the members
  ansible.builtin.include_tasks: compare_members.yml
  when: not __restore_from_members

- name: Check that all masters and members are reachable
  ansible.builtin.assert:
    that: __restore_unreachable | length == 0
    fail_msg: >-
      Nothing was changed. {{ __restore_unreachable | join(', ') }} cannot be reached. An API server or an etcd member that still runs there would keep
      using the old data. Start the host, or replace it. If it is off for good, remove it from the inventory. Leave out --limit.
      {{ ([''] + __restore_survivors.notes) | join(__restore_newline) }}
      {{ lookup('quorate.kubernetes.plan', 'contact_report') }}
    quiet: true

- name: Check whether a master has the current bans
  quorate.kubernetes.step:
    run: _state/_records/_access_record_step.py
    state: restored
    path: "{{ __restore_source.snapshot }}"
    pki_directory: "{{ __restore_pki_directory }}"
    keep: "{{ restore_keep_kubeconfigs }}"
    from_members: "{{ __restore_from_members }}"
    has_quorum: "{{ __restore_quorum }}"
    has_own_authorization: "{{ 'authorization-config' in __restore_api_server_flags }}"
  register: __restore_access

- name: Ask for confirmation
  ansible.builtin.assert:
    that: restore_confirmed == cluster_topology.name
    fail_msg: "{{ __restore_question }}"
    quiet: true

- name: Report what is restored
  ansible.builtin.debug:
    msg: "{{ __restore_notes }}"
  when: __restore_notes | length > 0
