# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the facts from which the checks of the playbook status decide the state of a cluster.

Values from hosts get here through _parse.py, which makes them safe to print and to use in commands.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ....module_utils import _host_observation, _timestamp
from ....module_utils._effects import Difference
from ....module_utils._problem import Finding
from ....module_utils._status import _model as _probes
from ..._action._contact_causes import ContactFailure
from ..._common import _command
from ..._common._facts._cluster_topology import Topology, get_maintenance
from ..._state._pki import _rotation_repair
from ..._state._witness import _categories
from .._timers import Timers

WORKLOAD_KINDS = ("Deployment", "DaemonSet")


@dataclasses.dataclass(frozen=True)
class CertificateExpiry:
    """A certificate on a host: the component that uses it, and its expiry in seconds since the epoch.

    The expiry is 0 if it cannot be read.
    """

    component: str
    not_after: float


@dataclasses.dataclass(frozen=True)
class VxlanTunnel:
    """The VXLAN interface of a node.

    Attributes:
        local: the address of the host that it uses.
        routes: to how many other nodes the host has a route.
        sends_to: the MAC address and the host that it has for each silent subnet.
    """

    vni: int
    port: int
    mac: str
    local: str
    routes: int
    sends_to: Mapping[str, tuple[str, str]] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class HostState:
    """What was observed on a host.

    Attributes:
        problem: why the host was not observed; empty if it was. All attributes after this one are empty then.
        unreachable: whether there was no connection.
        contact: the cause and the remedy, if the problem is a known one of SSH, sudo or Python.
        units: ActiveState of each installed component, and of services that a timer has started without success.
        versions: version of each running component.
        certificates: the certificates of the collection on this host.
        keys: digest of the encryption keys and of the service account signing key, on masters.
        reboot: why the host has to be rebooted; empty if it does not.
        denies_signals: whether AppArmor denies signals between the processes of a container.
        clock_skew: seconds that its clock is ahead.
        free: free bytes of its fullest disk.
        snapshot: time of the newest snapshot that its timer has saved, in seconds since the epoch; 0 if there is none.
        drift: what a running component has lost, each with the component.
        repairs: what differs in its pod network, and needs no restart.
        damage: what the collection has installed and is missing or altered, a phrase each.
        subnet: the subnet of its pods; empty if it has none.
        subnet_ipv6: the same for IPv6.
        tunnel: its interface of vxlan.
        silent: subnets of other nodes that do not answer it.
        confined: whether its pods get no answer from nodes that answer the host.
        drop_policy: the variant of iptables that drops their packets; empty if none is known.
        obstacles: what other software has set up against its pods, a sentence each.
        events_trouble: what its member of the etcd for Events reports; empty if it is healthy, or does not answer.
        events_quorum: whether this member has a quorum.
        events_percent: size of its database, in percent of the quota.
        etcd_damage: what shows that the data of its members is damaged, by their component.
        lacks_etcd_data: whether it is an etcd node without any data.
        sync_seconds: what its member of etcd needs to sync its log; 0 if that has not been slow.
        policies: the NetworkPolicies of the cluster, on masters.
        addresses: its IPv4 addresses.
        lost_address: the address that its components are set up for, if it is none of these.
        overrides: what others have put over a component, a sentence each, with the component.
        deviations: how a process differs from its definition, each with the component.
        outdated_pods: why running pods have to be replaced, each reason with its pods.
        runtime_damage: what shows that the data of its container runtime is damaged, by component.
        unwritable_directories: the error of each directory in which a new pod would get no files.
        data_copies: the directories with former data that runs have kept.
        has_full_conntrack_table: whether its kernel can track no further connection.
        has_other_installation: whether it runs a kubelet or a containerd of another tool, as before an adoption.
        dns: how its pods resolve names; None if that was not tried.
    """

    problem: str = ""
    unreachable: bool = False
    contact: ContactFailure | None = None
    units: Mapping[str, str] = dataclasses.field(default_factory=dict)
    versions: Mapping[str, str] = dataclasses.field(default_factory=dict)
    certificates: tuple[CertificateExpiry, ...] = ()
    keys: Mapping[str, str] = dataclasses.field(default_factory=dict)
    reboot: tuple[str, ...] = ()
    denies_signals: bool = False
    clock_skew: float = 0.0
    free: float = math.inf
    snapshot: float = 0.0
    drift: tuple[tuple[str, Difference], ...] = ()
    repairs: tuple[Difference, ...] = ()
    damage: tuple[str, ...] = ()
    subnet: str = ""
    subnet_ipv6: str = ""
    tunnel: VxlanTunnel | None = None
    silent: tuple[str, ...] = ()
    confined: bool = False
    drop_policy: str = ""
    obstacles: tuple[str, ...] = ()
    events_trouble: str = ""
    events_quorum: bool = False
    events_percent: float = 0.0
    etcd_damage: Mapping[str, str] = dataclasses.field(default_factory=dict)
    lacks_etcd_data: bool = False
    sync_seconds: float = 0.0
    policies: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    lost_address: str = ""
    overrides: tuple[tuple[str, str], ...] = ()
    deviations: tuple[tuple[str, str], ...] = ()
    outdated_pods: Mapping[str, list[str]] = dataclasses.field(default_factory=dict)
    runtime_damage: Mapping[str, str] = dataclasses.field(default_factory=dict)
    unwritable_directories: Mapping[str, str] = dataclasses.field(default_factory=dict)
    data_copies: tuple[str, ...] = ()
    has_full_conntrack_table: bool = False
    has_other_installation: bool = False
    dns: _host_observation.Dns | None = None

    @property
    def is_empty(self) -> bool:
        """Whether the host has been observed, and has no component."""
        return not self.problem and not self.units


