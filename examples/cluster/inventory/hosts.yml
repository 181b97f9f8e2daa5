---
# Three masters with stacked etcd, and two workers. The cluster tolerates the loss of one master.
# Replace the addresses with your own. The name of a host is also that of its node, and does not have to be in DNS.
all:
  vars:
    ansible_user: root # for another user, add ansible_become: true

masters:
  hosts:
    # If the hosts reach each other at other addresses, add node_address. If they are in several zones, add node_zone.
    m1: {ansible_host: 192.0.2.11}
    m2: {ansible_host: 192.0.2.12}
    m3: {ansible_host: 192.0.2.13}

workers:
  hosts:
    w1: {ansible_host: 192.0.2.21}
    w2: {ansible_host: 192.0.2.22}
