---
# One node, and three members of etcd. Members with old and new certificates have to keep their quorum during the takeover.
etcd:
  hosts:
    m1: {ansible_host: 192.168.77.11}
    e2: {ansible_host: 192.168.77.32}
    e3: {ansible_host: 192.168.77.33}
masters:
  hosts:
    m1:
workers:
  hosts:
    m1:
