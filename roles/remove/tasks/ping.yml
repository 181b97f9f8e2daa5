---
- name: Ping the host
  quorate.kubernetes.builtin:
    module: ping
  # A compromised host is never contacted.
  when: not remove_compromised | bool
  # A dead host can be removed from the cluster too.
  ignore_unreachable: true
  register: remove_answer
