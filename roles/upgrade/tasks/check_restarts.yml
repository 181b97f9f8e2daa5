---
- name: Check the canaries, but allow their repair
  ansible.builtin.import_tasks: check_canaries.yml
  vars:
    __upgrade_allows_repair: true
