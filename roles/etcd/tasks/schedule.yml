---
# Deprecated name of the entry point snapshot_timer.
- name: Run the entry point snapshot_timer
  ansible.builtin.import_tasks: snapshot_timer.yml
