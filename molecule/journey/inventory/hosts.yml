---
# Three masters with stacked etcd, and one worker.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
    m2: {ansible_host: 192.168.77.12}
    m3: {ansible_host: 192.168.77.13}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
