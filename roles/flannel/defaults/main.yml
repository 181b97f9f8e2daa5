---
# Where flannel stores the subnets of the nodes: kubernetes (in Node objects) or etcd (in keys below flannel_etcd_prefix).
flannel_store: kubernetes
flannel_etcd_prefix: /coreos.com/network

# flannel backend: vxlan, host-gw if all nodes are in one layer 2 network, or wireguard to encrypt the packets.
flannel_backend:
  Type: vxlan

# Whether a new cluster may have nodes with public IPv4 addresses without WireGuard.
flannel_trusted_network: false

# Networks from which a node accepts VXLAN, besides the addresses of the other nodes, such as those behind NAT. 0.0.0.0/0 turns the filter off.
flannel_peer_networks: []

# Namespaces whose pods may use other addresses than their own, as pods that route do. * turns the check off.
flannel_exempt_namespaces: []

# Where flannel writes its rules, and portmap those for hostPorts: iptables or nftables.
# auto is nftables if the cluster was built with nftables for both flannel and kube-proxy. Older clusters have iptables.
flannel_mode: auto

# More keys of the flannel network configuration. SubnetLen works only with the store etcd.
# They are merged over those of the collection. Set one to null to remove it.
flannel_network: {}

# Flags of flanneld, merged over those of the collection. Set one to null to remove it.
flannel_flags: {}

# CNI configuration: the list of plugins that set up the network of a pod.
flannel_cni_config: "{{ __flannel_cni_config }}"

# Template of the unit.
flannel_unit_template: flanneld.service.j2
