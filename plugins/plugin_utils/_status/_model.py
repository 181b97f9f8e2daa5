# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the facts from which the state of a cluster is decided.

A compromised host may return anything. So every value from a host is converted to the expected type here. Texts lose their control characters. Names lose
all characters that have a meaning in a shell, because findings contain commands.
"""

from __future__ import annotations

import dataclasses
import datetime
import math
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, cast

from ansible_collections.quorate.kubernetes.plugins.module_utils import _host_observation, _problem
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import CNI_FOLDER
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import deviations
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation, Unit
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cloud_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model as _pools_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _rotation_repair, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import (
    _network_findings,
    _system_checks,
    _upgrade,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _finding

KEYS = {
    "/etc/kubernetes/kube-apiserver/encryption.yaml": "encryption",
    "/etc/kubernetes/kube-apiserver/service-account.key": "service_account",
}
"""Files with keys that have to be the same on all masters."""

LARGEST_NUMBER = 2.0**63
LATEST_TIME = 2.0**33

WORKLOADS = ("Deployment", "DaemonSet")

_OWNER = re.compile(r"/etc/(?:kubernetes/)?(?P<component>[a-z][a-z-]*)/")
_UNUSUAL = re.compile(r"^[^A-Za-z0-9]+|[^A-Za-z0-9._-]")
_UNUSUAL_IN_KEY = re.compile(r"^[^A-Za-z0-9]+|[^A-Za-z0-9./_-]")


@dataclasses.dataclass(frozen=True)
class Certificate:
    """A certificate on a host: the component that uses it, and its expiry in seconds since the epoch. The expiry is 0 if it cannot be read."""

    component: str
    not_after: float


@dataclasses.dataclass(frozen=True)
class Tunnel:
    """The interface of vxlan of a node.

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
class Host:
    """What was observed on a host.

    Attributes:
        login: destination for ssh.
        problem: why the host was not observed; empty if it was. All attributes after this one are empty then.
        unreachable: whether there was no connection.
        units: ActiveState of each installed component, and of services that a timer has started without success.
        versions: version of each running component.
        certificates: the certificates of the collection on this host.
        keys: digest of each file in KEYS, on masters.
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
        obstacles: what other software has set up against its pods, a sentence each.
        events_trouble: what its member of the etcd for Events reports; empty if it is healthy, or does not answer.
        events_quorum: whether this member has a quorum.
        events_percent: size of its database, in percent of the quota.
        etcd_damage: what shows that the data of its members is damaged, by their component.
        policies: the NetworkPolicies of the cluster, on masters.
        addresses: its IPv4 addresses.
        overrides: what others have put over a component, a sentence each, with the component.
        deviations: how a process differs from its definition, each with the component.
        outdated_pods: why running pods have to be replaced, each reason with its pods.
        runtime_damage: what shows that the data of its container runtime is damaged, by component.
        dns: how its pods resolve names; None if that was not tried.
    """

    login: str
    problem: str = ""
    unreachable: bool = False
    units: Mapping[str, str] = dataclasses.field(default_factory=dict)
    versions: Mapping[str, str] = dataclasses.field(default_factory=dict)
    certificates: tuple[Certificate, ...] = ()
    keys: Mapping[str, str] = dataclasses.field(default_factory=dict)
    reboot: tuple[str, ...] = ()
    denies_signals: bool = False
    clock_skew: float = 0.0
    free: float = math.inf
    snapshot: float = 0.0
    drift: tuple[tuple[str, str], ...] = ()
    repairs: tuple[str, ...] = ()
    damage: tuple[str, ...] = ()
    subnet: str = ""
    subnet_ipv6: str = ""
    tunnel: Tunnel | None = None
    silent: tuple[str, ...] = ()
    confined: bool = False
    obstacles: tuple[str, ...] = ()
    events_trouble: str = ""
    events_quorum: bool = False
    events_percent: float = 0.0
    etcd_damage: Mapping[str, str] = dataclasses.field(default_factory=dict)
    policies: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    overrides: tuple[tuple[str, str], ...] = ()
    deviations: tuple[tuple[str, str], ...] = ()
    outdated_pods: Mapping[str, list[str]] = dataclasses.field(default_factory=dict)
    runtime_damage: Mapping[str, str] = dataclasses.field(default_factory=dict)
    dns: _host_observation.Dns | None = None


