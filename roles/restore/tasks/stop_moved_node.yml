---
# Pods may have the former address, or a subnet that belonged to it. Stopped nodes then start together, without a drain that no other node could serve.
- name: End all pods, and stop the components of the node
  quorate.kubernetes.host_reset:
    pods_only: true
  when: __restore_ends_pods
