---
# test_ubuntu.py creates this host.
all:
  hosts:
    distro1: {ansible_host: 192.168.91.11, lab_kind: noble}
