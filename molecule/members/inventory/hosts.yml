---
# One master with the only etcd member. The tests make m2 a second master, and put members on all other hosts.
etcd:
  hosts:
    m1: {ansible_host: 192.168.77.11}
etcd_spares:
  hosts:
    e2: {ansible_host: 192.168.77.32}
    e3: {ansible_host: 192.168.77.33}
masters:
  hosts:
    m1:
workers:
  hosts:
    m2: {ansible_host: 192.168.77.12}
    w1: {ansible_host: 192.168.77.21}
