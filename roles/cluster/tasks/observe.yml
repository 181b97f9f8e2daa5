---
- name: Observe the host
  quorate.kubernetes.host_facts:
    purpose: changes
    # The playbook reboot sets it.
    reboot: "{{ __observe_reboot | default(false) }}"
    join_groups: false
  # For hosts that keep the connection open but do not answer.
  timeout: "{{ node_answer_timeout | default(300) }}"
