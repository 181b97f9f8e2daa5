# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a cluster may change from the running versions to the wanted ones.

The rules are those of Kubernetes' version skew policy and of etcd's upgrade guides.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, Optional

from ....module_utils import _component_table, _version
from ....module_utils._host_observation import Component, Observation
from ....module_utils._kubernetes import _cluster_state
from ....module_utils._names import index_by_node_name
from ....module_utils._problem import ERROR, NOTE, Finding, show_hosts
from ....module_utils._version import Version
from ..._common._facts._cluster_topology import API_COMPONENTS, Topology, get_trial_version
from ..._settings._hosts import _maintenance
from ..._settings._versions import _trial
from ._model import PreflightFacts

PACKAGES = _component_table.get_component_packages()
"""The package of each component whose version is compared."""

KUBERNETES_COMPONENTS = tuple(name for name, package in PACKAGES.items() if package == "kubernetes")
"""Components that have the version of Kubernetes."""

# A node is not ready if one of these does not run.
NODE_COMPONENTS = (
    *_component_table.list_role_components("container_runtime"),
    *_component_table.list_pod_network_components(),
    "kubelet",
)

ETCD_COMPONENTS = tuple(_component_table.list_role_components("etcd"))

BINARY_PATH = re.compile(r"/(?P<version>[^/]+)/[^/]+$")


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Check the change from the running versions to the wanted ones. The texts name their hosts."""
    change = facts.version_change
    topology = facts.topology
    trial = topology.get("trial")
    # The advice of these checks would contradict that of the trial.
    if not change or (trial and trial["refusals"] and facts.applies_inventory):
        return
    request = trial["request"] if trial else ""
    observations = change.observations
    etcd = _without_leaving_members(change.etcd, topology)
    observed_versions = {name: read_running_versions(observation) for name, observation in observations.items()}
    wanted = {"kubernetes": topology["versions"]["kubernetes"], "etcd": topology["versions"]["etcd"]}
    cluster = _translate_node_names(change.cluster, topology)
    running = apply_emulation(add_reported_versions(observed_versions, cluster=cluster, etcd=etcd), topology)
    wanted_binaries = add_trial_versions(wanted, topology)
    upgrades = any(has_other_version(versions, wanted_binaries) for versions in observed_versions.values())
    is_repair = is_api_repair(cluster, observations, wants_events=bool(topology.get("etcd_events_urls")))
    reasons = []
    # If only components change that do not depend on other hosts, the versions of hosts outside the run do not matter.
    if upgrades:
        reasons += check_version_rules(running, absent=set(running) - set(observations), **wanted)
    # A trial may be the reason why the cluster is unhealthy. Each restart still waits for the other API servers.
    if request != _trial.ROLLBACK:
        reasons += check_health(
            cluster={} if is_repair else cluster, etcd=etcd, observations=observations, upgrades=upgrades
        )
    reasons += check_etcd_downgrade(running, etcd=wanted["etcd"], observations=observations)
    refused_minor_changes = []
    if not change.minor or request in (_trial.BEGIN, _trial.ROLLBACK):
        # The other hosts are refused for any change of a version.
        unchecked = {name: observed_versions[name] for name in observed_versions.keys() - set(facts.keep_versions)}
        refused_minor_changes = describe_minor_changes(apply_emulation(unchecked, topology), **wanted)
    for text in format_errors(reasons, refused_minor_changes, **wanted):
        yield Finding(ERROR, text)
    if refused_minor_changes and facts.brings_back:
        advice = f"upgrade leaves {facts.brings_back} alone while it is out. So first delete its line from {_maintenance.FILE}."
        yield Finding(ERROR, advice)
    for text in find_warnings(running, cluster=cluster, hosts=set(observations), **wanted):
        yield Finding(NOTE, text)


def _without_leaving_members(etcd: Mapping[str, Any], topology: Topology) -> dict[str, Any]:
    """Return the result of etcd_info without the members that the run removes. They may be dead."""
    leaving = topology.get("leaving", {})
    return {**etcd, "members": [member for member in etcd.get("members") or [] if member["name"] not in leaving]}


def _translate_node_names(cluster: Mapping[str, Any], topology: Topology) -> dict[str, Any]:
    """Return the result of cluster_info, with the name in the inventory in place of that of each Node."""
    hosts = index_by_node_name(topology["hosts"])
    translated = dict(cluster)
    for section, key in (("nodes", "name"), ("blocked_pods", "node")):
        if cluster.get(section):
            translated[section] = [{**entry, key: hosts.get(entry[key], entry[key])} for entry in cluster[section]]
    return translated


def read_running_versions(observation: Observation) -> dict[str, str]:
    """Read the version of each component of a host from the path of its binary."""
    versions = {}
    for name, component in (observation.get("components") or {}).items():
        match = BINARY_PATH.search(component.get("unit", {}).get("program", ""))
        if match and _version.PATTERN.fullmatch(match["version"]):
            versions[name] = match["version"]
    return versions


def add_trial_versions(versions: Mapping[str, str], topology: Topology) -> dict[str, str]:
    """Add the components that run on trial to the wanted versions of packages."""
    version = get_trial_version(topology)
    return {**versions, **dict.fromkeys(_trial.COMPONENTS if version else (), version)}


def apply_emulation(running: Mapping[str, Mapping[str, str]], topology: Topology) -> dict[str, dict[str, str]]:
    """Give the binaries of a trial the version of the cluster, because the skew policy counts the emulated version."""
    effective = {host: dict(versions) for host, versions in running.items()}
    trial = topology.get("trial")
    if not trial or not trial["emulated"]:
        return effective
    for versions in effective.values():
        for name in _trial.COMPONENTS:
            if _trial.is_next_minor(versions.get(name, ""), after=trial["emulated"]):
                versions[name] = topology["recorded_versions"]["kubernetes"]
    return effective


def get_wanted_version(component: str, versions: Mapping[str, str]) -> str:
    """Return the version that a component has of its own, or else that of its package; empty if there is none."""
    if component in _trial.COMPONENTS and component in versions:
        return versions[component]
    return versions.get(PACKAGES.get(component, ""), "")


def _map_wanted_versions(*, kubernetes: str, etcd: str) -> dict[str, str]:
    """Return the wanted version of each component."""
    return {**dict.fromkeys(KUBERNETES_COMPONENTS, kubernetes), **dict.fromkeys(ETCD_COMPONENTS, etcd)}


def has_other_version(running: Mapping[str, str], versions: Mapping[str, str]) -> bool:
    """Return whether a host runs a component in another version than the wanted one.

    Packages without a wanted version are ignored.
    """
    return any(get_wanted_version(component, versions) not in ("", version) for component, version in running.items())


def describe_minor_changes(running: Mapping[str, Mapping[str, str]], *, kubernetes: str, etcd: str) -> list[str]:
    """Describe the components that run in another minor version than the wanted one, with their hosts."""
    wanted = _map_wanted_versions(kubernetes=kubernetes, etcd=etcd)
    messages: dict[str, list[str]] = {}
    for host, versions in sorted(running.items()):
        for name, version in versions.items():
            if name in wanted and _version.parse(version).minor_version != _version.parse(wanted[name]).minor_version:
                messages.setdefault(f"{name} {version} runs, {wanted[name]} is wanted", []).append(host)
    return [f"{what} (on {show_hosts(hosts)})." for what, hosts in sorted(messages.items())]


def format_errors(problems: Sequence[str], minor_changes: Sequence[str], *, kubernetes: str, etcd: str) -> list[str]:
    """Return the error message of a refused run, in lines; empty if there is no error.

    Args:
        problems: reasons to refuse the run, a sentence each.
        minor_changes: changes of a minor version, a sentence each, if this playbook does not allow any. Only the
            playbook upgrade does: it checks the whole
            cluster, saves a snapshot and drains nodes.
        kubernetes: the wanted version of Kubernetes.
        etcd: the wanted version of etcd.
    """
    lines = []
    if problems:
        lines.append(f"The versions cannot change to Kubernetes {kubernetes} and etcd {etcd}:")
        lines += problems
    if minor_changes:
        lines.append(
            "The inventory wants another minor version than the running one, or an upgrade has not finished. Run the playbook upgrade, or set "
            "cluster_version and cluster_versions to the running versions."
        )
        lines += minor_changes
    return lines


def add_reported_versions(
    running: Mapping[str, Mapping[str, str]], *, cluster: Mapping[str, Any], etcd: Mapping[str, Any]
) -> dict[str, dict[str, str]]:
    """Return the running versions on each host.

    For hosts outside of this run they come from the Kubernetes API and etcd.

    Args:
        running: for each host of the run, the version of each component on it.
        cluster: the result of the module cluster_info; empty if it did not run.
        etcd: the result of the module etcd_info; empty if it did not run.
    """
    reported = [(name, "kube-apiserver", server["version"]) for name, server in (cluster.get("servers") or {}).items()]
    reported += [(node["name"], "kubelet", node["version"]) for node in cluster.get("nodes") or []]
    reported += [(member["name"], "etcd", member["version"]) for member in etcd.get("members") or []]
    versions_by_host = {host: dict(versions) for host, versions in running.items()}
    for host, component, version in reported:
        text = str(version or "").lstrip("v")
        if host and _version.PATTERN.fullmatch(text):
            versions_by_host.setdefault(str(host), {}).setdefault(component, text)
    return versions_by_host


def check_version_rules(
    running: Mapping[str, Mapping[str, str]], *, kubernetes: str, etcd: str, absent: Collection[str] = ()
) -> list[str]:
    """Return the rules that this change of versions would break: a sentence each, with the hosts.

    Args:
        running: for each host, the version of each component on it.
        kubernetes: the wanted version of Kubernetes.
        etcd: the wanted version of etcd.
        absent: hosts among them that are not part of the run, and so are not changed.
    """
    target = _version.parse(kubernetes)
    messages: dict[str, list[str]] = {}
    for host, versions in sorted(running.items()):
        parsed = {name: _version.parse(version) for name, version in versions.items()}
        for reason in filter(None, _check_host_versions(parsed, target=target, etcd=_version.parse(etcd))):
            messages.setdefault(reason, []).append(host)
    servers = {
        host: _version.parse(versions["kube-apiserver"])
        for host, versions in running.items()
        if "kube-apiserver" in versions
    }
    mixed = _version.check_api_server_skew([*servers.values(), target])
    if mixed and not messages:
        messages[mixed] = sorted(servers)
    older = sorted(host for host, version in servers.items() if host in absent and target.minors_ahead_of(version) > 0)
    if older and any("kubelet" in versions for host, versions in running.items() if host not in absent):
        reason = (
            f"kubelets {kubernetes} would be newer than API servers that this run leaves out: upgrade all masters first"
        )
        messages[reason] = older
    return [f"{reason} (on {show_hosts(hosts)})." for reason, hosts in messages.items()]


def _check_host_versions(versions: Mapping[str, Version], *, target: Version, etcd: Version) -> list[str]:
    reasons = []
    if "kube-apiserver" in versions:
        reasons.append(_version.check_kubernetes_upgrade(current=versions["kube-apiserver"], target=target))
    if "kubelet" in versions:
        reasons.append(_version.check_kubelet_skew(kubelet=versions["kubelet"], api_servers=[target]))
        if "kube-proxy" in versions:
            reasons.append(
                _version.check_proxy_skew(
                    proxy=versions["kube-proxy"], kubelet=versions["kubelet"], api_servers=[target]
                )
            )
    for name in _cluster_state.CONTROLLERS:
        # A component that is newer than the target is downgraded together with its API server.
        is_too_old = name in versions and target.minors_ahead_of(versions[name]) > 1
        if is_too_old:
            reasons.append(_version.check_controller_skew(name, version=versions[name], api_servers=[target]))
    if "etcd" in versions:
        # The check of the inventory has refused a next minor version that the user has not accepted.
        reasons.append(_version.check_etcd_upgrade(current=versions["etcd"], target=etcd, accepts_next=True))
    return list(dict.fromkeys(reasons))


def check_health(
    *, cluster: Mapping[str, Any], etcd: Mapping[str, Any], observations: Mapping[str, Observation], upgrades: bool
) -> list[str]:
    """Return the health problems that prevent a version change, because the run does not repair them.

    The run does repair what an interrupted run left behind: components that are stopped, or still have to be restarted.
    It also installs a host that is empty again.

    Args:
        cluster: the result of the module cluster_info; empty if it did not run.
        etcd: the result of the module etcd_info; empty if it did not run.
        observations: the observation of each host of the run.
        upgrades: whether the version of Kubernetes or etcd changes. If only the container runtime or network changes
            and no node of the run is ready, the nodes
            may be changed: no ready node is put at risk, and the new version may repair them.
    """
    messages = []
    not_ready = {name: server["cause"] for name, server in (cluster.get("servers") or {}).items() if server["cause"]}
    for name, cause in sorted(not_ready.items()):
        will_be_repaired = any(_is_repaired(observations.get(name), component) for component in API_COMPONENTS)
        if len(not_ready) > 1 or not will_be_repaired:
            messages.append(f"The API server of {name} is not ready: {cause}")
    nodes = [node for node in cluster.get("nodes") or [] if node["name"] in observations]
    nodes_must_be_ready = upgrades or any(node["ready"] for node in nodes)
    for node in nodes:
        name = node["name"]
        repaired = any(_is_repaired(observations[name], component) for component in NODE_COMPONENTS)
        if nodes_must_be_ready and not node["ready"] and not repaired:
            # A run that changes the minor version needs all masters.
            is_master = "kube-apiserver" in observations[name]["components"]
            alternative = "" if is_master else f" Or leave it out with --limit 'all:!{name}'."
            messages.append(
                f"The node {name} is not ready: {node['reason'].rstrip('.')}. "
                f"Repair it first: run with --limit {name} if the inventory has the correction.{alternative}"
            )
    messages += [
        f"The etcd member {member['name'] or member['id']} is not healthy: {member['cause']}"
        for member in etcd.get("members") or []
        if not member["healthy"] and not _is_repaired(observations.get(member["name"]), "etcd")
    ]
    messages += [
        f"etcd has the alarm {alarm['alarm']} (member {alarm['member']})." for alarm in etcd.get("alarms") or []
    ]
    return messages


def check_etcd_downgrade(
    running: Mapping[str, Mapping[str, str]], *, etcd: str, observations: Mapping[str, Observation]
) -> list[str]:
    """Report stopped members that prevent a downgrade of etcd by a minor version: a sentence each.

    All members have to run while etcd converts their data to the older format. A member that is repaired later would
    get a program that cannot read its data.

    Args:
        running: for each host, the version of each component on it.
        etcd: the wanted version of etcd.
        observations: the observation of each host of the run.
    """
    target = _version.parse(etcd)
    member_versions = []
    for versions in running.values():
        member_versions += [versions[member] for member in ETCD_COMPONENTS if member in versions]
    newer = [version for version in member_versions if _version.parse(version).minors_ahead_of(target) > 0]
    if not newer:
        return []
    advice = f"and etcd can be downgraded to {target.minor_version} only while all members run. Run the playbook upgrade first, with etcd {max(newer)}"
    messages = []
    for name, observation in sorted(observations.items()):
        stopped = [member for member in ETCD_COMPONENTS if _is_stopped(observation, member)]
        messages += [f"The {member} member on {name} does not run, {advice}." for member in stopped]
    return messages


def is_api_repair(cluster: Mapping[str, Any], observations: Mapping[str, Observation], *, wants_events: bool) -> bool:
    """Return whether no API server is ready, and the run starts or removes the etcd for Events, which they need."""
    members = [observation for observation in observations.values() if _find_component(observation, "etcd-events")]
    is_down = all(server["cause"] for server in (cluster.get("servers") or {}).values())
    return is_down and any(not wants_events or _is_stopped(observation, "etcd-events") for observation in members)


def _is_repaired(observation: Optional[Observation], component: str) -> bool:
    """Return whether this run will install or start the component, or finish a restart that was interrupted."""
    if observation and not observation["components"]:
        # A new machine has replaced the host. Halfway through a minor upgrade, no other playbook can install it.
        return True
    installed = _find_component(observation, component)
    return _is_stopped(observation, component) or bool(installed and installed.get("replaced"))


def _is_stopped(observation: Optional[Observation], component: str) -> bool:
    """Return whether a component is installed on a host, but does not run."""
    installed = _find_component(observation, component)
    return bool(installed and installed.get("unit", {}).get("active") != "active")


def _find_component(observation: Optional[Observation], component: str) -> Optional[Component]:
    return observation.get("components", {}).get(component) if observation else None


def find_warnings(
    running: Mapping[str, Mapping[str, str]],
    *,
    kubernetes: str,
    etcd: str,
    cluster: Mapping[str, Any],
    hosts: Collection[str],
) -> list[str]:
    """Return the warnings that do not prevent the version change: a sentence each.

    Args:
        running: for each host, the version of each component on it.
        kubernetes: the wanted version of Kubernetes.
        etcd: the wanted version of etcd.
        cluster: the result of the module cluster_info; empty if it did not run.
        hosts: hosts of the run.
    """
    messages = []
    target = _version.parse(kubernetes)
    etcd_target = _version.parse(etcd)
    newest = _version.get_default_versions(target).kubernetes
    if target < _version.parse(newest):
        messages.append(f"Kubernetes {target} is older than {newest}, the default patch version of this collection.")
    members = {_version.parse(versions["etcd"]) for versions in running.values() if "etcd" in versions}
    advice = [_version.advise_etcd_upgrade(current=member, target=etcd_target) for member in members]
    messages += sorted(text for text in advice if text)
    for entry in cluster.get("deprecated") or []:
        removed = entry["removed_release"]
        if not removed:
            status = "which is deprecated"
        elif _parse_minor(removed) <= (target.major, target.minor):
            status = f"which {target.minor_version} no longer has"
        else:
            status = f"which will be removed in {removed}"
        messages.append(f"Clients use the API {entry['api']}, {status}.")
    messages += [
        f"API requests fail while the webhook {webhook} does not answer." for webhook in cluster.get("webhooks") or []
    ]
    blocked = [entry for entry in cluster.get("blocked_pods") or [] if entry["node"] in hosts]
    messages += [f"Pod {entry['pod']} on {entry['node']} cannot be evicted now: {entry['cause']}." for entry in blocked]
    return messages + [f"Could not be checked: {line}" for line in cluster.get("unread") or []]


def _parse_minor(text: str) -> tuple[int, int]:
    major, _dot, minor = text.partition(".")
    return (int(major), int(minor)) if major.isdigit() and minor.isdigit() else (0, 0)
