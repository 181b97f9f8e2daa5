---
# The tests upgrade it.
cluster_version: 1.36.8  # make docs: previous kubernetes
addons_metrics_server: true
addons_metrics_server_replicas: 1
