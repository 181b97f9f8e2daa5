---
- name: Check the data of the members
  ansible.builtin.import_tasks: check_data.yml

- name: Compare the member with its definition
  quorate.kubernetes.from_definition:
    part: etcd
    module: component_plan
  register: etcd_plan
