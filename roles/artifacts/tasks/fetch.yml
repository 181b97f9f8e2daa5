---
- name: Fetch and verify the missing binaries
  ansible.builtin.import_tasks: install.yml
  vars:
    artifacts_state: fetched
