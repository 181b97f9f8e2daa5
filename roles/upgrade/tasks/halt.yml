---
# Deprecated name of the entry point stop_after_failures.
- name: Run the entry point stop_after_failures
  ansible.builtin.import_tasks: stop_after_failures.yml
