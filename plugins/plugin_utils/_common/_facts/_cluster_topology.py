# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the type of the fact C(cluster_topology), and how a task reads it.

The fact is the same on every host.

Hosts have their names of the inventory, and lists of hosts are sorted.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping
from typing import Any, TypedDict, cast

from ....module_utils._component_table import ADDONS, STORAGE
from ....module_utils._names import parse_ipv4_network
from .._plain import to_plain

FACT = "cluster_topology"

API_COMPONENTS = ("etcd-load-balancer", "kube-apiserver")
"""The API of a master is down without either, so they change in one step."""


class Requirements(TypedDict):
    """What a host needs to be part of the cluster."""

    clock_skew: float  # maximum difference to the clock of the control node, in seconds
    free_space: int  # bytes that a new host needs in /opt and /var/lib
    features: list[str]  # of the kernel, see host_facts
    cgroup_v1: bool  # whether kubelet is configured to accept these. Since Kubernetes 1.35 it refuses them by default
    firewall_configured: bool  # whether the inventory says what to do with a firewall
    allows_selinux: bool  # node_allow_selinux_enforcing


class Expectations(TypedDict):
    """What the inventory expects of the operating system of a host, and what it settles by itself."""

    modules: list[str]  # that the kernel has to load
    programs_directory: str  # cluster_binaries_directory
    data_directories: dict[str, str]  # of kubelet and the container runtime, by their setting; empty unless a node
    moved_ports: list[int]  # default ports that the host does not use
    moved_metrics: dict[str, str]  # URL of the metrics of each component whose port or address the inventory sets
    own_resolver: bool  # whether the inventory names the file with the name servers of pods
    own_firewall: bool  # whether node_firewall_networks leaves the firewall to the user
    own_programs: bool  # whether containerd may be another build than the official one
    abilities: dict[str, bool]  # what its kernel is asked for, and whether it needs that


class Host(TypedDict):
    """A host of the cluster. Its kinds are:

    - etcd, etcd_events, etcd_spare, master, worker, and node for any master or worker
    - the container runtime of a node: containerd, crio or docker; and static_containerd with container_runtime_static
    - each option of the role node that turns a component on, such as node_metrics
    - on members, etcd_upload with cluster_remote_member_settings
    - on masters, metrics_server with addons_metrics_server, and pool_approver if the cluster has pools
    - on nodes, each add-on that is on: storage, load_balancer_addresses and ingress
    - from the network: network_policy, isolation, virtual_address and etcd_balancer. own_network and own_proxy take
      away the components that name them in C(unless)
    """

    name: str  # of its Node and in certificates. Its member of etcd has the name of the inventory
    address: str  # for other hosts; empty until a run has found it
    address_ipv6: str  # empty unless the cluster is dual-stack
    address_is_set: bool  # whether the address is its node_address
    lacks_address: bool  # whether its node_address is empty by mistake, as in a partial answer of a dynamic inventory
    outside: str  # another address or a DNS name at which the control node reaches it; empty if there is none
    peer_url: str  # of etcd. Every host has one, because a spare or a former member needs it too
    kinds: list[str]
    zone: str
    region: str
    labels: dict[str, str]
    taints: list[str]
    requirements: Requirements
    expects: Expectations


class Api(TypedDict):
    """How nodes and people reach the API servers."""

    port: int  # of each API server
    local: str  # URL for the components of a node: its load balancer, or the endpoint of the user
    balanced: bool  # whether each node has a load balancer
    endpoint: str  # URL for people: cluster_api_endpoint, the virtual address, or the first master
    has_own_endpoint: bool  # whether cluster_api_endpoint or the virtual address is set
    virtual_address: str  # empty if there is none
    virtual_router_id: int
    servers: dict[str, str]  # URL of the API server of each master
    names: list[str]  # in the certificates of all API servers
    addresses: list[str]  # likewise
    token_issuers: list[str]  # of service account tokens. The first one signs
    own_authorization: list[str]  # masters whose flags replace or remove the file with the bans


class Network(TypedDict):
    """The pod network, the Service network and their components."""

    plugin: str  # cluster_network
    is_own: bool  # whether the user brings the CNI
    addons: list[str]  # the entries of addons_extra that are this CNI
    store: str  # who assigns the subnets of nodes, kubernetes or etcd; empty for a CNI of the user
    components: list[str]  # the units of the pod network and of its policies
    # The rows that nodes get from the tables of certificates and CA bundles, besides those of their kinds.
    pki_kinds: list[str]
    # Where runtimes look for plugins. Old ones of add-ons must not replace ours, so their directory is last.
    cni_directories: list[str]
    ready_path: str  # the default of workers_network_ready_path
    pods: list[str]  # the network of each address family, IPv4 first
    services: list[str]  # likewise
    dns: list[str]  # the address of the DNS Service in each
    proxy_mode: str  # what auto means in workers_kube_proxy_mode
    plugin_mode: str  # what auto means in flannel_mode
    tunnel_addresses: list[str]  # of nodes with the flag public-ip. The kernels show only one of their two
    policy: str  # cluster_network_policy
    policy_fails_open: bool  # whether connections are allowed while the policy engine is down
    node_kinds: list[str]  # the kinds that nodes have because of these choices


