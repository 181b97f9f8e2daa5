---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    # It takes the pods when w1 is drained or removed.
    m1: {}
    w1: {ansible_host: 192.168.77.21}
