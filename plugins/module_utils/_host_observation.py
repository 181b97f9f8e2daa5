# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the type of the fact C(host_observation).

The control node validates what hosts return against it.
Code for hosts imports it only for type checking. A key that may be absent is in a class with C(total=False), because
Python 3.9 has no NotRequired.
Times are seconds since the epoch, sizes are bytes, and digests are SHA-256 in hexadecimal.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, TypedDict


class Platform(TypedDict):
    architecture: str  # as Go names it
    kernel: str
    python: str
    hostname: str
    system: str  # such as "debian 12"


class Kernel(TypedDict):
    features: dict[str, bool]
    modules: bool  # whether it can load any
    cgroup: int  # the version
    swap: bool
    cpus: int
    memory: int
    memory_class: int  # GiB, rounded down to a power of two
    memory_cgroup: bool


class Listener(TypedDict):
    protocol: str
    address: str
    port: int


class Resolver(TypedDict):
    path: str  # of the file with the name servers for pods
    loopback: str  # its first server that pods cannot reach; empty if there is none
    without_wildcards: str  # its text without the search domains that have each name; empty if it has none


class CniConfiguration(TypedDict):
    path: str
    types: list[str]


class DirectoryAccess(TypedDict):
    """What could keep a user from using a directory, which need not exist yet.

    The last three are parts of its path, or empty.
    """

    real: str  # its path without links
    options: list[str]  # noexec and ro of its file system
    label: str  # that of SELinux, which it has or would inherit; empty without one
    broken: str  # is not a directory, such as a link to nothing
    closed: str  # the user cannot enter it
    unmounted: str  # is in /etc/fstab, but not mounted


class _Proxy(TypedDict, total=False):
    proxy_exceptions: list[str]  # the items of NO_PROXY; only if systemd gives HTTPS_PROXY to all units


class System(_Proxy):
    """What the operating system and other software have set up."""

    addresses: dict[str, str]  # the interface of each IPv4 address
    login_address: str  # at which SSH has arrived
    listeners: list[Listener]
    resolver: Resolver
    cni: CniConfiguration | None  # the configuration that new pods would use
    unloadable_modules: dict[str, str]  # absent, forbidden or locked
    firewall: str  # ufw, iptables or nftables; empty if none blocks connections
    widest_routes: list[str]  # a few IPv4 destinations, such as 0.0.0.0/0; only of a new host
    exposed_addresses: list[str]  # public IPv4 addresses, unless ufw or a packet filter refuses connections by default
    has_cloud_setup: bool  # whether nm-cloud-setup is enabled
    fapolicyd_rules: list[str]  # those that it enforces
    sysctl_conf_stops_forwarding: bool  # whether /etc/sysctl.conf has net.ipv4.ip_forward = 0
    lacks_apparmor_parser: bool
    glibc: str
    folders: dict[str, DirectoryAccess]


class File(TypedDict):
    digest: str
    mode: str
    owner: str
    group: str
    changed: float


class Unit(TypedDict):
    active: str  # ActiveState
    enabled: bool
    static: bool  # a timer starts it
    invocation: str
    process: bool
    program: str
    inputs: str  # the digest that it was started with
    started: float


class _Component(TypedDict):
    unit: Unit
    directories: dict[str, Sequence[str] | None]  # mode, owner and group
    users: dict[str, bool]
    recorded: list[str]  # paths of its files
    replaced: str  # the invocation that an unfinished restart was going to end
    reloaded: str  # the digest of its last reload


class Component(_Component, total=False):
    """A systemd unit that the collection has installed, with its files, directories and users."""

    named_keys: list[str]  # keys and CA bundles that its files name
    deviations: list[str]  # how its process differs from its files
    program_digest: str  # of the program that it runs; empty if the collection has not installed that
    altered: list[str]  # files that somebody has changed or deleted
    drift: list[str]  # effects of its start that something has undone
    repairs: list[str]  # differences that are repaired without a start
    effects: dict[str, str]  # on the network of pods, by the sentence in drift or repairs; see _effects.py


class OverriddenSetting(TypedDict):
    """A setting of a component that another file overrides. The values are short digests."""

    path: str  # of the file that decides it
    name: str  # empty unless the collection has written this setting
    value: str
    written: str  # what the collection has written; empty if nothing


