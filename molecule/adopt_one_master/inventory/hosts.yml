---
# All that adopt_survey is told about the cluster. The other playbooks get the inventory that it writes.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
