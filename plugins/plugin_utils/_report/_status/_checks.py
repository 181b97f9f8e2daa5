# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the table of all checks of the playbook status."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterable

from ....module_utils._problem import Finding
from . import (
    _addresses,
    _admission,
    _backups,
    _certificates,
    _control_plane,
    _dns_path,
    _etcd_data,
    _hosts,
    _inventory_drift,
    _latency,
    _maintenance_findings,
    _nodes,
    _pod_network,
    _processes,
    _symptoms,
    _versions,
    _volume_backups,
    _vulnerabilities,
    _workers,
    _workloads,
)
from ._model import ClusterFacts


@dataclasses.dataclass(frozen=True)
class Check:
    """One thing that the playbook status asks about a cluster.

    Attributes:
        name: its name in C(status.json). Programs of users rely on it.
        question: what it asks. A healthy cluster answers yes.
        run: a pure function that yields a finding for each problem, with the cause and a command.
        remedy: what helps, for the list of checks in the documentation.
    """

    name: str
    question: str
    run: Callable[[ClusterFacts], Iterable[Finding]]
    remedy: str


CHECKS = (
    Check(
        "maintenance",
        "Is no host out for maintenance?",
        _maintenance_findings.check_maintenance,
        "When the work is done, run `maintenance` with `maintenance_bring_back`.",
    ),
    Check(
        "hosts", "Can each host be observed?", _hosts.check_observed, "Start the host, or repair SSH and Python on it."
    ),
    Check(
        "wiped_hosts",
        "Does each node and etcd member still have its installation?",
        _hosts.check_wiped,
        "Run `site`, which builds the host again.",
    ),
    Check(
        "addresses",
        "Does each host have the address that its components are set up for?",
        _addresses.check_addresses,
        "Update the inventory. Run `site`, or `restore` with `restore_from=members` if most etcd members have moved.",
    ),
    Check(
        "etcd_data",
        "Is the data of each etcd member intact?",
        _etcd_data.check_etcd_data,
        "Run `maintain_etcd` with `etcd_corrupt_member`, or without a quorum `restore` with `restore_from=members`.",
    ),
    Check(
        "runtime_data",
        "Is the data of each container runtime intact?",
        _hosts.check_runtime_data,
        "Run `site` with `container_runtime_rebuild`.",
    ),
    Check(
        "components",
        "Does each component run?",
        _hosts.check_components,
        "Run `site`, which starts it, or shows why it does not start.",
    ),
    Check("trust", "Do all processes trust the current CAs?", _hosts.check_trust, "Run `rotate_ca`."),
    Check("drift", "Do the hosts still have what `site` has set up?", _hosts.check_drift, "Run `site`."),
    Check(
        "etcd",
        "Does etcd have a leader, healthy members, free space and no alarm?",
        _control_plane.check_etcd,
        "Read the journal of the member, or run `maintain_etcd`. If most members are lost, run `restore`.",
    ),
    Check(
        "etcd_events",
        "Is the etcd for Events healthy?",
        _control_plane.check_events_etcd,
        "Run `site` or `maintain_etcd`.",
    ),
    Check(
        "api_servers",
        "Can the API be queried, and is each API server ready?",
        _control_plane.check_api_servers,
        "Read its journal, or give the run the right `pki` and its passphrase.",
    ),
    Check(
        "virtual_address",
        "Does exactly one master hold the virtual address?",
        _control_plane.check_virtual_address,
        "Read the journal of `api-virtual-address`.",
    ),
    Check(
        "webhooks",
        "Can the API servers call each webhook for admission and conversion?",
        _admission.check_webhooks,
        "Start its pods, renew its certificate, or delete a configuration that was left behind.",
    ),
    Check(
        "leaders",
        "Do the leaders of the controller managers and the scheduler renew their Leases?",
        _control_plane.check_leaders,
        "Read the journal of the component, and restart it.",
    ),
    Check(
        "pod_creation",
        "Would each API server create a pod?",
        _admission.check_pod_creation,
        "Correct the webhook or the policy that refuses it.",
    ),
    Check(
        "latency",
        "Does the API write within a second, and throttle no client?",
        _latency.check_latency,
        "Give etcd a faster disk, repair the webhook, or slow the client down.",
    ),
    Check(
        "nodes_ready",
        "Is each node registered and Ready?",
        _nodes.check_ready,
        "Describe the node. Run `site` if it is not registered.",
    ),
    Check(
        "pools",
        "Can machines join the pools, and do their agents work?",
        _nodes.check_pools,
        "Describe the node, or raise the maximum of the pool.",
    ),
    Check(
        "workers",
        "Does the cluster have a worker?",
        _workers.check_workers,
        "Boot a machine with the user data of a pool.",
    ),
    Check(
        "pod_interfaces",
        "Do running pods have their bridge, MTU and hostPorts, and new ones free addresses?",
        _pod_network.check_pod_interfaces,
        "Run `site`.",
    ),
    Check(
        "duplicates",
        "Does each node have a unique subnet and MAC address?",
        _pod_network.check_duplicates,
        "Give one of the nodes a new subnet or MAC address.",
    ),
    Check(
        "pod_network",
        "Do the pods of all nodes reach each other?",
        _pod_network.check_connectivity,
        "Restart flanneld or open the firewall, then run `smoke_test`.",
    ),
    Check(
        "network_policies",
        "Are the NetworkPolicies enforced?",
        _pod_network.check_policies,
        "Set `cluster_network_policy: enforce`.",
    ),
    Check(
        "node_conditions",
        "Are the nodes free of pressure and of other bad conditions?",
        _nodes.check_conditions,
        "Free disk space or memory, or repair what the condition names.",
    ),
    Check(
        "node_shortages",
        "Can each node write the files of a new pod, and track a new connection?",
        _nodes.check_shortages,
        "Free space or inodes, repair the file system, or enlarge the conntrack table.",
    ),
    Check(
        "kubelets",
        "Does each API server reach each kubelet, as logs and exec need it?",
        _nodes.check_kubelets,
        "Open TCP port 10250 of the nodes for the masters, or do what the error says.",
    ),
    Check(
        "nodes_schedulable",
        "Do the nodes take new pods?",
        _nodes.check_schedulable,
        "Uncordon the node, or remove the taint. Add an intended taint to `node_taints`.",
    ),
    Check(
        "sandboxes",
        "Do pods get their sandbox and address?",
        _workloads.check_sandboxes,
        "Repair the CNI or the container runtime, as the Events of the pod say.",
    ),
    Check(
        "scheduling",
        "Does the scheduler work, and find room for pods?",
        _workloads.check_scheduling,
        "Add nodes, or restart the scheduler.",
    ),
    Check(
        "volumes",
        "Do PersistentVolumeClaims get their volumes?",
        _workloads.check_volumes,
        "Repair the provisioner or the StorageClass, as the Events of the claim say.",
    ),
    Check(
        "ended_pods",
        "Do the pods without a controller still run?",
        _workloads.check_ended_pods,
        "Create the pod again, or delete it.",
    ),
    Check(
        "signing_requests",
        "Does each approved CertificateSigningRequest get its certificate?",
        _workloads.check_signing_requests,
        "Start its signer, or get the certificate in another way and delete the request.",
    ),
    Check(
        "addons",
        "Are the add-ons, the Helm releases of the inventory and the workloads of `kube-system` ready?",
        _workloads.check_addons,
        "Describe the workload, or run `site`.",
    ),
    Check(
        "dns",
        "Does the Service `kube-dns` lead to the CoreDNS pods, and does each know the newest Service?",
        _workloads.check_dns,
        "Run `site`, or read the log of the pod.",
    ),
    Check(
        "dns_path",
        "Does the address that kubelet gives pods resolve a name on each node?",
        _dns_path.check_dns_path,
        "Correct `clusterDNS`, or the firewall of the node.",
    ),
    Check(
        "external_names",
        "Does each CoreDNS pod resolve external names, if a master does?",
        _dns_path.check_external_names,
        "Restart CoreDNS, or correct the name servers of its node.",
    ),
    Check(
        "search_domains",
        "Do pods get no search domain with a wildcard record?",
        _dns_path.check_search_domains,
        "Set `workers_drop_wildcard_search: true`, run `site`, and replace the pods.",
    ),
    Check(
        "aggregated_apis",
        "Does each aggregated API answer?",
        _control_plane.check_aggregated_apis,
        "Start its pods, or delete an APIService that was left behind.",
    ),
    Check(
        "controllers",
        "Can Deployments, StatefulSets and DaemonSets create their pods?",
        _workloads.check_controllers,
        "Raise the quota, or correct what is refused.",
    ),
    Check(
        "applications",
        "Does each application have a ready pod?",
        _workloads.check_applications,
        "Describe its pod, and read its log. Scale a workload that is not needed to zero.",
    ),
    Check(
        "terminating",
        "Do deleted objects go away?",
        _workloads.check_terminating,
        "Repair the controller of the finalizer, or the kubelet.",
    ),
    Check(
        "answers",
        "Has the API answered all of these questions?",
        _symptoms.check_probe_failures,
        "Look at the health of the API servers.",
    ),
    Check(
        "certificates",
        "Are the certificates of the hosts valid, and renewed in time?",
        _certificates.check_host_certificates,
        "Run `renew_certificates`, or `site` if one has expired.",
    ),
    Check(
        "kubeadm_files",
        "In an adopted cluster, are the credentials of kubeadm that pods or jobs use valid for 30 more days?",
        _certificates.check_kubeadm_files,
        "Replace the file, or what uses it.",
    ),
    Check(
        "authorities",
        "Are the CAs valid for 90 more days, and has their rotation ended?",
        _certificates.check_cas,
        "Run `rotate_ca`.",
    ),
    Check(
        "keys",
        "Do all masters have the same keys, and has their rotation ended?",
        _certificates.check_keys,
        "Run `site` or `rotate_keys`.",
    ),
    Check("backups", "Is there a recent backup, with the keys?", _backups.check_backups, "Run `backup`."),
    Check(
        "member_snapshots",
        "Has the snapshot timer of each member succeeded?",
        _backups.check_snapshot_timers,
        "Read `journalctl -u etcd-snapshot` on the member, and free disk space.",
    ),
    Check(
        "uploads",
        "Do the members upload their snapshots, if they should?",
        _backups.check_uploads,
        "Read `journalctl -u etcd-upload` on the member.",
    ),
    Check(
        "volume_backups",
        "If Velero has a schedule, do its backups succeed, and does each volume have a recent one?",
        _volume_backups.check_volume_backups,
        "Remove the cause that Velero names, start the pod of the volume, and make a backup.",
    ),
    Check("drill", "Has the last drill passed, and is it recent?", _backups.check_drill, "Run `drill`."),
    Check(
        "versions",
        "Does the cluster run the versions in the inventory or in its record, which are supported and within the version skew policy?",
        _versions.check_versions,
        "Run `upgrade`.",
    ),
    Check(
        "vulnerabilities",
        "Is the cluster free of the known vulnerabilities that `upgrade` would fix?",
        _vulnerabilities.check_vulnerabilities,
        "Run `upgrade`.",
    ),
    Check(
        "overrides",
        "Is each component free of drop-ins, included files and processes that override its definition?",
        _processes.check_overrides,
        "Move the setting into the inventory, and remove the file.",
    ),
    Check(
        "processes",
        "Does each process have the binary, flags and environment of its unit?",
        _processes.check_processes,
        "Run `site`.",
    ),
    Check(
        "outdated_pods",
        "Do all pods use the current container runtime and network settings?",
        _processes.check_outdated_pods,
        "Run `site` with `workers_drain=true`, or `upgrade`.",
    ),
    Check(
        "apparmor",
        "Does AppArmor let the processes of a container signal each other?",
        _processes.check_apparmor,
        "Run `site`, then `reboot` with `reboot_all=true`.",
    ),
    Check(
        "host_fitness",
        "Do the hosts have free disk space, the right time, and no pending reboot?",
        _hosts.check_fitness,
        "Free space, set the clock, or run `reboot`.",
    ),
    Check(
        "room_for_nodes",
        "Does the pod network have room for more nodes?",
        _pod_network.check_capacity,
        "Give new nodes smaller subnets with `node-cidr-mask-size`, or remove nodes.",
    ),
    Check(
        "checkout",
        "Are the inventory and `pki` of this control node current?",
        _inventory_drift.check_checkout,
        "Update the checkout.",
    ),
    Check(
        "inventory",
        "Does the cluster have the hosts and components of the inventory, and no others?",
        _inventory_drift.check_inventory,
        "Run `site`, `remove` or `heal`. If the hosts have lost the cluster, run `restore`.",
    ),
)
"""Causes come before their effects, because a check leaves out what earlier ones have reported.

See ClusterFacts.get_broken_hosts().
"""
