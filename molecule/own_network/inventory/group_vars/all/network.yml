---
cluster_network: none
# The tests change these.
cluster_kube_proxy: false
cluster_version: 1.36.8  # make docs: previous kubernetes
