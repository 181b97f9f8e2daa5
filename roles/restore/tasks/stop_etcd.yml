---
- name: Stop etcd
  quorate.kubernetes.components:
    components:
      # A leader that loses its quorum meanwhile may not end for minutes. Its data is replaced anyway.
      - {name: etcd, state: absent, stop_timeout: 10}