@dataclasses.dataclass(frozen=True)
class MemberState:
    """A member of etcd, as etcd reports it. Sizes are in bytes, and 0 if they are unknown."""

    name: str
    healthy: bool = True
    leader: bool = False
    learner: bool = False
    cause: str = ""
    version: str = ""
    size: float = 0.0
    quota: float = 0.0


@dataclasses.dataclass(frozen=True)
class EtcdState:
    """The state of etcd.

    Attributes:
        problem: why it is unknown; empty if it is known.
        members: the member list.
        alarms: kinds of the active alarms.
        spare: number of members that may fail without a loss of quorum.
    """

    problem: str = ""
    members: tuple[MemberState, ...] = ()
    alarms: tuple[str, ...] = ()
    spare: int = 0

    @property
    def leader(self) -> str:
        return next((member.name for member in self.members if member.leader), "")


@dataclasses.dataclass(frozen=True)
class ApiServerState:
    """An API server: its version, and why it is not ready. The cause is empty if it is ready."""

    version: str = ""
    cause: str = ""


@dataclasses.dataclass(frozen=True)
class NodeState:
    """A node, as the API reports it.

    `since` is when it became ready or not ready, in seconds since the epoch; 0 if unknown.
    """

    ready: bool = True
    reason: str = ""
    since: float = 0.0
    version: str = ""
    cordoned: bool = False
    cordoned_by_run: bool = False
    waits_for_cloud: bool = False
    pool: str = ""
    problem: str = ""  # as the agent of a pool reports it
    taints: tuple[str, ...] = ()  # keys of those that keep pods away
    outdated_pods: str = ""  # as the agent of a pool reports them


@dataclasses.dataclass(frozen=True)
class SystemWorkload:
    """A Deployment or DaemonSet in kube-system, and why it is not ready. The reason is empty if it is ready."""

    kind: str
    name: str
    reason: str = ""


