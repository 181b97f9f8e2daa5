---
# One call for all components, so that those that do not run yet are started together.
- name: Start or restart the components of the node
  quorate.kubernetes.from_definition:
    part: node
    module: components
