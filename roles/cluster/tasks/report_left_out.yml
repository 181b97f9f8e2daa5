---
- name: Report why the worker was left out
  quorate.kubernetes.left_out:
    reason: "{{ __cluster_reason if __cluster_reason is defined else __cluster_failure }}"
