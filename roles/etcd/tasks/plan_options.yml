---
- name: Compare the optional components with their definitions
  quorate.kubernetes.from_definition:
    part: options
    module: component_plan
  register: etcd_options_plan
