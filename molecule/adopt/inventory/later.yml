---
# Empty hosts, which join the adopted cluster.
later:
  hosts:
    m4: {ansible_host: 192.168.77.14}
    w2: {ansible_host: 192.168.77.22}
