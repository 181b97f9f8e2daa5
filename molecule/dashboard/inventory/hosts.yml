---
# The tests copy this file into QUORATE_TEST_INVENTORY, and add the variables of the page.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
