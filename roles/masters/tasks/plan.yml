---
# vars/main/components.yml has the definition. plugins/module_utils/_components/_plan.py decides what must restart.
- name: Compare the control plane with its definition
  quorate.kubernetes.step:
    run: _define/_component_plan_step.py
    part: control_plane
  register: masters_plan
