---
# Each variable has one value for the whole cluster. Set it in group_vars/all.yml.

# Cluster name, in kubeconfigs and in the etcd cluster token.
cluster_name: kubernetes

# DNS domain of the Services.
cluster_domain: cluster.local

# Kubernetes version. docs/reference/versions.md lists the supported minor versions.
# The default is for a new cluster. A running one keeps its version.
cluster_version: 1.37.4

# Versions of other packages, to override the defaults for the Kubernetes version.
# docs/reference/versions.md lists the packages. Quote the versions.
cluster_versions: {}

# Minor versions to try although they are not supported, such as kubernetes=1.39 or etcd=3.8. Only the next minor version is accepted.
cluster_accept_unsupported: []

# Networks of pods and Services. They must not overlap with each other or with the addresses of the hosts.
# If the inventory does not set the first, a new cluster gets 10.244.0.0/14.
cluster_pod_network: 10.244.0.0/16
cluster_service_network: 10.96.0.0/16

# IPv6 pod network, such as fd00:10:244::/52. It makes a new cluster dual-stack. See docs/network.md#use-ipv4-and-ipv6-dual-stack.
cluster_pod_network_ipv6: ""

# IPv6 Service network in a dual-stack cluster, such as fd00:10:96::/112.
cluster_service_network_ipv6: ""

# The pod network. With none, you bring a CNI of your own. It cannot change later. See docs/network.md#use-cilium-calico-or-another-cni.
cluster_network: flannel

# Whether a run that adds hosts checks their ports and their pod network. See docs/hosts.md#how-a-run-checks-the-network.
cluster_network_check: true

# Whether nodes run kube-proxy. Turn it off only if your own CNI replaces it.
cluster_kube_proxy: true

# Whether kube-network-policies enforces NetworkPolicies. See docs/network.md#enforce-networkpolicies.
# With auto, it runs if the cluster uses flannel and all kernels support it. A running cluster gets it only while it has no policies.
# With auto, site refuses policies that nothing enforces.
cluster_network_policy: auto

# While kube-network-policies is down, closed drops the new connections of pods that a policy selects, and open allows them.
cluster_network_policy_failure: closed

# With enforce, pods reach only each other, the API and cluster_isolation_allows. See docs/clusters.md#what-the-isolation-stops.
# auto isolates a copy of another cluster, and refuses any other cluster that is isolated. none ends the isolation.
cluster_isolation: auto

# Addresses or networks that isolated pods and API servers may reach, each with an optional port.
cluster_isolation_allows: []

# The number of nodes for which the default settings are tuned. With 0 it is the largest that the inventory has had, with the maximum of its pools.
cluster_size: 0

# Where Events are stored: shared with all other objects, or in a separate etcd on the same hosts. With auto the size decides.
cluster_events_store: auto

# With local, an API server prefers the etcd member on its own host. With none it uses all members in turn.
# With auto it is local, except without cluster_api_balanced. Your own flag etcd-servers takes precedence.
cluster_etcd_preference: auto

# How far systemd restricts etcd, the control plane, the load balancers, kube-proxy and flanneld. See docs/security.md#the-sandbox-of-units.
# With auto it is strict.
cluster_unit_sandbox: auto

# Directory on the control node for all that runs write: CAs, records, kubeconfig and snapshots. Empty for the inventory directory.
cluster_state_directory: ""

# Whether a run restarts etcd members and API servers only while it holds the run lock on a majority of the masters and members.
cluster_lock_majority: true

# Seconds that backup, drill and renew_certificates wait for another run. With 0 they are refused at once, like the other playbooks.
cluster_lock_timeout: 1800

# Masters and etcd members that are lost for good. A run then continues although the inventory lacks them, or although no master can confirm that
# the inventory and pki are up to date. Set it for one run only. See docs/team.md.
cluster_lost_hosts: []

# The applications that drains neither protect nor wait for, as NAMESPACE/NAME.
cluster_accept_downtime: []

# Whether site may build an empty cluster, although the records or backups belong to one that the hosts have lost. Set it for one run only.
cluster_start_empty: false

# Whether a run applies a checkout that lacks what was applied last, and so undoes that. Set it for one run only.
cluster_allow_outdated_checkout: false

# The backup storage, a directory that rclone can reach, such as BUCKET/production. It holds the CAs, keys, records and snapshots.
# See docs/backup.md#use-backup-storage.
cluster_remote: ""

# Options of its backend, such as {type: s3, ...}. Without them, cluster_remote is an absolute path, or NAME:PATH of your own rclone.conf.
cluster_remote_settings: {}

# Options with which the etcd members upload their snapshots there themselves, with a key of their own. Empty for no uploads.
cluster_remote_member_settings: {}

