---
# The tests copy this file into QUORATE_TEST_INVENTORY, and add the variables of the page.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    m1:
    w1: {ansible_host: 192.168.77.21}
    w2: {ansible_host: 192.168.77.22}