class Destination(TypedDict):
    """What a connection may reach."""

    network: str  # such as 192.0.2.5/32
    port: int  # of TCP and UDP; 0 for all ports and protocols


class Isolation(TypedDict):
    """What the pods and API servers of an isolated cluster reach besides pods. Otherwise the lists are empty."""

    mode: str  # cluster_isolation; enforce in place of auto in a copy
    allowed: list[Destination]  # cluster_isolation_allows
    name_servers: list[str]  # the addresses among these that have the port of DNS
    kubernetes: list[Destination]  # the API servers and kubelets
    etcd: list[Destination]  # only for API servers


class Ipv4Networks(TypedDict):
    pods: str
    services: str


class ClusterIps(TypedDict):
    """The addresses of the Services of the API and of DNS."""

    api: str
    dns: str


class Pipeline(TypedDict):
    """The settings for CI pipelines: the variables that start with cluster_plan_."""

    json: str
    markdown: str
    fail_on_drift: bool
    approved: str


class Pool(TypedDict):
    """An entry of cluster_pools with its defaults. Its settings are left out, because they may have secrets."""

    names: str
    network: str
    maximum: int
    labels: dict[str, str]
    taints: list[str]
    architectures: list[str]
    name_command: str
    token_version: int


class Scale(TypedDict):
    """The record pki/scale.json after this run. C(_settings/_sizes/_initial_defaults.py) explains it."""

    size: int
    without_pools: int
    pod_network: str
    merged_eviction: bool
    nftables: bool
    flannel_nftables: bool
    policies: bool
    pool_checks: bool
    node_protection: bool
    drop_wildcard_search: bool
    dns_port: int
    label: str
    is_copy: bool


class Sandbox(TypedDict):
    """What cluster_unit_sandbox adds to the section [Service] of units."""

    is_strict: bool
    lines: list[str]  # for the units that have the basic sandbox
    network_lines: list[str]  # for kube-proxy and flanneld, which configure the network as root


class Remote(TypedDict, total=False):
    """The state of the backup storage. It is empty without cluster_remote."""

    path: str
    owner: dict[str, Any]  # what this run would record there about its cluster
    snapshot: str  # the name of the latest one
    problem: str  # why it was not reached
    has_newer_keys: bool
    uploads: dict[str, str]  # only if members upload: the name of the newest snapshot of each that has one there
    misdated_uploads: list[str]  # the paths of those that are named after a later time than their upload


class Trial(TypedDict):
    """The trial of the next minor version. Without one, all fields are empty."""

    request: str  # of this run: begin, rollback or complete
    version: str  # of the binaries that the control plane runs in place of versions.kubernetes
    emulated: str  # the minor version that they emulate; also set after a rollback, which may be unfinished
    refusals: list[str]  # why the inventory or the request does not fit the trial


class ControlPlane(TypedDict):
    """How the API server, the controller manager and the scheduler are started."""

    directory: str  # of their binaries
    flags: dict[str, str]  # that these binaries need in a trial


