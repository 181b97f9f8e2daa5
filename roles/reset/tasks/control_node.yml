---
# Deprecated name of the entry point back_up_control_node.
- name: Run the entry point back_up_control_node
  ansible.builtin.import_tasks: back_up_control_node.yml
