---
# Otherwise containers of the former runtime would keep running beside the new ones, and pods would keep addresses of a former subnet.
# A drain leaves the pods of DaemonSets and static pods, which may be outdated.
- name: End all pods, and stop the container runtime
  quorate.kubernetes.host_reset:
    pods_only: true
    rebuild_runtime: "{{ __workers_step.rebuilds_runtime }}"
  register: __workers_pods_ended
  when: __workers_step.ends_pods