class Topology(TypedDict):
    """The cluster that the inventory and the records describe."""

    run: str  # the token of this run. An observation counts only if it has it
    name: str  # cluster_name
    label: str  # tells it from other clusters in kubeconfigs, alerts and logs; empty for older clusters
    domain: str  # cluster_domain
    layout: str  # stacked if the masters are the members of etcd, otherwise external
    is_new: bool  # whether pki has no keys yet
    directory: str  # of the CAs, the lock, the records and the kubeconfig
    inventory_directory: str  # the same, without cluster_state_directory
    remote: Remote
    hooks: dict[str, str]  # the tasks file of each hook that is set
    accept_downtime: list[str]  # patterns for the applications that may be down
    has_window: bool  # whether cluster_window_end is set
    pipeline: Pipeline

    versions: dict[str, str]  # of each package, without a v
    named_versions: list[str]  # the packages whose version is from the inventory
    recorded_versions: dict[str, str]  # in force before this run; empty for a new cluster
    upgrade_versions: dict[str, str]  # what the playbook upgrade would install
    upgrade_only: list[str]  # the packages to which it is restricted; empty for all
    packages: list[str]  # those that a host or a pool needs
    binaries: dict[str, str]  # the directory of each package on the hosts
    trial: Trial
    control_plane: ControlPlane
    images: dict[str, dict[str, str]]  # the reference of each image, by the value of artifacts_images
    # Likewise those that only a bundle brings, with their version, by package.
    further_images: dict[str, dict[str, str]]
    components: list[str]  # all units that the collection can install
    addons: list[str]  # the enabled add-ons that have a record, which are all but CoreDNS
    implies_host_ports: bool  # whether addons_ingress_host_ports is true only by default, and Traefik is on

    api: Api
    network: Network
    isolation: Isolation
    networks: Ipv4Networks
    services: ClusterIps
    dns_port: int  # of the pods of CoreDNS
    flannel_store: str  # the same as network.store
    cipher_suites: list[str]  # of all servers, for TLS 1.2
    sandbox: Sandbox
    has_cloud_provider: bool
    fixed_settings: dict[str, str]  # they cannot change in an existing cluster, and nodes keep a copy
    scale: Scale
    by_size: dict[str, Any]  # settings for this size, by the variable that overrides each
    room_for_nodes: int  # subnets in the pod network; 0 if the settings do not tell

    hosts: dict[str, Host]
    has_found_addresses: bool  # whether node_addresses.txt or this run has any
    in_use: list[str]  # all hosts but unused spares
    masters: list[str]
    workers: list[str]
    nodes: list[str]  # masters and workers
    pools: dict[str, Pool]
    leaving: dict[str, Host]  # what the playbook remove removes. The kinds are those that each host loses
    expelled: dict[str, str]  # hosts that API servers refuse, each with its line in expelled_hosts.txt
    maintenance: dict[str, str]  # hosts that are out for maintenance, each with the time since when, in UTC

    etcd: list[str]
    etcd_urls: dict[str, str]  # for clients
    etcd_initial_cluster: str
    etcd_events_urls: dict[str, str]  # empty without a separate etcd for Events
    etcd_events_initial_cluster: str
    etcd_spares: list[str]  # hosts that may replace a member
    etcd_replaced: dict[str, str]  # the spare of each replaced member


def get_topology(variables: Mapping[str, Any]) -> Topology:
    """Return the topology from the variables of a task or a host."""
    return cast(Topology, variables[FACT])


def get_trial_version(topology: Topology) -> str:
    """Return the version of Kubernetes that the control plane runs on trial; empty if there is none."""
    trial = topology.get("trial")
    return trial["version"] if trial else ""


def get_maintenance(topology: Topology) -> dict[str, str]:
    """Return since when each host is out for maintenance."""
    return topology.get("maintenance") or {}


def find_topology(variables: Mapping[str, Any]) -> Topology | None:
    """Return the topology, or None in a play without the role cluster."""
    return get_topology(variables) if variables.get(FACT) else None


def get_hosts(variables: Mapping[str, Any]) -> dict[str, Host]:
    """Return the hosts of the cluster. A play without the role cluster has none."""
    topology = find_topology(variables)
    if not topology:
        return {}
    return topology.get("hosts") or {}


def list_common_pool_kinds(topology: Topology) -> list[str]:
    """Return the kinds that the machines of all pools have, whatever their settings.

    They are replaceable, so they keep no volumes.
    """
    first_master = topology["hosts"][topology["masters"][0]]
    addon_kinds = [kind for kind in ADDONS if kind in first_master["kinds"] and kind != STORAGE]
    return [*topology["network"]["node_kinds"], *addon_kinds]


def count_room_for_nodes(topology: Topology, subnets: Iterable[str]) -> int:
    """Return for how many nodes the pod network has room, if some of them have these subnets. 0 if that is unknown.

    A node keeps its subnet when node-cidr-mask-size changes, and then takes the room of several new ones.
    """
    room = topology.get("room_for_nodes", 0)
    # With etcd as its store, flannel does not use the subnets of the Nodes.
    if not room or topology["network"]["store"] == "etcd":
        return room
    pods = ipaddress.IPv4Network(topology["networks"]["pods"])
    new_size = max(1, pods.num_addresses // room)
    for subnet in set(map(parse_ipv4_network, subnets)):
        if subnet and subnet.subnet_of(pods) and subnet.num_addresses > new_size:
            room -= subnet.num_addresses // new_size - 1
    return room


def copy_topology(variables: Mapping[str, Any]) -> Topology:
    """Return a copy of the topology as plain Python data, without the types of Ansible."""
    return cast(Topology, to_plain(get_topology(variables)))
