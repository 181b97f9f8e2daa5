---
minor_changes:
  - etcd, masters, load_balancer - on a busy host, etcd, the API server and the load balancer get processor time before other services (C(CPUWeight=1000)).
  - lab - Go programs in containers use at most half of the cores each. On two cores, a cluster under load needs a quarter less processor time.
