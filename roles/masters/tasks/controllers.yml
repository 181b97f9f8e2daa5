---
# Deprecated name of the entry point restart_controllers.
- name: Run the entry point restart_controllers
  ansible.builtin.import_tasks: restart_controllers.yml
