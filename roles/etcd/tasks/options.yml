---
- name: Apply the optional components of the host
  quorate.kubernetes.from_definition:
    part: options
    module: components
