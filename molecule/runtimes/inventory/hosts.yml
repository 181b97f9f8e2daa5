---
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11, node_address_ipv6: "fd00:77::11"}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21, node_address_ipv6: "fd00:77::21"}
    w2: {ansible_host: 192.168.77.22, node_address_ipv6: "fd00:77::22"}
