---
# Only for the containers and the search for secrets. The user writes the inventory of the pages.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
