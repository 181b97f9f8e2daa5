---
- name: Compare the node with its definition
  quorate.kubernetes.from_definition:
    part: node
    module: component_plan
  register: workers_plan
