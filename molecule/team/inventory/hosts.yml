---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
    w2: {ansible_host: 192.168.77.22}
