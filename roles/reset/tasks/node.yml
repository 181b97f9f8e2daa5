---
# Deprecated name of the entry point forget_node.
- name: Run the entry point forget_node
  ansible.builtin.import_tasks: forget_node.yml
