---
- name: Report why the worker was left out
  quorate.kubernetes.step:
    run: _report/_left_out_step.py
    reason: "{{ __cluster_reason if __cluster_reason is defined else __cluster_failure }}"
