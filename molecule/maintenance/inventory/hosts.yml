---
all:
  vars:
    addons_storage: true
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
