---
# Deprecated name of the entry point restart_nodes.
- name: Run the entry point restart_nodes
  ansible.builtin.import_tasks: restart_nodes.yml
