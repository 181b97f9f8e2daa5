---
# Three masters with stacked etcd.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
    m2: {ansible_host: 192.168.77.12}
    m3: {ansible_host: 192.168.77.13}
workers:
  hosts:
    m1:
    m2:
    m3:
