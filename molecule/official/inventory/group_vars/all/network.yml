---
# The stand-ins for upstream have no image of the policy engine.
cluster_network_policy: none

# An external endpoint of the API server, so the nodes have no load balancer.
cluster_api_endpoint: 192.168.77.11:6443
cluster_api_balanced: false
