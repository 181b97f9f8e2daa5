---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21, lab_kind: hardened}
