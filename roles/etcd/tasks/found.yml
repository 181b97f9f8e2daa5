---
# Deprecated name of the entry point bootstrap.
- name: Run the entry point bootstrap
  ansible.builtin.import_tasks: bootstrap.yml