@dataclasses.dataclass(frozen=True)
class ApiState:
    """What the API servers returned.

    Attributes:
        problem: why no API server could be queried; empty if they were. The collections are empty then.
        lacks_certificate: whether the problem is that this control node could not issue a client certificate.
        servers: the API servers by host.
        nodes: the nodes, by their name in the inventory if they have one.
        pod_subnets: the subnets that these nodes have.
        addons: the workloads of the namespace kube-system.
        addon_records: the add-ons that have a record.
        unread: what could not be read, and why.
        symptoms: the result of each probe. Nodes have their names of the inventory.
    """

    problem: str = ""
    lacks_certificate: bool = False
    servers: Mapping[str, ApiServerState] = dataclasses.field(default_factory=dict)
    nodes: Mapping[str, NodeState] = dataclasses.field(default_factory=dict)
    pod_subnets: tuple[str, ...] = ()
    addons: tuple[SystemWorkload, ...] = ()
    addon_records: tuple[str, ...] = ()
    unread: tuple[str, ...] = ()
    symptoms: Mapping[str, _probes.ProbeResult] = dataclasses.field(default_factory=dict)

    @property
    def is_ready(self) -> bool:
        """Whether an API server is ready."""
        return any(not server.cause for server in self.servers.values())

    @property
    def is_complete(self) -> bool:
        """Whether nodes and add-ons could be read."""
        return self.is_ready and not self.unread


@dataclasses.dataclass(frozen=True)
class DrillState:
    """What the cluster has recorded of restore drills.

    C(time) and C(snapshot) are of the last drill that has passed. C(begun) is the start of the last one. Times are 0 if
    there is none.
    """

    time: float = 0.0
    snapshot: str = ""
    begun: float = 0.0


@dataclasses.dataclass(frozen=True)
class StatusSettings:
    """The settings of the inventory that the checks depend on.

    Attributes:
        commands: how findings name playbooks and hosts.
        kubeconfig: the path that a command needs to reach this cluster. Empty if the shell of the run has it already.
        coredns: whether the collection installs CoreDNS.
        backup_days: days after which the last snapshot is too old.
        drill_days: days after which the last passed drill is too old; 0 for never.
        certificate_seconds: time before the expiry of a certificate at which it should have been renewed.
        without_election: the components whose leader election is turned off.
    """

    commands: _command.Commands = dataclasses.field(default_factory=_command.Commands)
    kubeconfig: str = ""
    coredns: bool = True
    backup_days: int = 7
    drill_days: int = 30
    certificate_seconds: float = 30 * 86400.0
    without_election: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class MachineSettings:
    """The variables of a host or pool that the notes of the report depend on.

    C(values) has those that the inventory sets, and C(unknown) those that cannot be evaluated.
    """

    kinds: Collection[str]
    values: Mapping[str, Any] = dataclasses.field(repr=False)
    unknown: Collection[str] = ()


@dataclasses.dataclass(frozen=True)
class UnfinishedRun:
    """A run that was interrupted or has failed. C(arguments) are those of ansible-playbook that repeat it."""

    playbook: str
    user: str
    machine: str
    since: str
    arguments: str


