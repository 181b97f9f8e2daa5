---
security_fixes:
  - Network - with flannel, a pod sends and receives only with its own addresses.
    Before, an ordinary pod could pass for any other, also before NetworkPolicies, and take its traffic by ARP or NDP.
breaking_changes:
  - Network - ``site`` starts the unit ``pod-source-check`` on each node with flannel. It restarts no pod, and updates the nodes of pools.
    First add the namespaces of pods that route for others, such as a VPN gateway without NAT, to ``flannel_exempt_namespaces``.
    Each node counts for 15 s before it drops anything, and the run fails if a pod would lose traffic. The count misses a pod that is idle.
    For a node whose kernel lacks ``CONFIG_NF_TABLES_BRIDGE``, set the variable to ``['*']``.
