---
# While it runs, test_journey.py adds the version of Kubernetes in cluster.yml.
cluster_api_virtual_address: 192.168.77.10
cluster_events_store: separate
masters_api_server_flags: {event-ttl: 2h}
# Each node has a client certificate of etcd then.
flannel_store: etcd

# The etcd for Events must take the first of these, and not the second.
etcd_flags:
  snapshot-count: 20000
  listen-metrics-urls: https://127.0.0.1:2391
