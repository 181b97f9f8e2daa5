---
# The tests remove w1.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m1:
    w1: {ansible_host: 192.168.77.21}
