---
- name: Find the leaders of the controllers
  ansible.builtin.import_tasks: leaders.yml
  ignore_errors: true  # noqa: ignore-errors - the order works without a leader
