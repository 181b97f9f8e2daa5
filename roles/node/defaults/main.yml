---
# Binaries that kubelet, kube-proxy and flannel call, and the package of each in Debian. A package is installed only if its binary is missing.
node_packages:
  conntrack: conntrack
  iptables: iptables
  ipset: ipset
  mount: mount
  nft: nftables
  openssl: openssl

# Further binaries for masters and workers, and the package of each, such as {iscsiadm: open-iscsi}.
node_extra_packages: {}

# Whether missing packages come from the bundle, if artifacts_bundle names one that has packages. Otherwise the host uses its own repositories.
node_packages_from_bundle: true

# CAs that the host and its container runtime trust, such as that of a proxy or a registry. Each entry is the text of a PEM file.
node_trusted_cas: []

# Seconds to wait while another process, such as an automatic update, holds a lock of the package manager.
node_package_lock_timeout: 1800

# Networks of the hosts, such as [192.0.2.0/24]. If a host runs firewalld or ufw, it accepts all connections from these networks and from pods.
# With [], your own rules have to allow these connections.
node_firewall_networks: null

# Whether a host may have SELinux in enforcing mode. This has not been tested with Red Hat's policy.
node_allow_selinux_enforcing: false

# Kernel modules to load at boot. Kernels without support for modules are left alone.
node_modules:
  - overlay
  - br_netfilter
  - vxlan

# Required features of the kernel: names of file systems, and paths that have to exist.
node_features:
  - overlay
  - /proc/sys/net/bridge/bridge-nf-call-iptables

# Kernel settings, merged over those of the collection. Set one to null to remove it.
node_sysctls: {}

# Template of the sysctl file.
node_sysctl_template: sysctl.conf.j2

# Settings of journald, as in the section [Journal] of journald.conf, such as {SystemMaxUse: 1G}.
node_journald_config: {}

# Whether to leave swap on. By default it is turned off, now and at each boot. With swap, kubelet needs failSwapOn: false.
node_keep_swap: false

# Template of the unit that turns swap off.
node_swap_off_unit_template: kubernetes-swap-off.service.j2

# Whether Prometheus can read the metrics of this host and of all its components, with a client certificate. See the role monitoring.
node_metrics: false

# Whether this host sends its logs to an endpoint of yours. See the role log_shipper.
node_logs: false

# Whether this node runs without kube-network-policies, because its kernel does not support it. No NetworkPolicy is then enforced on it.
node_ignores_network_policy: false

# Addresses of the cloud's metadata service. On the machines of pools, pods reach only DNS there. [] in the settings of a pool opens it.
# Most clouds have the first one. The others are those of Scaleway and Alibaba Cloud.
node_metadata_addresses: [169.254.169.254, 169.254.42.42, 100.100.100.200]

# Unit templates that replace those of standalone components, by unit, such as {node-exporter: /path/of/mine.service.j2}.
# UNIT.FILE replaces the template of another file of the component.
node_unit_templates: {}

# How far a host's clock may differ from the control node's, in seconds.
node_clock_skew: 5

# Seconds after which a run continues without a host that does not report its state.
node_answer_timeout: 300

# Free space that a new host needs in /var/lib and /opt, in bytes.
node_free_space: 4294967296

# Address at which the other hosts reach this one. By default ansible_host, if an interface has that address. Otherwise the first run finds it.
node_address: "{{ ansible_host | default('') }}"

# IPv6 address at which the other nodes reach this one. Each node of a dual-stack cluster needs it.
node_address_ipv6: ""

# Values of the labels topology.kubernetes.io/zone and topology.kubernetes.io/region.
node_zone: ""
node_region: ""

# Labels and taints of the node, in addition to those of the collection.
node_labels: {}
node_taints: []
