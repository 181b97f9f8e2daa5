---
- name: Check the inventory and set the topology
  ansible.builtin.import_tasks: check.yml
