---
- name: Read the members again
  ansible.builtin.import_tasks: etcd_members.yml

- name: Check that the members have left
  ansible.builtin.assert:
    that: __remove_left | length == 0
    fail_msg: "The run has not completed its plan: etcd still has the members {{ __remove_left | join(', ') }}. Run the same command again."
    quiet: true
  vars:
    __remove_left: "{{ remove_etcd.members | map(attribute='name') | select('in', remove_plan.members) | list }}"
