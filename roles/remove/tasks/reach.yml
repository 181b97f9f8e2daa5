---
# Deprecated name of the entry point ping.
- name: Run the entry point ping
  ansible.builtin.import_tasks: ping.yml
