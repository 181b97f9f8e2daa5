---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run haproxy in front of the API servers, on each node
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Runs haproxy on the loopback address of each node. kubelet, kube-proxy and flannel reach the API through it.
      - Defines the unit C(api-load-balancer), which the role workers starts. With C(cluster_api_balanced=false) it is not installed.
      - Needs the facts C(cluster_topology) and C(host_observation), and C(/etc/kubernetes/pki/ca-chain.crt) of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      load_balancer_config_template:
        description:
          - Template of the haproxy configuration. It is a file name in C(templates) of the role, or a path of your own.
          - Your own template needs the comment with the digest of the CAs, so that haproxy reloads if they change.
        type: str
        default: haproxy.cfg.j2
      load_balancer_unit_template:
        description:
          - Template of the unit.
        type: str
        default: api-load-balancer.service.j2
      load_balancer_check_interval:
        description:
          - Milliseconds between two health checks of an API server.
          - By default V(1000), and more in large clusters, because every node checks. See docs/reference/sizes.md.
        type: int
      load_balancer_keepalived_config_template:
        description:
          - Template of the configuration of keepalived, with cluster_api_virtual_address.
        type: str
        default: keepalived.conf.j2
      load_balancer_keepalived_unit_template:
        description:
          - Template of the unit that runs keepalived.
        type: str
        default: api-virtual-address.service.j2
