---
- name: Compare the plans
  ansible.builtin.import_tasks: plan_file.yml
  vars:
    __upgrade_plan_state: approved
