---
- name: Check the data of the members
  ansible.builtin.import_tasks: check_events_data.yml

- name: Compare the member of the etcd for Events with its definition
  quorate.kubernetes.from_definition:
    part: events
    module: component_plan
  register: etcd_events_plan