@dataclasses.dataclass(frozen=True)
class Member:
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
class Etcd:
    """The state of etcd.

    Attributes:
        problem: why it is unknown; empty if it is known.
        members: the member list.
        alarms: kinds of the active alarms.
        spare: number of members that may fail without a loss of quorum.
    """

    problem: str = ""
    members: tuple[Member, ...] = ()
    alarms: tuple[str, ...] = ()
    spare: int = 0

    @property
    def leader(self) -> str:
        return next((member.name for member in self.members if member.leader), "")


@dataclasses.dataclass(frozen=True)
class Server:
    """An API server: its version, and why it is not ready. The cause is empty if it is ready."""

    version: str = ""
    cause: str = ""


@dataclasses.dataclass(frozen=True)
class Node:
    """A node, as the API reports it. `since` is when it became ready or not ready, in seconds since the epoch; 0 if unknown."""

    ready: bool = True
    reason: str = ""
    since: float = 0.0
    version: str = ""
    cordoned: bool = False
    waits_for_cloud: bool = False
    pool: str = ""
    problem: str = ""  # as the agent of a pool reports it
    taints: tuple[str, ...] = ()  # keys of those that keep pods away
    outdated_pods: str = ""  # as the agent of a pool reports them


@dataclasses.dataclass(frozen=True)
class Addon:
    """A workload of the namespace kube-system, and why it is not ready. The kind is one of WORKLOADS. The reason is empty if it is ready."""

    kind: str
    name: str
    reason: str = ""


@dataclasses.dataclass(frozen=True)
class Api:
    """What the API servers returned.

    Attributes:
        problem: why no API server could be queried; empty if they were. All other attributes are empty then.
        servers: the API servers by host.
        nodes: the nodes, by their name in the inventory if they have one.
        addons: the workloads of the namespace kube-system.
        addon_records: the add-ons that have a record.
        unread: what could not be read, and why.
        symptoms: the answer to each question to the cluster. Nodes have their names of the inventory.
    """

    problem: str = ""
    servers: Mapping[str, Server] = dataclasses.field(default_factory=dict)
    nodes: Mapping[str, Node] = dataclasses.field(default_factory=dict)
    addons: tuple[Addon, ...] = ()
    addon_records: tuple[str, ...] = ()
    unread: tuple[str, ...] = ()
    symptoms: Mapping[str, _symptoms_model.Answer] = dataclasses.field(default_factory=dict)

    @property
    def answers(self) -> bool:
        """Whether an API server is ready."""
        return any(not server.cause for server in self.servers.values())

    @property
    def complete(self) -> bool:
        """Whether nodes and add-ons could be read."""
        return self.answers and not self.unread


@dataclasses.dataclass(frozen=True)
class Drill:
    """What the cluster has recorded of drills: the time and snapshot of the last one that has passed, and when the last one has begun. Times are 0 for none."""

    time: float = 0.0
    snapshot: str = ""
    begun: float = 0.0


@dataclasses.dataclass(frozen=True)
class Settings:
    """Settings of the inventory for the decision.

    Attributes:
        inventory: arguments of ansible-playbook that name the inventory, quoted for a shell.
        coredns: whether the collection installs CoreDNS.
        backup_days: days after which the last snapshot is too old.
        drill_days: days after which the last passed drill is too old; 0 for never.
        certificate_seconds: time before the expiry of a certificate at which it should have been renewed.
        without_election: the components whose leader election is turned off.
    """

    inventory: str = "-i inventory"
    coredns: bool = True
    backup_days: int = 7
    drill_days: int = 30
    certificate_seconds: float = 30 * 86400.0
    without_election: tuple[str, ...] = ()


@dataclasses.dataclass(frozen=True)
class Machine:
    """A host or a pool, with the variables of the notes that the inventory sets for it. The C(unknown) ones cannot be computed."""

    kinds: Collection[str]
    values: Mapping[str, Any] = dataclasses.field(repr=False)
    unknown: Collection[str] = ()


