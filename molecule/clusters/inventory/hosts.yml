---
# Only the lab reads this file. The tests make each host a cluster of its own.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m2: {ansible_host: 192.168.77.12}
