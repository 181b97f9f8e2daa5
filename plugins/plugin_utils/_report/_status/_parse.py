# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: converts the results of modules into the facts of the playbook status.

A compromised host may return anything, so every value is converted to the expected type. Texts lose their control
characters. Names lose all characters that have a meaning in a shell, because findings contain commands.
"""

from __future__ import annotations

import dataclasses
import math
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, cast

from ....module_utils import _effects, _host_observation, _problem
from ....module_utils._adoption._model import SERVICES as KUBEADM_SERVICES
from ....module_utils._artifacts._plan import CNI_DIRECTORY
from ....module_utils._components._model import list_deviations
from ....module_utils._effects import Difference
from ....module_utils._host_observation import Observation, Unit
from ....module_utils._kubernetes import _cloud_plan
from ....module_utils._node_network._model import IPTABLES_VARIANTS
from ....module_utils._pools import _model as _pools_model
from ....module_utils._status import _model as _probes
from ....module_utils._timestamp import parse_api_time
from ..._common._facts import _cluster_topology
from ..._common._formats import _x509
from ..._observe import _outdated_pods
from ..._observe._preflight import _network_policies, _system_checks, _upgrade
from ..._settings._network import _network
from ._model import (
    WORKLOAD_KINDS,
    ApiServerState,
    ApiState,
    CertificateExpiry,
    EtcdState,
    HostState,
    MemberState,
    NodeState,
    SystemWorkload,
    VxlanTunnel,
    find_newest_snapshot_time,
)
from ._symptoms import PROBE_TOPICS

KEY_FILES = {
    "/etc/kubernetes/kube-apiserver/encryption.yaml": "encryption",
    "/etc/kubernetes/kube-apiserver/service-account.key": "service_account",
}
"""Files with keys that have to be the same on all masters."""
MAX_NUMBER = 2.0**63
MAX_TIME = 2.0**33
_COMPONENT_DIRECTORY = re.compile(r"/etc/(?:kubernetes/)?(?P<component>[a-z][a-z-]*)/")
_UNSAFE_IN_NAME = re.compile(r"^[^A-Za-z0-9]+|[^A-Za-z0-9._-]")
_UNSAFE_IN_KEY = re.compile(r"^[^A-Za-z0-9]+|[^A-Za-z0-9./_-]")


def sanitize_text(value: Any) -> str:
    """Return a text on one line, without control characters, and truncated. Other values give an empty text."""
    return _problem.to_one_line(value) if isinstance(value, str) else ""


def sanitize_name(value: Any) -> str:
    """Return a name that is safe in a command: it has only letters, digits and ._-, and is no option."""
    return _UNSAFE_IN_NAME.sub("", sanitize_text(value)) or "unnamed"


def _sanitize_optional_name(value: Any) -> str:
    return sanitize_name(value) if value else ""


def _sanitize_texts(values: Any) -> tuple[str, ...]:
    if not isinstance(values, (list, tuple)):
        return ()
    return tuple(sanitize_text(value) for value in values)


def _as_number(value: Any) -> float:
    return float(value) if isinstance(value, (int, float)) and 0 < value < MAX_NUMBER else 0.0


def _as_mappings(value: Any) -> list[Mapping[str, Any]]:
    if not isinstance(value, (list, tuple)):
        return []
    return [entry for entry in value if isinstance(entry, Mapping)]


def _as_mapping(value: Any) -> Mapping[str, Any]:
    return value if isinstance(value, Mapping) else {}


def get_observation(result: Any) -> Observation:
    """Return the observation in the registered result of host_facts. Empty if the task has failed."""
    facts = _as_mapping(result).get("ansible_facts")
    observation = _as_mapping(facts).get("host_observation")
    return cast(Observation, _as_mapping(observation))


def parse_host(
    result: Any, *, wanted: _cluster_topology.Host, plugin: str, binary_directories: Collection[str] = ()
) -> HostState:
    """Convert the registered result of host_facts, whose observation HostAction has validated.

    Args:
        result: the registered result.
        wanted: the host in the topology.
        plugin: the name of its pod network.
        binary_directories: those of the wanted versions. Users may delete those of former versions.
    """
    result = _as_mapping(result)
    observation = get_observation(result)
    if not observation:
        problem = sanitize_text(result.get("msg")) or "it returned nothing"
        return HostState(problem=problem, unreachable=bool(result.get("unreachable")))
    versions = _upgrade.read_running_versions(observation)
    certificates = sorted(observation["certificates"].items())
    reboot = observation["reboot"]
    damage = list(_describe_damage(observation, directories={*binary_directories, CNI_DIRECTORY}))
    runtime_damage = observation.get("runtime_damage", {})
    unwritable = observation.get("unwritable_directories", {})
    host = HostState(
        versions={name: version for name, version in versions.items() if name in _upgrade.PACKAGES},
        certificates=tuple(_parse_certificate(path, entry["pem"]) for path, entry in certificates),
        keys=_get_key_digests(observation),
        reboot=_sanitize_texts(reboot["reasons"]) if reboot else (),
        denies_signals=bool(observation.get("apparmor_denies_signals")),
        clock_skew=observation.get("clock_skew", 0.0),
        free=min(observation["space"].values(), default=math.inf),
        damage=_sanitize_texts(damage),
        policies=tuple(_network_policies.list_policies(observation)),
        addresses=tuple(observation["system"]["addresses"]),
        lost_address=sanitize_text(observation.get("lost_address")),
        overrides=tuple((sanitize_name(name), sanitize_text(what)) for name, what in _describe_overrides(observation)),
        outdated_pods=_outdated_pods.read_reasons(observation),
        runtime_damage={sanitize_name(name): sanitize_text(line) for name, line in runtime_damage.items()},
        unwritable_directories={sanitize_text(path): sanitize_text(error) for path, error in unwritable.items()},
        data_copies=_sanitize_texts(observation.get("data_copies", [])),
        has_full_conntrack_table=bool(observation.get("has_full_conntrack_table")),
        has_other_installation=any(name in KUBEADM_SERVICES for name in observation.get("unmanaged_services", ())),
        dns=observation.get("dns"),
    )
    host = _add_components(host, observation)
    host = _add_etcd_members(host, observation)
    return _add_pod_network(host, observation, wanted=wanted, plugin=plugin)


def _add_components(host: HostState, observation: Observation) -> HostState:
    units = {}
    drift: list[tuple[str, Difference]] = []
    repairs: list[Difference] = []
    process_differences: list[tuple[str, str]] = []
    for reported_name, component in observation["components"].items():
        name = sanitize_name(reported_name)
        if _should_run(component["unit"]):
            units[name] = sanitize_text(component["unit"]["active"])
        effects = component.get("effects", {})
        drift.extend((name, difference) for difference in _parse_differences(component.get("drift", []), effects))
        repairs.extend(_parse_differences(component.get("repairs", []), effects))
        process_differences.extend((name, sanitize_text(what)) for what in list_deviations(component, observation))
    return dataclasses.replace(
        host, units=units, drift=tuple(drift), repairs=tuple(repairs), deviations=tuple(process_differences)
    )


def _parse_differences(texts: Sequence[str], effects: Mapping[str, str]) -> list[Difference]:
    return [Difference(sanitize_text(text), effects.get(text, _effects.NOT_ON_NETWORK)) for text in texts]


def _add_etcd_members(host: HostState, observation: Observation) -> HostState:
    etcd = observation.get("etcd")
    events = observation.get("etcd_events")
    if etcd:
        snapshot_time = find_newest_snapshot_time([etcd.get("snapshot")])
        host = dataclasses.replace(host, free=min(host.free, etcd["free"]), snapshot=snapshot_time)
        has_data = etcd.get("member") or etcd.get("damage") or etcd.get("elsewhere")
        host = dataclasses.replace(
            host, lacks_etcd_data=not has_data, sync_seconds=_as_number(etcd.get("sync_seconds"))
        )
    if events:
        host = dataclasses.replace(
            host,
            free=min(host.free, events["free"]),
            events_trouble=sanitize_text(events["trouble"]),
            events_quorum=bool(events["quorum"]),
            events_percent=_as_number(events["percent"]),
        )
    damage = {}
    for component, member in (("etcd", etcd), ("etcd-events", events)):
        if member and member.get("damage"):
            damage[component] = sanitize_text(member["damage"])
    return dataclasses.replace(host, etcd_damage=damage)


def _add_pod_network(
    host: HostState, observation: Observation, *, wanted: _cluster_topology.Host, plugin: str
) -> HostState:
    network = observation["pod_network"]
    if not network:
        return host
    obstacles = _system_checks.check_running_node(wanted, observation, plugin=_network.PLUGINS[plugin])
    return dataclasses.replace(
        host,
        subnet=sanitize_text(network["subnet"]),
        subnet_ipv6=sanitize_text(network.get("subnet_ipv6")),
        tunnel=_parse_tunnel(network["tunnel"]) if "tunnel" in network else None,
        silent=_sanitize_texts(network["silent"]),
        confined=bool(network["confined"]),
        # It becomes part of a command.
        drop_policy=network["drop_policy"] if network.get("drop_policy") in IPTABLES_VARIANTS else "",
        obstacles=tuple(_problem.strip_unprintable(obstacle.what) for obstacle in obstacles),
    )


def _parse_tunnel(tunnel: _host_observation.Tunnel) -> VxlanTunnel:
    sends_to = {}
    for subnet, peer in tunnel["sends_to"].items():
        sends_to[sanitize_text(subnet)] = (sanitize_text(peer["mac"]), sanitize_text(peer["host"]))
    return VxlanTunnel(
        vni=int(tunnel["vni"]),
        port=int(tunnel["port"]),
        mac=sanitize_text(tunnel["mac"]),
        local=sanitize_text(tunnel["local"]),
        routes=int(tunnel["routes"]),
        sends_to=sends_to,
    )


def _get_key_digests(observation: Observation) -> dict[str, str]:
    digests = {}
    for path, key in KEY_FILES.items():
        file = observation["files"].get(path)
        if file:
            digests[key] = file["digest"]
    return digests


def _describe_overrides(observation: Observation) -> Iterator[tuple[str, str]]:
    """Yield the component and a sentence for each thing that overrides its definition, such as a drop-in."""
    for component, overrides in observation.get("overrides", {}).items():
        for what in overrides["blocking"]:
            yield component, what
        settings_by_path: dict[str, list[str]] = {}
        for setting in overrides["settings"].values():
            if setting["written"] not in ("", setting["value"]):
                settings_by_path.setdefault(setting["path"], []).append(setting["name"])
        for path, names in settings_by_path.items():
            yield component, f"{path} overrides {', '.join(names)} of {component}"


def _describe_damage(observation: Observation, *, directories: Collection[str]) -> Iterator[str]:
    """Yield a phrase for each altered file, disabled unit, and binary that is missing in one of the directories."""
    for name, component in observation["components"].items():
        for path in component.get("altered", ()):
            state = "was changed" if observation["files"].get(path) else "is missing"
            yield f"{path} {state}"
        unit = component["unit"]
        if unit["active"] == "active" and not unit["static"] and not unit["enabled"]:
            yield f"{name} is disabled, so it would not start at the next boot"
    for path in observation["missing_artifacts"]:
        if path.rpartition("/")[0] in directories:
            yield f"{path} is missing"


def _parse_certificate(path: str, pem: Any) -> CertificateExpiry:
    match = _COMPONENT_DIRECTORY.match(path)
    component = match["component"] if match else sanitize_text(path)
    content = _x509.read_content(pem or "", ())
    return CertificateExpiry(component, content.not_after if content else 0.0)


def _should_run(unit: Unit) -> bool:
    """Whether a unit should run all the time. A static one is started by a timer, so only its failure matters."""
    return not unit["static"] or unit["active"] == "failed"


def parse_api(result: Any, *, hosts: Mapping[str, str]) -> ApiState:
    """Convert the registered result of cluster_info. C(hosts) has the name in the inventory of each Node."""
    result = _as_mapping(result)
    if not isinstance(result.get("servers"), Mapping):
        problem = sanitize_text(result.get("msg")) or "no master is reachable"
        # The action contacts the master as soon as it has a certificate.
        return ApiState(problem=problem, lacks_certificate=result.get("executions") == 0)
    servers = {sanitize_name(name): _parse_server(_as_mapping(entry)) for name, entry in result["servers"].items()}
    symptoms = {}
    if any(not server.cause for server in servers.values()):
        probe_results = _as_mapping(result.get("symptoms"))
        for probe in PROBE_TOPICS:
            symptoms[probe] = _parse_probe_result(probe_results.get(probe), hosts=hosts)
    nodes = {}
    for entry in _as_mappings(result.get("nodes")):
        name = sanitize_name(entry.get("name"))
        nodes[hosts.get(name, name)] = _parse_node(entry)
    return ApiState(
        servers=servers,
        symptoms=symptoms,
        nodes=nodes,
        pod_subnets=_sanitize_texts(result.get("pod_subnets")),
        addons=tuple(_parse_workload(entry) for entry in _as_mappings(result.get("addons"))),
        addon_records=_sanitize_texts(result.get("addon_records")),
        unread=_sanitize_texts(result.get("unread")),
    )


def _parse_probe_result(entry: Any, *, hosts: Mapping[str, str]) -> _probes.ProbeResult:
    if not isinstance(entry, Mapping):
        return _probes.ProbeResult(failure="the master returned no answer")
    return _probes.ProbeResult(
        symptoms=tuple(_parse_symptom(symptom, hosts=hosts) for symptom in _as_mappings(entry.get("symptoms"))),
        failure=sanitize_text(entry.get("failure")),
        limits=_sanitize_texts(entry.get("limits")),
    )


def _parse_symptom(entry: Mapping[str, Any], *, hosts: Mapping[str, str]) -> _probes.Symptom:
    node = _sanitize_optional_name(entry.get("node"))
    since = _as_number(entry.get("since"))
    return _probes.Symptom(
        subject=sanitize_text(entry.get("subject")),
        cause=sanitize_text(entry.get("cause")),
        is_serious=entry.get("is_serious") is True,
        kind=_sanitize_optional_name(entry.get("kind")),
        namespace=_sanitize_optional_name(entry.get("namespace")),
        name=_sanitize_optional_name(entry.get("name")),
        node=hosts.get(node, node),
        since=since if since < MAX_TIME else 0.0,
    )


def _parse_workload(entry: Mapping[str, Any]) -> SystemWorkload:
    kind = entry["kind"] if entry.get("kind") in WORKLOAD_KINDS else WORKLOAD_KINDS[0]
    return SystemWorkload(kind, sanitize_name(entry.get("name")), sanitize_text(entry.get("reason")))


def _parse_server(entry: Mapping[str, Any]) -> ApiServerState:
    version = sanitize_text(entry.get("version"))
    cause = sanitize_text(entry.get("cause"))
    if not version and not cause:
        cause = "it returned no version"
    return ApiServerState(version, cause)


def _parse_node(entry: Mapping[str, Any]) -> NodeState:
    labels = _as_mapping(entry.get("labels"))
    annotations = _as_mapping(entry.get("annotations"))
    taints = _as_mappings(entry.get("taints"))
    blocking_keys = [sanitize_text(taint.get("key")) for taint in taints if taint.get("effect") != "PreferNoSchedule"]
    return NodeState(
        ready=entry.get("ready") is True,
        reason=sanitize_text(entry.get("reason")),
        since=parse_api_time(entry.get("since")),
        version=sanitize_text(entry.get("version")).lstrip("v"),
        cordoned=bool(entry.get("cordoned")),
        cordoned_by_run=bool(entry.get("cordoned_by")),
        waits_for_cloud=_cloud_plan.is_tainted(taints),
        pool=sanitize_text(labels.get(_pools_model.POOL)),
        problem=sanitize_text(annotations.get(_pools_model.PROBLEM)),
        taints=tuple(_UNSAFE_IN_KEY.sub("", key) for key in blocking_keys),
        outdated_pods=sanitize_text(annotations.get(_pools_model.OUTDATED_PODS)),
    )


def parse_etcd(result: Any) -> EtcdState:
    """Convert the registered result of etcd_info, or the part of cluster_info with the same structure."""
    result = _as_mapping(result)
    if not result.get("reachable"):
        return EtcdState(
            problem=sanitize_text(result.get("cause"))
            or sanitize_text(result.get("msg"))
            or "no etcd node is reachable"
        )
    spare = _as_mapping(result.get("quorum")).get("spare")
    return EtcdState(
        members=tuple(_parse_member(entry) for entry in _as_mappings(result.get("members"))),
        alarms=tuple(sorted({sanitize_name(entry.get("alarm")) for entry in _as_mappings(result.get("alarms"))})),
        spare=int(_as_number(spare)),
    )


def _parse_member(entry: Mapping[str, Any]) -> MemberState:
    return MemberState(
        name=sanitize_name(entry.get("name") or entry.get("id")),
        healthy=entry.get("healthy") is True,
        leader=entry.get("leader") is True,
        learner=entry.get("learner") is True,
        cause=sanitize_text(entry.get("cause")),
        version=sanitize_text(entry.get("version")),
        size=_as_number(entry.get("database_size")),
        quota=_as_number(entry.get("database_quota")),
    )
