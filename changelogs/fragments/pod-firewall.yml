---
security_fixes:
  - Network - a node accepts VXLAN only from the other nodes.
    Before, any machine or pod that reached UDP 8472 could send packets to pods, past all NetworkPolicies.
  - Pools - pods on the machines of a pool cannot read its token from the metadata service of the cloud.
breaking_changes:
  - Network - ``site`` starts the unit ``pod-firewall`` on each node with VXLAN, which needs nftables.
    It restarts nothing else, and updates the nodes of pools.
    If NAT changes the source of packets between nodes, or your own VXLAN on the hosts shares flannel's port,
    first add those networks to ``flannel_peer_networks``. For a node whose kernel lacks nftables, set it to ``[0.0.0.0/0]``.
  - Pools - pods on the machines of a pool reach only DNS at the cloud's metadata service. If they get roles or disks through it,
    first add ``node_metadata_addresses`` with the value ``[]`` to the ``settings`` of that pool.
    Otherwise replace the pool's token after the update, because its pods could read it.
