---
# Deprecated name of the entry point cancel.
- name: Run the entry point cancel
  ansible.builtin.import_tasks: cancel.yml
