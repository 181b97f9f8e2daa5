---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run flannel as the pod network
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Defines the unit C(flanneld) of each node, and the CNI configuration. The role workers applies them, with the module C(components).
      - Needs the facts C(cluster_topology) and C(host_observation), and the certificates of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      flannel_store:
        description:
          - Where flannel stores its network configuration and the subnets of the nodes.
          - V(kubernetes) uses a file and the Node objects. V(etcd) uses keys below O(flannel_etcd_prefix).
        type: str
        choices:
          - kubernetes
          - etcd
        default: kubernetes
      flannel_etcd_prefix:
        description:
          - Prefix of the flannel keys in etcd.
        type: str
        default: /coreos.com/network
      flannel_backend:
        description:
          - flannel backend. Its C(Type) is C(vxlan), C(host-gw) if all nodes are in one layer 2 network, or C(wireguard) to encrypt the packets.
        type: dict
        default:
          Type: vxlan
      flannel_trusted_network:
        description:
          - Whether a new cluster may have nodes with public IPv4 addresses without WireGuard. The traffic of pods then crosses that network in plain text.
        type: bool
        default: false
      flannel_peer_networks:
        description:
          - Networks from which a node accepts VXLAN, besides the addresses of the other nodes. Set it if NAT changes the source of their packets.
          - V(0.0.0.0/0) turns the filter off for both address families, as a kernel without nftables needs.
        type: list
        elements: str
        default: []
      flannel_exempt_namespaces:
        description:
          - Namespaces whose pods may use other addresses than their own, as pods that route do. They can send in the name of any pod.
          - V(*) turns the check off, as a kernel without C(CONFIG_NF_TABLES_BRIDGE) needs.
        type: list
        elements: str
        default: []
      flannel_mode:
        description:
          - Where flannel writes its rules, and the CNI plugin C(portmap) those for hostPorts.
          - A new cluster gets V(nftables) for V(auto) if kube-proxy does. An update of the collection does not change it.
          - It can change in a running cluster. With O(flannel_store=etcd) it has to be the same for all nodes.
        type: str
        choices:
          - auto
          - iptables
          - nftables
        default: auto
      flannel_network:
        description:
          - More keys of the flannel network configuration. They are merged over C(Network) and C(Backend).
          - Set one to null to remove it.
          - C(SubnetLen), C(SubnetMin) and C(SubnetMax) work only with O(flannel_store=etcd). Otherwise Kubernetes assigns the subnets.
          - C(Network) is always C(cluster_pod_network).
          - In a running cluster, the network and the backend type cannot change, and each node has to keep its subnet.
        type: dict
        default: {}
      flannel_flags:
        description:
          - Flags of flanneld by name. They are merged over those of the collection.
          - Set one to null to remove it. With O(flannel_store=etcd), keep or remove C(etcd-cafile), C(etcd-certfile) and C(etcd-keyfile) together.
            Without one of them flannel would use plain HTTP.
        type: dict
        default: {}
      flannel_cni_config:
        description:
          - CNI configuration, which is the list of plugins that set up the network of a pod. It replaces that of the collection.
        type: dict
      flannel_unit_template:
        description:
          - Template of the unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: flanneld.service.j2
