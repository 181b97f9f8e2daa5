---
# Deprecated name of the entry point restart_leading_controllers.
- name: Run the entry point restart_leading_controllers
  ansible.builtin.import_tasks: restart_leading_controllers.yml
