---
- name: Compare the optional components with their definitions
  quorate.kubernetes.step:
    run: _define/_component_plan_step.py
    part: options
  register: etcd_options_plan
