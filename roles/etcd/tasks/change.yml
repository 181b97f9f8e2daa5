---
# Deprecated name of the entry point restart.
- name: Run the entry point restart
  ansible.builtin.import_tasks: restart.yml
