---
# Three masters with stacked etcd, and a spare. The tests remove the worker w1.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
    m2: {ansible_host: 192.168.77.12}
    m3: {ansible_host: 192.168.77.13}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
    w2: {ansible_host: 192.168.77.22}
    w3: {ansible_host: 192.168.77.23}
etcd_spares:
  hosts:
    e4: {ansible_host: 192.168.77.34}