# Number of snapshots to keep there. 0 keeps all.
cluster_remote_keep: 30

# Whether to use the backup storage although it names other masters, or has lost archives. Set it for one run only.
cluster_remote_take_over: false

# How many runs the playbook history lists.
cluster_history_length: 20

# Port of each API server, and of the load balancer on each node.
cluster_api_port: 6443
cluster_api_local_port: 7443

# HOST:PORT of your own load balancer or DNS name for the API servers. The kubeconfig of the administrator has it.
# If it is empty, the kubeconfig has the virtual address, or that of a master.
cluster_api_endpoint: ""

# A free IPv4 address on the link of the masters. keepalived keeps it on one whose API server is ready. See docs/access.md#use-a-virtual-ip-address-vip.
cluster_api_virtual_address: ""

# VRRP router ID of the virtual address, from 1 to 255. 0 uses the last octet of the address.
cluster_api_virtual_router_id: 0

# Whether each node runs a local load balancer for the API. If not, the nodes use cluster_api_endpoint.
cluster_api_balanced: true

# More DNS names and addresses in the certificates of the API servers.
cluster_api_names: []

# Directory of the binaries on the hosts. The files are in PACKAGE/VERSION below it.
cluster_binaries_directory: /opt/quorate

# Whether an even number of etcd members is accepted.
cluster_allow_even_etcd: false

# Tasks files of yours that playbooks run before and after their own steps, such as {before_drain: "{{ inventory_dir }}/../hooks/drain.yml"}.
# Keep them outside the inventory directory, because Ansible would read them as inventory.
cluster_hooks: {}

# Files on the control node to which site --check and upgrade --check write their plan. See docs/team.md#plan-and-apply-in-a-pipeline.
cluster_plan_json: ""
cluster_plan_markdown: ""

# Whether such a check fails unless it finds that a run would change nothing.
cluster_plan_fail_on_drift: false

# A file that cluster_plan_json has written. site and upgrade change nothing if their plan differs from it.
cluster_plan_approved: ""

# The time after which upgrade and reboot begin no host, such as "04:00". See docs/maintenance.md#upgrade-or-reboot-in-a-maintenance-window.
cluster_window_end: ""

# Its time zone, such as Europe/Berlin. By default that of the control node.
cluster_window_timezone: ""

# File on the control node that a run writes if the end of its window is the only reason why it has not finished.
cluster_window_file: ""

# external, if a cloud controller manager manages the nodes. Its manifests belong in addons_cloud_files.
cluster_cloud_provider: none

# Pools of workers that join by themselves, by name, such as {web: {network: 10.0.1.0/24, maximum: 20}}. See docs/pools.md.
cluster_pools: {}

# Patterns of groups that look like a misspelt group of the collection, but are something else.
cluster_foreign_groups: []

# Patterns of variables that look like settings of the cluster, but belong to other roles. Your patterns are added to the default ones.
cluster_foreign_variables:
  - node_exporter_*

# No settings: the playbooks of the collection pass these parameters to the role.
__cluster_playbook: {}  # what the playbook says about itself, see the step topology
__cluster_installs: false  # whether the playbook installs binaries. Others do not need their directory
__cluster_saves_keys: false  # whether it saves an archive of the keys. Others do not need its passphrase
__cluster_manifests: true  # whether the manifests of the inventory are read and checked
__cluster_refuses: ineffective  # the mildest problem of a setting that stops the run, see the step topology
__cluster_lock: true  # false: other runs may work on the cluster meanwhile
__cluster_needs: ""  # the kind of host that a playbook works on, if it has no plan that is verified
__cluster_observes: ""  # the stage observe sets the kind of host that it needs
__cluster_observes_reboots: false
__cluster_restores: false
__cluster_purpose: "{{ 'restore' if __cluster_restores else 'change' if __cluster_lock else 'use' }}"  # for the witness
__cluster_needs_all_nodes: false  # whether the witness refuses an inventory that lacks a node
__cluster_asks_again: false  # whether the witness forgets earlier answers
__cluster_leaving: []  # hosts that the playbook removes
__cluster_expelled: []  # those of them that are compromised
__cluster_replaced: {}  # members that the playbook replaces, each with its spare
__cluster_updates_records: false  # whether the topology is computed again if the records were outdated
__cluster_run: ""  # the token of the run, if it has a topology already
__cluster_addresses: {}  # found on the hosts
__cluster_abilities: []  # of all kernels
__cluster_window_state: checked  # this and the next two are options of the step window
__cluster_window_before: ""
__cluster_window_hosts: []
__cluster_digests: {}  # of the facts before a hook
