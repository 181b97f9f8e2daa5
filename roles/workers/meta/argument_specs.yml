---
argument_specs:
  main:
    short_description: Cannot run alone. Use the playbook site to run kubelet and kube-proxy
    version_added: 1.0.0
    author: quorate.kubernetes contributors (@quorate)
    description:
      - Starts and restarts all components of a node, also on masters. It defines the units C(kubelet) and C(kube-proxy).
      - The roles node, container_runtime, load_balancer, flannel, monitoring and log_shipper define the other components.
      - The module C(components) writes their units and files. Masters restart one at a time, and then the workers in batches.
      - Needs the facts C(cluster_topology) and C(host_observation), and the certificates of the role pki.
  inventory:
    short_description: No tasks. Lists the variables to set in the inventory
    description:
      - The playbooks validate them before they contact a host. This entry point has no tasks.
    options:
      workers_kubelet_flags:
        description:
          - kubelet flags by name. They are merged over those of the collection.
          - Set one to null to remove it.
        type: dict
        default: {}
      workers_kube_proxy_flags:
        description:
          - kube-proxy flags, as in O(workers_kubelet_flags).
        type: dict
        default: {}
      workers_kubelet_config:
        description:
          - C(KubeletConfiguration), merged over that of the collection.
          - Set a value to null to remove it.
        type: dict
        default: {}
      workers_kube_proxy_config:
        description:
          - C(KubeProxyConfiguration), merged over that of the collection.
        type: dict
        default: {}
      workers_drop_wildcard_search:
        description:
          - Whether pods do not get a search domain of their host that has a wildcard record. See docs/network.md#search-domains-with-a-wildcard.
          - By default V(true) in a new cluster, and V(false) in an adopted one. See docs/update.md#defaults-that-only-new-clusters-get.
        type: bool
      workers_reserve_resources:
        description:
          - Whether kubelet reserves memory, CPU and process IDs for the system, by the size and roles of its host.
          - See docs/settings.md#reserve-memory-and-cpu.
          - By default V(true) in a new cluster, and V(false) in an adopted one. See docs/update.md#defaults-that-only-new-clusters-get.
        type: bool
      workers_graceful_shutdown:
        description:
          - Whether pods get 30 seconds to stop when their host shuts down.
          - By default V(true) in a new cluster, and V(false) in an adopted one. See docs/update.md#defaults-that-only-new-clusters-get.
        type: bool
      workers_system_slice_template:
        description:
          - Template of the drop-in that gives C(system.slice) priority over pods.
        type: str
        default: system-slice.conf.j2
      workers_kube_proxy_mode:
        description:
          - kube-proxy mode.
          - V(auto) is V(nftables) if all kernels supported it when the cluster was built.
          - An update of the collection does not change the mode. See docs/update.md#defaults-that-only-new-clusters-get.
        type: str
        choices:
          - auto
          - iptables
          - nftables
        default: auto
      workers_network_ready_path:
        description:
          - File that the pod network writes. A run waits for it after the start of kubelet. Empty for no wait.
          - By default C(/run/flannel/subnet.env), and empty with a CNI of your own.
        type: path
      workers_kubelet_unit_template:
        description:
          - Template of the kubelet unit. It is a file name in C(templates) of the role, or a path of your own.
        type: str
        default: kubelet.service.j2
      workers_kube_proxy_unit_template:
        description:
          - Template of the kube-proxy unit.
        type: str
        default: kube-proxy.service.j2
      workers_ready_timeout:
        description:
          - Seconds to wait for each component to become ready.
        type: int
        default: 120
      workers_drain:
        description:
          - Whether to drain a running node before it is changed. In the playbooks C(upgrade) and C(reboot), C(upgrade_drain) wins.
          - By default C(site) drains a node only if a restart of kubelet would kill one of its pods.
          - An empty value is refused.
          - If it is true, C(site) also drains the nodes whose pods are outdated, such as after a runc upgrade, and stops their remaining pods.
        type: bool
      workers_drain_timeout:
        description:
          - Seconds to wait until a node is drained. After that the node is uncordoned, and the run stops.
          - A pod that is evicted late gets as many seconds to terminate, and applications get as many to become ready again.
        type: int
        default: 300
      workers_drain_emptydir:
        description:
          - Whether to evict pods with C(emptyDir) volumes. The data in these volumes is lost.
          - An empty value is refused.
        type: bool
        default: true
      workers_drain_unmanaged:
        description:
          - Whether to evict pods without a controller. Nothing creates them again.
        type: bool
        default: false
      workers_drain_last_replica:
        description:
          - What a drain does with the last ready pod of an application.
          - V(wait) keeps it until another one is ready. If no other pod can start before it ends, it is evicted with a warning.
          - V(stop) stops the run in that case too. V(evict) does not wait, and starts no second pod.
        type: str
        choices: [wait, stop, evict]
        default: wait
      workers_drain_surge:
        description:
          - Whether a drain starts the new pod of a Deployment with one replica before it evicts the old one.
          - The strategy of the Deployment has to allow a second pod, and two nodes have to be able to use its volumes.
        type: bool
        default: true
      workers_batch:
        description:
          - Running workers that are changed at the same time. A number, a percentage, or V(auto).
          - With V(auto), one worker goes first. The others follow in waves of up to a fifth, as far as their pods allow.
        type: raw
        default: auto
      workers_pki_directory:
        description:
          - PKI directory on the control node. Its CAs sign a short-lived client certificate for each task that calls the API.
        type: path
      workers_pki_passphrase:
        description:
          - Passphrase of the keys in O(workers_pki_directory).
        type: str
        no_log: true
