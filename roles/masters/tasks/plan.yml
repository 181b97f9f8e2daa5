---
# vars/main/components.yml has the definition. plugins/module_utils/_components/_plan.py decides what must restart.
- name: Compare the control plane with its definition
  quorate.kubernetes.from_definition:
    part: control_plane
    module: component_plan
  register: masters_plan
