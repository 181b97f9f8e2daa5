---
# Deprecated name of the entry point group_hosts.
- name: Run the entry point group_hosts
  ansible.builtin.import_tasks: group_hosts.yml
