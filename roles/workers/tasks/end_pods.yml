---
# Otherwise containers of the former runtime would keep running beside the new ones, and pods would keep addresses of a former subnet.
- name: End all pods, and stop the container runtime
  quorate.kubernetes.host_reset:
    pods_only: true
  when: __workers_step.replaces_runtime or __workers_step.renumbers | length > 0
