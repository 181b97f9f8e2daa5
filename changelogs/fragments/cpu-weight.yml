---
minor_changes:
  - etcd, masters, load_balancer - on a busy host, etcd, the control plane and the load balancer get processor time before other services (C(CPUWeight=1000)).
  - lab - Go programs in containers use at most half of the cores each.
