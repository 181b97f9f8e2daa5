---
- name: Check the data of the members
  ansible.builtin.import_tasks: check_events_data.yml

- name: Compare the member of the etcd for Events with its definition
  quorate.kubernetes.step:
    run: _define/_component_plan_step.py
    part: events
  register: etcd_events_plan
