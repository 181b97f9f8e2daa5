---
- name: Observe the host
  quorate.kubernetes.host_facts:
    purpose: changes
    reboot: "{{ __cluster_observes_reboots }}"
  # For hosts that keep the connection open but do not answer.
  timeout: "{{ node_answer_timeout | default(300) }}"
