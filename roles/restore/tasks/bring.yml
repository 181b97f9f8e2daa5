---
# Deprecated name of the entry point copy_snapshot.
- name: Run the entry point copy_snapshot
  ansible.builtin.import_tasks: copy_snapshot.yml
