---
# Variables of the cluster. examples/cluster/inventory has more of them.
cluster_version: "1.37.4"

# The address of your load balancer for the API servers. The nodes use it too, instead of a local load balancer on each node.
cluster_api_endpoint: 192.0.2.10:6443
cluster_api_balanced: false
