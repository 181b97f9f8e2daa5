---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m1:
