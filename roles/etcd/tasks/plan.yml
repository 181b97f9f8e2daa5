---
- name: Check the data of the members
  ansible.builtin.import_tasks: check_data.yml

- name: Compare the member with its definition
  quorate.kubernetes.step:
    run: _define/_component_plan_step.py
    part: etcd
  register: etcd_plan
