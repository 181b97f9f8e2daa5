---
# The tests copy this file into QUORATE_TEST_INVENTORY, and add the variables of the pages.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m1:
etcd:
  hosts:
    m1:
    e1:
      ansible_host: 192.168.77.31
      etcd_flags: {listen-metrics-urls: "http://127.0.0.1:12381"}
    e2: {ansible_host: 192.168.77.32}
