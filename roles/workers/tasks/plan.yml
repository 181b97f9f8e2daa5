---
- name: Compare the node with its definition
  quorate.kubernetes.step:
    run: _define/_component_plan_step.py
    part: node
  register: workers_plan
