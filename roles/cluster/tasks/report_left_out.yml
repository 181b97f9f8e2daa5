---
- name: Report why the worker was left out
  quorate.kubernetes.left_out:
    reason: "{{ __addons_reason if __addons_reason is defined else __cluster_failure }}"
