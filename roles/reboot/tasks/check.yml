---
- name: Check that the other API servers are ready
  ansible.builtin.include_role:
    name: quorate.kubernetes.masters
    tasks_from: wait_for_others
  vars:
    # An API server that was down when the run began may serve now, and be the only one.
    __masters_api_server_runs: true
  when: "'master' in __reboot_kinds"

- name: Check that the other etcd members keep their quorum
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: check_quorum
  when: "'etcd' in __reboot_kinds"

- name: Check that the etcd for Events keeps its quorum
  ansible.builtin.include_role:
    name: quorate.kubernetes.etcd
    tasks_from: check_quorum
  vars: {__etcd_instance: events}
  when: __reboot_has_events