class _Dormant(TypedDict, total=False):
    dormant: list[str]  # drop-ins that containerd does not import yet


class Overrides(_Dormant):
    """What others have put over the definition of a component."""

    blocking: list[str]  # a sentence each, with the remedy
    settings: dict[str, OverriddenSetting]  # by the digest of the name


class Certificate(TypedDict):
    pem: str | None
    key: str  # the path
    key_matches: bool
    public_key: str
    authority: str


class _Damage(TypedDict, total=False):
    damage: str  # the line of its journal that shows damaged data; empty if there is none


class _Member(_Damage):
    free: float
    trouble: str | None  # as the member reports it; empty if it is healthy, None if it does not answer
    quorum: bool
    cluster: str | None  # the ID in its write-ahead log


class _Etcd(_Member):
    member: str | None  # the ID in its write-ahead log
    sd_card: bool


class Etcd(_Etcd, total=False):
    """The state of the etcd member on this host."""

    snapshot: str | None  # the newest file of its timer, only for the playbook status
    elsewhere: list[str]  # former directories that still have its data
    sync_seconds: float  # what a sync of its log takes now, only on request; 0 if none has been slow


class EtcdEvents(_Member):
    """The state of this host's member of the separate etcd for Events."""

    data: bool
    percent: float  # size of the database, of the quota


class Ipv6(TypedDict):
    addresses: dict[str, str]  # the interface of each global address
    advertised: list[str]  # interfaces that would lose their routes if the kernel forwards packets


class VirtualAddress(TypedDict):
    links: list[str]  # Ethernet interfaces whose network has it
    managed: bool  # whether this host is set up for it
    owner: str  # otherwise, who answers for it


class Overlap(TypedDict):
    """A network of the host that lies in one of the cluster."""

    network: str  # that of the cluster
    interface: str
    kind: str  # address, or a route: link or gateway
    what: str  # the network of the address, or the destination of the route


class _Network(TypedDict):
    abilities: dict[str, str | None]  # why the kernel lacks each; empty if it has it, None if unknown


class Network(_Network, total=False):
    """What the host supports of the network settings. It has only the keys that were requested."""

    ipv6: Ipv6
    overlaps: list[Overlap]
    policies: list[str] | None  # NAMESPACE/NAME of each NetworkPolicy; None without an answer
    virtual_address: VirtualAddress


class TunnelEnd(TypedDict):
    mac: str
    host: str  # the address to which the packets are sent


class Tunnel(TypedDict):
    """The interface of vxlan for IPv4."""

    vni: int
    port: int
    mac: str
    local: str
    routes: int  # to how many other nodes the host has a route
    sends_to: dict[str, TunnelEnd]  # for each silent subnet


class _PodNetwork(TypedDict):
    subnet: str
    stale: str  # why its pods need new addresses
    silent: list[str]  # subnets of nodes that do not answer, only for the playbook status
    confined: bool  # nodes answer the host, but none of its pods


class PodNetwork(_PodNetwork, total=False):
    """The subnet of this node's pods, and whether they reach other nodes."""

    subnet_ipv6: str
    drop_policy: str  # the variant of iptables that confines its pods; only if one is known
    tunnel: Tunnel  # only for the playbook status


class DnsLookup(TypedDict):
    """Why a query gets no right answer; empty if it gets one."""

    udp: str
    tcp: str


class Dns(TypedDict):
    servers: list[str]  # those that kubelet gives pods
    name_servers: list[str]  # those that it gives CoreDNS, for external names
    wildcards: list[str]  # the search domains that it gives pods, and that have an address for each name
    name: str  # what was looked up
    host: DnsLookup | None  # None if the host has no route to the servers
    pods: DnsLookup | None  # the best result of a few pods; None without pods


class NodeMetadata(TypedDict):
    name: str
    labels: dict[str, str] | None
    annotations: dict[str, str] | None


class _NodeSpec(TypedDict):
    taints: list[dict[str, str | None]] | None
    unschedulable: bool | None


class NodeSpec(_NodeSpec, total=False):
    podCIDR: str | None
    providerID: str | None