@dataclasses.dataclass(frozen=True)
class Facts:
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
        backup: time of the last good run of the playbook backup, as the cluster has recorded it; 0 if there is none.
        backup_has_keys: whether that run has saved the CAs and keys.
        drill: the drills of the latest backup.
        outdated: what masters have said against the inventory and pki of this control node.
        pinned: package and version of each entry in the checksum file.
        settings: settings of the inventory.
        machines: the hosts of this run and the pools, by name.
        broken: the categories that earlier checks of the table have found broken, each with the affected hosts.
    """

    now: float
    topology: Topology
    hosts: Mapping[str, Host]
    api: Api
    etcd: Etcd
    authorities: Mapping[str, float] = dataclasses.field(default_factory=dict)
    rotations: tuple[str, ...] = ()
    cut_off: tuple[_rotation_repair.CutOff, ...] = ()
    snapshot: float = 0.0
    backup: float = 0.0
    backup_has_keys: bool = False
    drill: Drill = Drill()
    outdated: tuple[_finding.Finding, ...] = ()
    pinned: Collection[tuple[str, str]] = ()
    settings: Settings = dataclasses.field(default_factory=Settings)
    machines: Mapping[str, Machine] = dataclasses.field(default_factory=dict)
    broken: Mapping[str, Collection[str]] = dataclasses.field(default_factory=dict)

    def reported(self, *categories: str) -> set[str]:
        """The hosts that earlier checks have found broken in these categories. A problem is reported once, with its cause."""
        return {name for category in categories for name in self.broken.get(category, ())}

    def is_outdated(self, kinds: Collection[_finding.Kind]) -> bool:
        return any(one.kind in kinds for one in self.outdated)

    @property
    def is_locked_out(self) -> bool:
        """Whether API servers refuse this control node, because it has other CAs. That says nothing about their health."""
        return not self.api.answers and self.is_outdated([_finding.Kind.OTHER_AUTHORITIES])


# --- values from hosts -------------------------------------------------------------------------------------------------


def text(value: Any) -> str:
    """A text on one line, without control characters, and truncated. Other values give an empty text."""
    return _problem.one_line(value) if isinstance(value, str) else ""


def name_of(value: Any) -> str:
    """A name that is safe in a command: letters, digits and ._- only, and no option."""
    return _UNUSUAL.sub("", text(value)) or "unnamed"


def _number(value: Any) -> float:
    return float(value) if isinstance(value, (int, float)) and 0 < value < LARGEST_NUMBER else 0.0


def _entries(value: Any) -> list[Mapping[str, Any]]:
    return [entry for entry in value if isinstance(entry, Mapping)] if isinstance(value, (list, tuple)) else []


def _mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def time_of(value: Any, pattern: str = "%Y-%m-%dT%H:%M:%SZ") -> float:
    """A time in UTC in seconds since the epoch; 0 if the text has another format."""
    try:
        return datetime.datetime.strptime(str(value), pattern).replace(tzinfo=datetime.timezone.utc).timestamp()
    except ValueError:
        return 0.0


def newest_snapshot(names: Iterable[Any]) -> float:
    """Time of the newest snapshot, by the names of the files; 0 if there is none."""
    return max((time_of(name, "%Y%m%dT%H%M%SZ.db") for name in names), default=0.0)


def observation_of(result: Any) -> Observation:
    """The observation in the registered result of host_facts. Empty if the task has failed."""
    return cast(Observation, _mapping(_mapping(_mapping(result).get("ansible_facts")).get("host_observation")))


def host(
    result: Any, *, login: str, wanted: _cluster_topology.Host, plugin: str, programs: Collection[str] = ()
) -> Host:
    """Convert the registered result of host_facts, whose observation HostAction has validated.

    C(wanted) is the host in the topology, C(plugin) its pod network, and C(programs) are the folders of the wanted versions.
    Users may delete those of former versions.
    """
    result = _mapping(result)
    observation = observation_of(result)
    if not observation:
        return Host(
            login, problem=text(result.get("msg")) or "it returned nothing", unreachable=bool(result.get("unreachable"))
        )
    etcd, files = observation.get("etcd"), observation["files"]
    network, events = observation["pod_network"], observation.get("etcd_events")
    obstacles = _system_checks.obstacles(wanted, observation, plugin=_network.PLUGINS[plugin]) if network else ()
    return Host(
        login,
        units={
            name_of(name): text(one["unit"]["active"])
            for name, one in observation["components"].items()
            if _should_run(one["unit"])
        },
        versions={
            name: version
            for name, version in _upgrade.running_versions(observation).items()
            if name in _upgrade.PACKAGES
        },
        certificates=tuple(
            _certificate(path, entry["pem"]) for path, entry in sorted(observation["certificates"].items())
        ),
        keys={key: file["digest"] for path, key in KEYS.items() if (file := files.get(path))},
        reboot=tuple(map(text, observation["reboot"]["reasons"])) if observation["reboot"] else (),
        denies_signals=bool(observation.get("apparmor_denies_signals")),
        clock_skew=observation.get("clock_skew", 0.0),
        free=min([*observation["space"].values(), *(one["free"] for one in (etcd, events) if one)], default=math.inf),
        snapshot=newest_snapshot([etcd.get("snapshot")] if etcd else []),
        drift=tuple(
            (name_of(name), text(lost))
            for name, one in observation["components"].items()
            for lost in one.get("drift", ())
        ),
        repairs=tuple(text(what) for one in observation["components"].values() for what in one.get("repairs", ())),
        damage=tuple(map(text, _damage(observation, folders={*programs, CNI_FOLDER}))),
        subnet=text(network["subnet"]) if network else "",
        subnet_ipv6=text(network.get("subnet_ipv6")) if network else "",
        tunnel=_tunnel(network["tunnel"]) if network and "tunnel" in network else None,
        silent=tuple(map(text, network["silent"])) if network else (),
        confined=bool(network and network["confined"]),
        obstacles=tuple(_problem.printable(one.text) for one in obstacles),
        events_trouble=text(events["trouble"]) if events else "",
        events_quorum=bool(events and events["quorum"]),
        events_percent=_number(events["percent"]) if events else 0.0,
        etcd_damage={
            name: text(one["damage"])
            for name, one in (("etcd", etcd), ("etcd-events", events))
            if one and one.get("damage")
        },
        policies=tuple(_network_findings.policies(observation)),
        addresses=tuple(observation["system"]["addresses"]),
        overrides=tuple((name_of(name), text(what)) for name, what in _overrides(observation)),
        deviations=tuple(
            (name_of(name), text(what))
            for name, one in observation["components"].items()
            for what in deviations(one, observation)
        ),
        outdated_pods=_outdated_pods.of(observation),
        runtime_damage={name_of(name): text(line) for name, line in observation.get("runtime_damage", {}).items()},
        dns=observation.get("dns"),
    )


def _tunnel(found: _host_observation.Tunnel) -> Tunnel:
    sends_to = {text(subnet): (text(end["mac"]), text(end["host"])) for subnet, end in found["sends_to"].items()}
    return Tunnel(
        int(found["vni"]), int(found["port"]), text(found["mac"]), text(found["local"]), int(found["routes"]), sends_to
    )


def _overrides(observation: Observation) -> Iterator[tuple[str, str]]:
    for name, found in observation.get("overrides", {}).items():
        yield from ((name, what) for what in found["blocking"])
        differing = [one for one in found["settings"].values() if one["written"] not in ("", one["value"])]
        for path in dict.fromkeys(one["path"] for one in differing):
            yield (
                name,
                f"{path} overrides {', '.join(one['name'] for one in differing if one['path'] == path)} of {name}",
            )


def _damage(observation: Observation, *, folders: Collection[str]) -> Iterator[str]:
    for name, one in observation["components"].items():
        yield from (
            f"{path} {'was changed' if observation['files'].get(path) else 'is missing'}"
            for path in one.get("altered", ())
        )
        if one["unit"]["active"] == "active" and not one["unit"]["static"] and not one["unit"]["enabled"]:
            yield f"{name} is disabled, so it would not start at the next boot"
    yield from (f"{path} is missing" for path in observation["missing_artifacts"] if path.rpartition("/")[0] in folders)


def _should_run(unit: Unit) -> bool:
    """Whether a unit should run all the time. A static one is started by a timer, so only its failure matters."""
    return not unit["static"] or unit["active"] == "failed"


def _certificate(path: str, pem: Any) -> Certificate:
    found, content = _OWNER.match(path), _x509.read_content(pem or "", ())
    return Certificate(found["component"] if found else text(path), content.not_after if content else 0.0)


def api(result: Any, *, hosts: Mapping[str, str]) -> Api:
    """Convert the registered result of cluster_info. C(hosts) has the name in the inventory of each Node."""
    result = _mapping(result)
    if not isinstance(result.get("servers"), Mapping):
        return Api(problem=text(result.get("msg")) or "no master is reachable")
    servers = {name_of(name): _server(_mapping(one)) for name, one in result["servers"].items()}
    asked = _symptoms_model.QUESTIONS if any(not server.cause for server in servers.values()) else ()
    return Api(
        servers=servers,
        symptoms={question: _answer(_mapping(result.get("symptoms")).get(question), hosts=hosts) for question in asked},
        nodes={
            hosts.get(name, name): _node(one)
            for one in _entries(result.get("nodes"))
            if (name := name_of(one.get("name")))
        },
        addons=tuple(_addon(one) for one in _entries(result.get("addons"))),
        addon_records=tuple(map(text, result["addon_records"]))
        if isinstance(result.get("addon_records"), list)
        else (),
        unread=tuple(map(text, result["unread"])) if isinstance(result.get("unread"), list) else (),
    )


def _answer(entry: Any, *, hosts: Mapping[str, str]) -> _symptoms_model.Answer:
    if not isinstance(entry, Mapping):
        return _symptoms_model.Answer(failure="the master returned no answer")
    return _symptoms_model.Answer(
        symptoms=tuple(_symptom(one, hosts=hosts) for one in _entries(entry.get("symptoms"))),
        failure=text(entry.get("failure")),
        limits=tuple(map(text, entry["limits"])) if isinstance(entry.get("limits"), (list, tuple)) else (),
    )


def _symptom(entry: Mapping[str, Any], *, hosts: Mapping[str, str]) -> _symptoms_model.Symptom:
    kind, namespace, name, node = (
        name_of(entry[key]) if entry.get(key) else "" for key in ("kind", "namespace", "name", "node")
    )
    return _symptoms_model.Symptom(
        subject=text(entry.get("subject")),
        cause=text(entry.get("cause")),
        is_serious=entry.get("is_serious") is True,
        kind=kind,
        namespace=namespace,
        name=name,
        node=hosts.get(node, node),
        since=since if (since := _number(entry.get("since"))) < LATEST_TIME else 0.0,
    )


def _addon(entry: Mapping[str, Any]) -> Addon:
    kind = entry.get("kind")
    return Addon(kind if kind in WORKLOADS else WORKLOADS[0], name_of(entry.get("name")), text(entry.get("reason")))


def _server(entry: Mapping[str, Any]) -> Server:
    version, cause = text(entry.get("version")), text(entry.get("cause"))
    return Server(version, cause or ("" if version else "it returned no version"))


def _node(entry: Mapping[str, Any]) -> Node:
    return Node(
        ready=entry.get("ready") is True,
        reason=text(entry.get("reason")),
        since=time_of(entry.get("since")),
        version=text(entry.get("version")).lstrip("v"),
        cordoned=bool(entry.get("cordoned")),
        waits_for_cloud=_cloud_plan.is_tainted(_entries(entry.get("taints"))),
        pool=text(_mapping(entry.get("labels")).get(_pools_model.POOL)),
        problem=text(_mapping(entry.get("annotations")).get(_pools_model.PROBLEM)),
        taints=tuple(
            _UNUSUAL_IN_KEY.sub("", text(one.get("key")))
            for one in _entries(entry.get("taints"))
            if one.get("effect") != "PreferNoSchedule"
        ),
        outdated_pods=text(_mapping(entry.get("annotations")).get(_pools_model.OUTDATED_PODS)),
    )


def etcd(result: Any) -> Etcd:
    """Convert the registered result of etcd_info, or the part of cluster_info with the same structure."""
    result = _mapping(result)
    if not result.get("reachable"):
        return Etcd(problem=text(result.get("cause")) or text(result.get("msg")) or "no etcd node is reachable")
    spare = _mapping(result.get("quorum")).get("spare")
    return Etcd(
        members=tuple(_member(entry) for entry in _entries(result.get("members"))),
        alarms=tuple(sorted({name_of(entry.get("alarm")) for entry in _entries(result.get("alarms"))})),
        spare=int(_number(spare)),
    )


def _member(entry: Mapping[str, Any]) -> Member:
    return Member(
        name=name_of(entry.get("name") or entry.get("id")),
        healthy=entry.get("healthy") is True,
        leader=entry.get("leader") is True,
        learner=entry.get("learner") is True,
        cause=text(entry.get("cause")),
        version=text(entry.get("version")),
        size=_number(entry.get("database_size")),
        quota=_number(entry.get("database_quota")),
    )
