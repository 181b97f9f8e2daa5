---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11, lab_kind: machine}
workers:
  hosts:
    m1:
