---
# Only the lab reads this file. The tests make m1 and m2 a cluster each, and w1 joins the second one.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m2: {ansible_host: 192.168.77.12}
    w1: {ansible_host: 192.168.77.21}
