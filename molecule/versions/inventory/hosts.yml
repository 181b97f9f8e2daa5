---
# Two masters are workers too. The third has the taint of masters.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
    m2: {ansible_host: 192.168.77.12}
    m3: {ansible_host: 192.168.77.13}
workers:
  hosts:
    m2:
    m3:
