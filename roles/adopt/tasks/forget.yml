---
- name: Record that the adoption is over
  quorate.kubernetes.adopted_host:
    host: "{{ __adopt_host }}"
    state: forgotten
