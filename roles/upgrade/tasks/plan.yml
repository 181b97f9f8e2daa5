---
# Deprecated name of the entry point write_order.
- name: Run the entry point write_order
  ansible.builtin.import_tasks: write_order.yml