@dataclasses.dataclass(frozen=True)
class ClusterFacts:
    """Everything that is known about a cluster at one time.

    Attributes:
        now: the time, in seconds since the epoch.
        topology: the fact cluster_topology.
        hosts: the hosts of this run by name.
        api: what the API servers returned.
        etcd: the state of etcd.
        authorities: expiry of each CA, in seconds since the epoch.
        rotations: CAs and keys whose rotation has not ended.
        cut_off: processes that run with a CA that a rotation has dropped.
        snapshot: time of the newest snapshot on the control node, in seconds since the epoch; 0 if there is none.
        snapshot_with_keys: time of the newest one there that was saved together with an archive of the keys.
        has_records: whether the records of the cluster could be read. They tell of the backups and drills of others.
        backup: time of the last good run of the playbook backup, as the cluster has recorded it; 0 if there is none.
        backup_has_keys: whether that run has saved the CAs and keys.
        drill: the drills of the latest backup.
        timers: those of this control node.
        outdated: why the masters consider the inventory or pki of this control node outdated.
        unfinished: the runs that have ended early, the oldest first.
        pinned: package and version of each entry in the checksum file.
        settings: settings of the inventory.
        machines: the hosts of this run and the pools, by name.
        kubeadm_files: for each adopted host, what is wrong with the credentials of kubeadm that are still in use.
        broken: the categories that earlier checks of the table have found broken, each with the affected hosts.
    """

    now: float
    topology: Topology
    hosts: Mapping[str, HostState]
    api: ApiState
    etcd: EtcdState
    authorities: Mapping[str, float] = dataclasses.field(default_factory=dict)
    rotations: tuple[str, ...] = ()
    cut_off: tuple[_rotation_repair.CutOffProcesses, ...] = ()
    snapshot: float = 0.0
    snapshot_with_keys: float = 0.0
    has_records: bool = True
    backup: float = 0.0
    backup_has_keys: bool = False
    drill: DrillState = DrillState()
    timers: Timers = dataclasses.field(default_factory=Timers)
    outdated: tuple[Finding, ...] = ()
    unfinished: tuple[UnfinishedRun, ...] = ()
    pinned: Collection[tuple[str, str]] = ()
    settings: StatusSettings = dataclasses.field(default_factory=StatusSettings)
    machines: Mapping[str, MachineSettings] = dataclasses.field(default_factory=dict)
    kubeadm_files: Mapping[str, Collection[str]] = dataclasses.field(default_factory=dict)
    broken: Mapping[str, Collection[str]] = dataclasses.field(default_factory=dict)

    def get_broken_hosts(self, *categories: str) -> set[str]:
        """Return the hosts that earlier checks have found broken in these categories.

        Later checks skip them, so that a problem is reported once, with its cause. A host that is out for maintenance
        counts in each category.
        """
        hosts = set(get_maintenance(self.topology))
        for category in categories:
            hosts.update(self.broken.get(category, ()))
        return hosts

    def get_package_versions(self) -> dict[str, str]:
        """Return the version of each package that the cluster uses."""
        versions = {**self.topology["versions"], **self.topology["recorded_versions"]}
        packages = [package for package in self.topology["packages"] if package != "coredns" or self.settings.coredns]
        return {package: versions[package] for package in packages}

    def is_outdated(self, categories: Collection[_categories.Category]) -> bool:
        """Whether the checkout of this control node is outdated in one of these ways."""
        return any(finding.category in categories for finding in self.outdated)

    def list_unobserved_hosts(self) -> list[str]:
        """Return the hosts that have not answered, or that the limit leaves out. Those in maintenance do not count."""
        expected = [name for name in self.topology["in_use"] if name not in get_maintenance(self.topology)]
        return [name for name in expected if name not in self.hosts or self.hosts[name].problem]

    @property
    def is_locked_out(self) -> bool:
        """Whether API servers refuse this control node, because it has other CAs.

        Then nothing is known about their health.
        """
        return not self.api.is_ready and self.is_outdated([_categories.Category.OTHER_AUTHORITIES])


def find_newest_snapshot_time(names: Iterable[Any]) -> float:
    """Return the time of the newest snapshot, by the names of the files; 0 if there is none."""
    return max((_timestamp.parse_timestamp(str(name), suffix=".db") or 0.0 for name in names), default=0.0)


def find_newest_backup_time(names: list[str]) -> float:
    """Return the time of the newest snapshot that has an archive of the keys from the same hour; 0 if there is none."""
    snapshots = filter(None, (_timestamp.parse_timestamp(name, suffix=".db") for name in names))
    archives = list(filter(None, (_timestamp.parse_timestamp(name, suffix=".pki.vault") for name in names)))
    return max((saved for saved in snapshots if any(abs(saved - other) < 3600 for other in archives)), default=0.0)
