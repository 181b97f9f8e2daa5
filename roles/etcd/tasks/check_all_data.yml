---
- name: Check the etcd data
  ansible.builtin.import_tasks: check_data.yml

- name: Check the data of the etcd for Events
  ansible.builtin.import_tasks: check_events_data.yml
