---
# The machines that the manual speaks of. The cluster has the inventory of the pages, which the tests write into QUORATE_TEST_INVENTORY.
machines:
  hosts:
    api: {ansible_host: 192.168.77.10}
    m1: {ansible_host: 192.168.77.11}
    m2: {ansible_host: 192.168.77.12}
    m3: {ansible_host: 192.168.77.13}
    m4: {ansible_host: 192.168.77.14}
    m5: {ansible_host: 192.168.77.15}
    m6: {ansible_host: 192.168.77.16}
    w1: {ansible_host: 192.168.77.21}
    w2: {ansible_host: 192.168.77.22}
