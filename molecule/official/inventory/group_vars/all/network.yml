---
# The stand-ins for upstream have no image of the policy engine.
cluster_network_policy: none
