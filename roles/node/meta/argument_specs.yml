---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to prepare a host for Kubernetes
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Loads kernel modules, applies kernel settings and turns swap off. systemd units do this again at each boot.
      - Defines these units, which the role workers starts.
      - The entry point C(system) installs missing packages, and lets firewalld accept connections from hosts and pods.
      - Needs the facts C(cluster_topology) and C(host_observation).
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      node_packages:
        description:
          - Binaries that kubelet, kube-proxy and flannel call, and the package of each in Debian. A package is installed only if its binary is missing.
          - In the RHEL family, some packages have another name, such as C(conntrack-tools). The role knows them.
          - A host that is only an etcd member needs nothing but openssl.
        type: dict
        default:
          conntrack: conntrack
          iptables: iptables
          ipset: ipset
          mount: mount
          nft: nftables
          openssl: openssl
      node_extra_packages:
        description:
          - Further binaries for masters and workers, and the package of each, such as C(open-iscsi) for C(iscsiadm).
          - They are added to O(node_packages). A package is installed only if its binary is missing, and is never removed.
        type: dict
        default: {}
      node_packages_from_bundle:
        description:
          - Whether missing packages come from the bundle, if C(artifacts_bundle) names one that has packages. Otherwise the host uses its own repositories.
        type: bool
        default: true
      node_trusted_cas:
        description:
          - CAs that the host and its container runtime trust, such as that of a proxy or a registry. Each entry is the text of a PEM file.
          - A change restarts the container runtime and the log shipper. No client can log in to the cluster with these CAs.
        type: list
        elements: str
        default: []
      node_package_lock_timeout:
        description:
          - Seconds to wait while another process, such as an automatic update, holds a lock of the package manager.
        type: int
        default: 1800
      node_firewall_networks:
        description:
          - Networks of the hosts, such as C([192.0.2.0/24]). If a host runs firewalld or ufw, it accepts all connections from these networks and from pods.
          - If a new host or a machine of a pool runs a firewall, you have to set this variable. With C([]), your own rules have to allow these connections.
          - C([]) also ends the warning about a public address without a firewall.
        type: list
        elements: str
      node_allow_selinux_enforcing:
        description:
          - Whether a host may have SELinux in enforcing mode. This has not been tested with Red Hat's policy.
          - The collection installs no policy, so SELinux confines neither pods nor most components.
        type: bool
        default: false
      node_modules:
        description:
          - Kernel modules to load at boot. Kernels without support for modules are left alone.
        type: list
        elements: str
        default:
          - overlay
          - br_netfilter
          - vxlan
      node_features:
        description:
          - Required features of the kernel, which are names of file systems and paths that have to exist.
          - Modules are not checked, because the kernel may have them built in.
        type: list
        elements: str
        default:
          - overlay
          - /proc/sys/net/bridge/bridge-nf-call-iptables
      node_sysctls:
        description:
          - Kernel settings, merged over those of the collection.
          - Set one to null to remove it.
        type: dict
        default: {}
      node_sysctl_template:
        description:
          - Template of the file with the kernel settings. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: sysctl.conf.j2
      node_journald_config:
        description:
          - Settings of journald, as in the section C([Journal]) of C(journald.conf), such as C(SystemMaxUse) or C(MaxRetentionSec).
          - A run does not restart journald. It reads them at the next boot, or when you restart it.
        type: dict
        default: {}
      node_keep_swap:
        description:
          - Whether to leave swap on. By default it is turned off, now and at each boot.
          - With swap, kubelet needs C(failSwapOn=false) in C(workers_kubelet_config).
        type: bool
        default: false
      node_swap_off_unit_template:
        description:
          - Template of the unit that turns swap off. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: kubernetes-swap-off.service.j2
      node_metrics:
        description:
          - Whether Prometheus can read the metrics of this host and of all its components. The role monitoring describes how.
          - Runs node_exporter, which also returns the metrics of the files C(*.prom) in C(/var/lib/quorate/metrics) on the host.
        type: bool
        default: false
      node_logs:
        description:
          - Whether this host sends its journal, the logs of its pods and the audit log to C(log_shipper_endpoint). The role log_shipper describes how.
        type: bool
        default: false
      node_unit_templates:
        description:
          - Unit templates that replace those of the collection, by name of the unit. Each is a path of yours.
          - For units that have no variable of their own, such as C(node-exporter).
          - C(UNIT.FILE) replaces the template of another file of the component.
        type: dict
        default: {}
      node_clock_skew:
        description:
          - Maximum difference between the clocks of a host and the control node, in seconds.
        type: float
        default: 5
      node_answer_timeout:
        description:
          - Seconds after which a run continues without a host that does not report its state.
        type: int
        default: 300
      node_free_space:
        description:
          - Free space that a new host needs in C(/var/lib) and C(/opt), in bytes.
        type: int
        default: 4294967296
      node_address:
        description:
          - Address at which the other hosts reach this one.
          - By default C(ansible_host), if an interface of the host has that address. Otherwise the first run finds the address, and records it.
          - If an expression without a default gives no address, or only some hosts have an empty one, a run does not set these hosts up.
        type: str
      node_zone:
        description:
          - Value of the label C(topology.kubernetes.io/zone).
        type: str
        default: ''
      node_region:
        description:
          - Value of the label C(topology.kubernetes.io/region).
        type: str
        default: ''
      node_labels:
        description:
          - Labels of the node, in addition to those of the collection. Values are strings.
        type: dict
        default: {}
      node_taints:
        description:
          - Taints of the node, in addition to those of the collection, as C(KEY:EFFECT) or C(KEY=VALUE:EFFECT).
        type: list
        elements: str
        default: []
      node_address_ipv6:
        description:
          - IPv6 address at which the other nodes reach this one. Each node of a dual-stack cluster needs it.
        type: str
        default: ""
      node_metadata_addresses:
        description:
          - Addresses of the cloud's metadata service, which has the token of a pool. On the machines of pools, pods cannot connect to them, except for DNS.
          - C([]) in the settings of a pool opens the service to its pods. Hosts of the inventory ignore this variable.
        type: list
        elements: str
        default: [169.254.169.254, 169.254.42.42, 100.100.100.200]
      node_ignores_network_policy:
        description:
          - Whether this node runs without kube-network-policies, because its kernel does not support it. No NetworkPolicy is then enforced on it.
        type: bool
        default: false
