---
# Deprecated name of the entry point record_failure.
- name: Run the entry point record_failure
  ansible.builtin.import_tasks: record_failure.yml
