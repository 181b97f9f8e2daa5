---
# Deprecated name of the entry point record.
- name: Run the entry point record
  ansible.builtin.import_tasks: record.yml
