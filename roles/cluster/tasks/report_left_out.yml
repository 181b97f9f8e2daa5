---
- name: Report why the worker was left out
  quorate.kubernetes.left_out:
    reason: "{{ __addons_ready.not_ready[cluster_topology.hosts[inventory_hostname].name] | default(__cluster_failure) }}"
