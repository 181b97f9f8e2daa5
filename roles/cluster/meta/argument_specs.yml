---
argument_specs:
  main:
    short_description: Check the inventory and all variables
    description:
      - Checks the groups and variables of the whole inventory on the control node, and sets the fact C(cluster_topology) for every host.
      - Each variable has one value for the whole cluster.
    author: quorate.kubernetes contributors
    version_added: 1.0.0
    options:
      cluster_name:
        description: Cluster name, in kubeconfigs and in the etcd cluster token.
        type: str
        default: kubernetes
      cluster_domain:
        description: DNS domain of the Services.
        type: str
        default: cluster.local
      cluster_version:
        description: Kubernetes version. The page docs/reference/versions.md lists the supported minor versions.
        type: str
        default: 1.37.4
      cluster_versions:
        description:
          - Versions of other packages, to override the defaults for the Kubernetes version.
          - The page docs/reference/versions.md lists the packages.
          - A running cluster keeps the versions of all other packages until you run the playbook upgrade.
        type: dict
        default: {}
      cluster_accept_unsupported:
        description:
          - Minor versions to try although they are not supported, such as C(kubernetes=1.39) or C(etcd=3.8). Each run then prints a warning.
          - Only the next minor version is accepted. See docs/upgrades.md#try-the-next-minor-version.
        type: list
        elements: str
        default: []
      cluster_pod_network:
        description:
          - IPv4 network of the pods. Each node gets a /24 of it.
          - A new cluster gets 10.244.0.0/14, or 10.244.0.0/16 if that conflicts with the inventory.
            A running cluster keeps the network that it was built with.
        type: str
        default: 10.244.0.0/16
      cluster_size:
        description:
          - The number of nodes for which the default settings are tuned. See docs/large-clusters.md.
          - V(0) uses the largest node count that the inventory has ever had, with each pool at its maximum.
        type: int
        default: 0
      cluster_state_directory:
        description:
          - The cluster directory, where the playbooks write their files on the control node, such as C(pki), the records, the kubeconfig and the snapshots.
          - It is an absolute path, and has to exist. Empty for the inventory directory.
        type: path
        default: ''
      cluster_remote:
        description:
          - The backup storage, a directory that rclone can reach, such as C(BUCKET/production). It holds the CAs, keys, records and snapshots.
            See docs/backup.md#use-backup-storage.
          - V(none) turns it off. An empty value from an expression or from C(-e) is refused.
        type: str
        default: ''
      cluster_remote_settings:
        description:
          - The options of the rclone backend, with its C(type).
          - Without them, O(cluster_remote) is an absolute path, or C(NAME:PATH) of your own C(rclone.conf).
          - Passwords may be plain or obscured. If a login with a plain one fails, use the output of C(rclone obscure).
          - For SFTP, C(known_hosts_file) is C(~/.ssh/known_hosts) by default. It needs all types of the host key, as C(ssh-keyscan) prints them.
          - Environment variables of rclone apply only to credentials, remotes, TLS and the network, and these settings win over them.
        type: dict
        no_log: true
        default: {}
      cluster_remote_member_settings:
        description:
          - The options of the rclone backend with which each etcd member uploads its snapshots to C(members) in O(cluster_remote).
            Without them, members upload nothing. See docs/backup.md#let-etcd-members-upload-their-snapshots.
          - Members get nothing of O(cluster_remote_settings), so repeat C(type) and C(endpoint). A path in an option is one on the members.
        type: dict
        no_log: true
        default: {}
      cluster_remote_keep:
        description:
          - Number of snapshots to keep in the backup storage. Each member that uploads keeps as many of its own. V(0) keeps all.
        type: int
        default: 30
      cluster_remote_take_over:
        description:
          - Whether to use the backup storage although it names other masters or another cluster, or has lost archives. Set it for one run only.
        type: bool
        default: false
      cluster_history_length:
        description:
          - How many runs the playbook C(history) lists.
        type: int
        default: 20
      cluster_lost_hosts:
        description:
          - Masters and etcd members that are lost for good. Set it for one run only.
          - A run then continues although the inventory lacks them, or although no master can confirm that the inventory and C(pki) are up to date.
            See docs/reference/automation.md#outdated-checkouts.
        type: list
        elements: str
        default: []
      cluster_accept_downtime:
        description:
          - The applications that may be down, as C(NAMESPACE/NAME), such as C(shop/web). C(*) stands for any text, as in C(shop/*) or C(*/*).
          - A drain evicts their last ready pod at once. The run does not wait for them, and succeeds although they have not returned.
        type: list
        elements: str
        default: []
      cluster_start_empty:
        description:
          - Whether C(site) may build an empty cluster, although the records or backups belong to one that the hosts have lost. Set it for one run only.
          - It is not needed after a C(reset) of the whole cluster from this control node. It has no effect on hosts that have a cluster.
        type: bool
        default: false
      cluster_allow_outdated_checkout:
        description:
          - Whether a run applies a checkout that lacks what was applied last, and so undoes that. Set it for one run only.
        type: bool
        default: false
      cluster_lock_majority:
        description:
          - Whether a run restarts etcd members and API servers only while it holds the run lock on a majority of the masters and members.
          - Turn it off for one run, if most of them are unreachable and no other run is in progress. See docs/reference/automation.md#run-lock.
        type: bool
        default: true
      cluster_lock_timeout:
        description:
          - Seconds that C(backup), C(drill), C(kubeconfig) and C(renew_certificates) wait for another run.
          - With V(0) they are refused at once, like the other playbooks.
          - Their timers wait 12 hours, unless their arguments set this variable. See docs/team.md.
        type: int
        default: 1800
      cluster_events_store:
        description:
          - Where Events are stored. V(shared) is the etcd of all other objects. V(separate) is a second etcd on the same hosts.
          - With V(auto) the size of the cluster decides. See docs/large-clusters.md#store-events-in-a-separate-etcd.
        type: str
        choices: [auto, shared, separate]
        default: auto
      cluster_service_network:
        description: IPv4 network of the Services. The API has its first address, DNS its tenth.
        type: str
        default: 10.96.0.0/16
      cluster_api_port:
        description: Port of each API server.
        type: int
        default: 6443
      cluster_api_local_port:
        description: Port of the load balancer on each node.
        type: int
        default: 7443
      cluster_api_endpoint:
        description:
          - C(HOST:PORT) of your own load balancer or DNS name for the API servers. The kubeconfig of the administrator has it.
          - If it is empty, the kubeconfig has the address of a master.
        type: str
        default: ''
      cluster_api_balanced:
        description: Whether each node runs a local load balancer for the API. If not, the nodes use O(cluster_api_endpoint).
        type: bool
        default: true
      cluster_api_names:
        description: More DNS names and IPv4 addresses in the certificates of the API servers.
        type: list
        elements: str
        default: []
      cluster_binaries_directory:
        description: Directory of the binaries on the hosts. The files are in C(PACKAGE/VERSION) below it.
        type: path
        default: /opt/quorate
      cluster_allow_even_etcd:
        description: Whether C(site) and C(upgrade) accept an even number of etcd members.
        type: bool
        default: false
      cluster_hooks:
        description:
          - Your own task files, by hook name. The playbooks run them before and after their own steps.
            The page docs/team.md#run-your-own-tasks-with-hooks explains them.
          - The names are C(before_run), C(after_run), C(before_upgrade), C(after_upgrade), C(before_host), C(after_host), C(before_drain),
            C(after_drain) and C(new_spare).
        type: dict
        default: {}
        options:
          before_run:
            description: Before site, upgrade or reboot changes anything.
            type: path
          after_run:
            description: At the end of site, upgrade and reboot.
            type: path
          before_upgrade:
            description: Before upgrade changes anything.
            type: path
          after_upgrade:
            description: At the end of upgrade.
            type: path
          before_host:
            description: Before etcd, the API server or the node restarts on a host, and before the host reboots.
            type: path
          after_host:
            description: After each of these steps.
            type: path
          before_drain:
            description: Before a node is drained for a restart or a reboot.
            type: path
          after_drain:
            description: When the node is drained.
            type: path
          new_spare:
            description: When heal has no spare for a dead etcd member. It creates a machine, and puts it into the group C(etcd_spares).
            type: path
      cluster_plan_json:
        description:
          - File on the control node to which C(site --check) and C(upgrade --check) write their plan as JSON. Empty for none.
          - The page docs/team.md#plan-and-apply-in-a-pipeline explains it.
        type: path
        default: ''
      cluster_plan_markdown:
        description: Like O(cluster_plan_json), as Markdown for a merge request.
        type: path
        default: ''
      cluster_plan_fail_on_drift:
        description:
          - Whether C(site --check) and C(upgrade --check) fail, unless they have compared all hosts and a run would change nothing.
          - An empty value is refused.
        type: bool
        default: false
      cluster_plan_approved:
        description:
          - A file that O(cluster_plan_json) has written. C(site) and C(upgrade) stop before the first change if their plan differs from it.
          - Other playbooks ignore it. If it is not set, a run needs no approved plan.
          - V(none) turns it off. An empty value is refused if you set it yourself.
        type: path
        default: ''
      cluster_window_end:
        description:
          - The time after which C(upgrade) and C(reboot) begin no host, such as V(04:00) or V(2027-03-01T04:00+01:00). Other playbooks ignore it.
          - A time without a date is at most 12 hours ahead. The page docs/maintenance.md#upgrade-or-reboot-in-a-maintenance-window explains it.
          - If it is not set, a run has no window. V(none) turns it off. An empty value is refused if you set it yourself.
        type: str
        default: ''
      cluster_window_timezone:
        description:
          - The time zone of O(cluster_window_end), such as V(Europe/Berlin). By default that of the control node.
        type: str
        default: ''
      cluster_window_file:
        description:
          - File on the control node that a run writes if the end of its window is the only reason why it has not finished. Empty for none.
        type: path
        default: ''
      cluster_cloud_provider:
        description:
          - With V(external), a cloud controller manager gives each node its provider ID, zone and addresses, and deletes the Nodes of machines
            that are gone. The page docs/pools.md#install-a-cloud-controller-manager explains it.
        type: str
        choices: [none, external]
        default: none
      cluster_pools:
        description:
          - Pools of workers that join by themselves, by name. Each has C(network) and C(maximum), and may have C(names), C(labels), C(taints),
            C(architectures), C(name_command), C(token_version) and C(settings). The page docs/pools.md explains them.
        type: dict
        default: {}
      cluster_foreign_groups:
        description: Patterns of groups that look like a misspelt group of the collection, but are something else.
        type: list
        elements: str
        default: []
      cluster_foreign_variables:
        description: Patterns of variables that look like settings of the cluster, but belong to other roles. Your patterns are added to the default ones.
        type: list
        elements: str
        default:
          - node_exporter_*
      cluster_pod_network_ipv6:
        description:
          - IPv6 pod network, such as fd00:10:244::/52. It makes a new cluster dual-stack. See docs/network.md#use-ipv4-and-ipv6-dual-stack.
        type: str
        default: ""
      cluster_service_network_ipv6:
        description:
          - IPv6 Service network in a dual-stack cluster, such as fd00:10:96::/112.
        type: str
        default: ""
      cluster_network:
        description:
          - The pod network. With none, you bring a CNI of your own. It cannot change later. See docs/network.md#use-cilium-calico-or-another-cni.
        type: str
        choices: [flannel, none]
        default: flannel
      cluster_kube_proxy:
        description:
          - Whether nodes run kube-proxy. Turn it off only if your own CNI replaces it.
        type: bool
        default: true
      cluster_network_check:
        description:
          - Whether a run that adds hosts checks their ports and their pod network. See docs/hosts.md#how-a-run-checks-the-network.
          - Turn it off only if your network blocks one of these connections on purpose.
        type: bool
        default: true
      cluster_network_policy:
        description:
          - Whether kube-network-policies enforces NetworkPolicies. See docs/network.md#enforce-networkpolicies.
          - With auto, it runs if the cluster uses flannel and all kernels support it. A running cluster gets it only while it has no policies.
          - With auto, site refuses policies that nothing enforces.
          - An empty value is refused.
        type: str
        choices: [auto, enforce, external, none]
        default: auto
      cluster_network_policy_failure:
        description:
          - While kube-network-policies is down, closed drops the new connections of pods that a policy selects, and open allows them.
        type: str
        choices: [closed, open]
        default: closed
      cluster_isolation:
        description:
          - With enforce, pods reach only each other, the API and C(cluster_isolation_allows). See docs/clusters.md#what-the-isolation-stops.
          - auto isolates a copy of another cluster, and refuses any other cluster that is isolated. none ends the isolation.
          - An empty value is refused.
        type: str
        choices: [auto, enforce, none]
        default: auto
      cluster_isolation_allows:
        description:
          - Addresses or networks that isolated pods and API servers may reach, each with an optional port, such as C(192.0.2.5:5432).
          - CoreDNS forwards other names than those of the cluster only to the addresses that have the port 53.
        type: list
        elements: str
        default: []
      cluster_etcd_preference:
        description:
          - With local, an API server prefers the etcd member on its own host. With none it uses all members in turn.
          - With auto it is local, except without cluster_api_balanced. Your own flag etcd-servers takes precedence.
        type: str
        choices: [auto, local, none]
        default: auto
      cluster_unit_sandbox:
        description:
          - How far systemd restricts etcd, the control plane, the load balancers, kube-proxy and flanneld. See docs/security.md#the-sandbox-of-units.
          - With auto it is strict.
        type: str
        choices: [auto, basic, strict]
        default: auto
      cluster_api_virtual_address:
        description:
          - A free IPv4 address on the link of the masters. keepalived keeps it on one whose API server is ready.
            See docs/access.md#use-a-virtual-ip-address-vip.
        type: str
        default: ""
      cluster_api_virtual_router_id:
        description:
          - VRRP router ID of the virtual address, from 1 to 255. 0 uses the last octet of the address.
        type: int
        default: 0
