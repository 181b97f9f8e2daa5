---
- name: Apply the objects of the inventory
  ansible.builtin.import_tasks: objects.yml

- name: Apply the add-ons
  ansible.builtin.import_tasks: install.yml
