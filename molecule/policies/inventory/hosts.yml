---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11, node_ignores_network_policy: true}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21, lab_kind: machine}
    w2: {ansible_host: 192.168.77.22, lab_kind: machine}