class NodeStatus(TypedDict):
    conditions: list[dict[str, str | None]] | None
    nodeInfo: dict[str, Any] | None


class Node(TypedDict):
    """The fields that the collection uses of this host's Node object."""

    metadata: NodeMetadata
    spec: NodeSpec
    status: NodeStatus


class _Finished(TypedDict, total=False):
    finished: bool  # a run with a window has finished the host, and has left others


class Reboot(_Finished):
    """Whether the host needs a reboot, and how far a run has got with it."""

    reasons: list[str]
    planned: bool  # a run was interrupted before the reboot
    rebooted: bool  # a run was interrupted after it
    boot: str  # changes with each boot


class Restart(TypedDict):
    at: float
    seconds: float  # for how long it was down


class Addons(TypedDict):
    records: dict[str, str]  # the text of each, by add-on
    unhealthy: dict[str, list[str]]  # what is wrong with the health conditions in a record
    deployments: list[str]  # in kube-system, which the collection has applied


class OptionalSections(TypedDict, total=False):
    """The sections that the module host_facts may leave out."""

    addons: Addons  # only on request, and if the API answers
    dns: Dns  # only on request
    etcd_events: EtcdEvents  # only on members of the etcd for Events
    network: Network  # only on request
    # Only on nodes. The key says what old pods still do until they are recreated. The value has their known names.
    outdated_pods: dict[str, list[str]]
    # Why a restarted kubelet would kill each pod, by NAMESPACE/NAME. Only on nodes to which the API lists their pods.
    rejected_pods: dict[str, str]
    apparmor_denies_signals: list[str]  # profiles of container runtimes; only if there are any
    overrides: dict[str, Overrides]  # by component; only if there are any
    # The journal line that shows it, for each container runtime with damaged data. Only if there is one.
    runtime_damage: dict[str, str]
    unwritable_directories: dict[str, str]  # those that new pods need, each with its error; only on request
    data_directories: dict[str, str]  # of kubelet and the container runtime, by their setting; only on nodes
    data_copies: list[str]  # the directories with former data; only on request, and if there are any
    needs_plain_secrets: bool  # for a rollback to kubeadm; only if it does
    has_full_conntrack_table: bool  # only on request
    trusted_cas: dict[str, str]  # the digest of each file of the collection in the trust store; only if there are any
    lost_address: str  # the address that etcd or kubelet is set up for; only if no interface has it
    runc_versions: list[str]  # those that the files of containerd name; only if there are any
    token_issuers: list[str]  # of the API server, of which the first signs; only if its unit tells them
    # What the binaries of an unfinished first run take of the space below each path; only if there are any.
    binary_space: dict[str, float]


class Sections(OptionalSections, total=False):
    """The module host_facts always returns the sections that this class adds, except C(restarts).

    A module that changes a host returns what it has changed, and its action merges that in.
    """

    platform: Platform
    compressions: list[str]  # how data for the host may be compressed
    commands: dict[str, str | None]  # the path of each
    kernel: Kernel
    system: System
    space: dict[str, float]  # what is free below each path
    probes: dict[str, str]  # whether each path is absent, empty or filled
    contents: dict[str, str | None]  # small files by path
    files: dict[str, File | None]  # managed and watched paths
    components: dict[str, Component]  # those that have a record on the host
    unmanaged_services: list[str]  # running services with the names of components, which somebody else has installed
    certificates: dict[str, Certificate]  # by path
    artifacts: dict[str, str]  # the digest of each installed program, by path
    missing_artifacts: list[str]
    etcd: Etcd | None  # None if the host is not a member
    node: Node | None  # None without an answer of the API
    pod_network: PodNetwork | None  # None if the host has no subnet
    # The digests of what this master has applied. Each is None if the API has something else.
    objects: dict[str, str | None] | None
    reboot: Reboot | None  # None in most playbooks
    restarts: dict[str, Restart]  # what this run has restarted


class Report(Sections, total=False):
    """What a host returns."""

    clock: float


class Observation(Sections, total=False):
    """The fact. It is empty for a host that this run has not observed."""

    run: str  # as in the topology
    clock_skew: float  # seconds that the clock of the host is ahead
    trusts_other_cas: bool  # than those of node_trusted_cas; only if it does
