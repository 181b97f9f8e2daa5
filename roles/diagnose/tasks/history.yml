---
- name: Read the history
  quorate.kubernetes.history_info:
    number: "{{ cluster_history_length | default(20) }}"
  ignore_unreachable: true
  # The archive lists the failure.
  ignore_errors: true
  # For hosts that keep the connection open but do not answer.
  timeout: 60
  register: __diagnose_history
