---
- name: Go on without comparing the host
  ansible.builtin.group_by:
    key: workers_left_out
  changed_when: false
