---
# Each node has a client certificate of etcd then.
flannel_store: etcd

# The etcd for Events must take the first of these, and not the second.
etcd_flags:
  snapshot-count: 20000
  listen-metrics-urls: https://127.0.0.1:2391
