---
# Deprecated name of the entry point system.
- name: Run the entry point system
  ansible.builtin.import_tasks: system.yml
