---
# The API server of a copy would call the webhooks of the original. The other components of the node come later.
- name: Isolate the API server before it starts
  quorate.kubernetes.from_definition:
    part: node
    module: components
    only: [pod-isolation]
