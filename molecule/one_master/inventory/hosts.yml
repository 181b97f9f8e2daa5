---
# A small cluster with one master. It tolerates the loss of a worker, but not of the master.
# No scenario uses it. lab/README.md runs the conformance tests on it.
masters:
  hosts:
    m1: {ansible_host: 192.168.77.11}
workers:
  hosts:
    w1: {ansible_host: 192.168.77.21}
    w2: {ansible_host: 192.168.77.22}
