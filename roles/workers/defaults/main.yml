---
# Flags of each component, merged over those of the collection. Set one to null to remove it.
workers_kubelet_flags: {}
workers_kube_proxy_flags: {}

# KubeletConfiguration and KubeProxyConfiguration, merged over that of the collection.
workers_kubelet_config: {}
workers_kube_proxy_config: {}

# Whether pods do not get a search domain of their host that has a wildcard record. Older and adopted clusters have false.
workers_drop_wildcard_search: "{{ cluster_topology.scale.drop_wildcard_search }}"

# Whether kubelet reserves memory and CPU for the system, based on the size and roles of its host. Older and adopted clusters have false.
workers_reserve_resources: "{{ cluster_topology.scale.node_protection }}"

# Whether pods get 30 s to stop when their host shuts down. Older and adopted clusters have false.
workers_graceful_shutdown: "{{ cluster_topology.scale.node_protection }}"

# kube-proxy mode: iptables or nftables. auto is nftables if all kernels supported it when the cluster was built. Older clusters have iptables.
workers_kube_proxy_mode: auto

# A run waits until the pod network has written this file. Empty for no wait.
workers_network_ready_path: "{{ cluster_topology.network.ready_path }}"

# Templates of the units.
workers_kubelet_unit_template: kubelet.service.j2
workers_kube_proxy_unit_template: kube-proxy.service.j2

# Template of the drop-in that puts system.slice before pods.
workers_system_slice_template: system-slice.conf.j2

# Seconds to wait for each component to become ready.
workers_ready_timeout: 120

# Whether to drain a running node before it is changed, or to replace its outdated pods. In the playbooks upgrade and reboot, upgrade_drain wins.
# Seconds to wait until the node is drained.
# Whether to evict pods with emptyDir volumes, whose data is lost, and pods without a controller.
workers_drain: null
workers_drain_timeout: 300
workers_drain_emptydir: true
workers_drain_unmanaged: false

# What a drain does with the last ready pod of an application: wait for another one, stop also if none can start, or evict it at once.
workers_drain_last_replica: wait

# Whether a drain starts the new pod of a Deployment with one replica before it evicts the old one.
workers_drain_surge: true

# Running workers that are changed at the same time: a number, a percentage, or auto for waves of up to a fifth.
workers_batch: auto

# PKI directory on the control node, and the passphrase of its keys. By default those of the role pki.
workers_pki_directory: "{{ pki_directory | default(cluster_topology.directory ~ '/pki') }}"
workers_pki_passphrase: "{{ pki_passphrase | default('') }}"

# No settings: the playbooks of the collection pass these parameters to the role.
__workers_reboots: false
__workers_ends_maintenance: false
__workers_wave: []
