---
cluster_pod_network: 10.128.0.0/11
cluster_size: 2000
