---
- name: Write the plan, and report drift
  ansible.builtin.import_tasks: plan_file.yml
  vars:
    __upgrade_plan_state: written
