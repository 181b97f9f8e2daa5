# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses to change the version of a running host, and names the upgrade that does it.

Without a snapshot and a drain there is no way back, and pods keep the binaries that have started them.
Add-ons are no part of a host: Kubernetes replaces their pods.
"""

from __future__ import annotations

import dataclasses
import json
import shlex
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ....module_utils import _component_table
from ....module_utils._artifacts._plan import CNI_DIRECTORY, CNI_PACKAGES
from ....module_utils._host_observation import Observation
from ....module_utils._pools import _model as _pools_model
from ....module_utils._problem import ERROR, Finding, show_hosts, to_one_line
from ..._common._facts._cluster_topology import Topology
from ..._settings._versions import _trial, _versions
from ..._settings._versions._versions import ETCD, KUBERNETES, parse_minor
from . import _upgrade
from ._model import CommandLine, PreflightFacts

BY_RECORD = ("cri_tools", "pause")
"""A node does not tell their versions: it may do without the first, and a setting may replace the second."""

CONTROL_PLANE_KINDS = frozenset({"etcd", "etcd_events", "master"})
MAX_SHOWN_CHANGES = 12


@dataclasses.dataclass(frozen=True, order=True)
class PackageChange:
    """A package that a host has in another version than the wanted one."""

    package: str
    running: str
    wanted: str


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse all changes of versions on the hosts that have to keep theirs."""
    topology = facts.topology
    trial = topology.get("trial")
    # The advice of this check would contradict that of the trial.
    if trial and trial["refusals"]:
        return
    changes_by_host = {node["name"]: list_pool_node_changes(topology, node) for node in facts.pool_nodes}
    changes_pools = any(changes_by_host.values())
    for name in facts.keep_versions:
        kinds = set(topology["hosts"][name]["kinds"])
        if name in facts.rebuilds_runtime:
            # All its pods end anyway, and no upgrade could drain it before the rebuild.
            kinds &= CONTROL_PLANE_KINDS
        if facts.upgrades:
            # The begin and the rollback of a trial exchange the control plane, and keep all other versions.
            kinds.discard("master")
        changes_by_host[name] = list_changes(topology, facts.observations[name], kinds=kinds)

    hosts_by_change: dict[PackageChange, list[str]] = {}
    for name, changes in changes_by_host.items():
        for change in changes:
            hosts_by_change.setdefault(change, []).append(name)
    if not hosts_by_change:
        return
    line = facts.command_line
    if changes_pools or _needs_all_masters(facts, {change.package for change in hosts_by_change}):
        line = dataclasses.replace(line, limit="")
    command = _format_upgrade_command(topology, hosts_by_change, line)
    lines = [
        "Only the playbook upgrade changes the version of a running host. It saves a snapshot, and drains nodes if needed."
    ]
    for change, hosts in sorted(hosts_by_change.items())[:MAX_SHOWN_CHANGES]:
        running = to_one_line(change.running)
        lines.append(f"  {change.package} {running} runs, {change.wanted} is wanted (on {show_hosts(hosts)}).")
    lines.append("Set the running versions in the inventory. Or upgrade first, with any other options that you need:")
    lines.append(f"  {command}")
    yield Finding(ERROR, "\n".join(lines))


def is_set_up(observation: Observation, *, kinds: Collection[str]) -> bool:
    """Return whether a host has got as far as to serve. Until then it may get any version."""
    return ("kubelet" if "node" in kinds else "etcd") in observation["components"]


def list_changes(topology: Topology, observation: Observation, *, kinds: Collection[str]) -> set[PackageChange]:
    """Return the changes on a host of these kinds. A component that it gets or loses is none."""
    versions = topology["versions"]
    changes = set(_list_component_changes(topology, observation, kinds=kinds))
    used = _versions.list_used_packages([kinds])
    runc_versions = observation.get("runc_versions", [])
    if "runc" in used and runc_versions and versions["runc"] not in runc_versions:
        changes.add(PackageChange("runc", runc_versions[0], versions["runc"]))
    changes.update(change for change in _list_plugin_changes(topology, observation) if change.package in used)
    recorded = topology.get("recorded_versions", {})
    changes.update(
        _compare(topology, {name: recorded[name] for name in BY_RECORD if name in used and name in recorded})
    )
    return changes


def list_outdated_hosts(topology: Topology, observations: Mapping[str, Observation]) -> list[str]:
    """Return the hosts on which a package would change its version."""
    return [
        name
        for name, observation in observations.items()
        if list_changes(topology, observation, kinds=topology["hosts"][name]["kinds"])
    ]


def _list_component_changes(
    topology: Topology, observation: Observation, *, kinds: Collection[str]
) -> Iterator[PackageChange]:
    versions = _upgrade.add_trial_versions(topology["versions"], topology)
    for name in _component_table.list_host_components(kinds):
        component = observation["components"].get(name)
        package, version = _parse_path(component["unit"]["program"] if component else "")
        # A template of the user may name a binary that the collection does not install.
        if package == _upgrade.PACKAGES.get(name):
            wanted = _upgrade.get_wanted_version(name, versions)
            if version != wanted:
                yield PackageChange(package, version, wanted)


def _list_plugin_changes(topology: Topology, observation: Observation) -> Iterator[PackageChange]:
    """CNI plugins are installed and linked together. A link that then stays behind is one that runs leave alone."""
    artifacts = observation.get("artifacts", {})
    installed = {_parse_path(path) for path in artifacts}
    linked = dict(_parse_path(state) for path, state in artifacts.items() if path.startswith(f"{CNI_DIRECTORY}/"))
    for change in _compare(topology, {package: linked[package] for package in CNI_PACKAGES if package in linked}):
        if (change.package, change.wanted) not in installed:
            yield change


def list_pool_node_changes(topology: Topology, node: Mapping[str, Any]) -> set[PackageChange]:
    """Return the changes on a node of the module nodes_info. Only ready nodes of pools have any."""
    if not node["ready"] or node["labels"].get(_pools_model.POOL) not in topology["pools"]:
        return set()
    reported = _pools_model.parse_versions(node["annotations"].get(_pools_model.VERSIONS, ""))
    # The agents of formats 1 to 8 report none.
    versions = {**(reported or topology["recorded_versions"]), KUBERNETES: node["version"].removeprefix("v")}
    node_packages = {*_upgrade.PACKAGES.values(), *CNI_PACKAGES, "pause", "runc"} - {ETCD}
    used = node_packages.intersection(topology["packages"], versions)
    return set(_compare(topology, {package: versions[package] for package in used}))


def _compare(topology: Topology, running: Mapping[str, str]) -> Iterator[PackageChange]:
    for package, version in running.items():
        if version != topology["versions"][package]:
            yield PackageChange(package, version, topology["versions"][package])


def _parse_path(path: str) -> tuple[str, str]:
    """Return the package and the version of a binary at .../PACKAGE/VERSION/NAME."""
    package, version, _name = ["", "", *path.split("/")][-3:]
    return package, version


def _needs_all_masters(facts: PreflightFacts, packages: set[str]) -> bool:
    """A run without masters records no version, and no kubelet may be newer than an API server."""
    servers = facts.version_change.cluster.get("servers", {}) if facts.version_change else {}
    outside = {server["version"] for name, server in servers.items() if name not in facts.observations}
    if KUBERNETES in packages and outside - {facts.topology["versions"][KUBERNETES]}:
        return True
    return not packages.isdisjoint(BY_RECORD)


def _format_upgrade_command(topology: Topology, changes: Collection[PackageChange], line: CommandLine) -> str:
    """Format the upgrade that makes these changes, and takes no further defaults."""
    versions = topology["versions"]
    packages = sorted({change.package for change in changes})
    recorded = topology.get("recorded_versions", {}).get(KUBERNETES, versions[KUBERNETES])
    words: list[str] = []
    if request := _find_trial_request(topology, changes):
        words += ["-e", f"{_trial.VARIABLE}={request}"]
    # A new minor version begins on all masters, and brings its own defaults.
    elif parse_minor(recorded) == parse_minor(versions[KUBERNETES]):
        if line.limit:
            words += ["--limit", line.limit]
        words += ["-e", f"upgrade_only={','.join(packages)}"]

    if "cluster_version" in line.variable_names:
        words += ["-e", f"cluster_version={versions[KUBERNETES]}"]
    if "cluster_versions" in line.variable_names:
        named = {package: versions[package] for package in topology["named_versions"] if package != KUBERNETES}
        words += ["-e", json.dumps({"cluster_versions": named})]
    return line.commands.format_playbook("upgrade", *map(shlex.quote, words))


def _find_trial_request(topology: Topology, changes: Collection[PackageChange]) -> str:
    """Return the value of upgrade_trial that goes on with an unfinished beginning or rollback; empty without one."""
    trial = topology.get("trial")
    if not trial or not trial["emulated"]:
        return ""
    for change in changes:
        if change.package != KUBERNETES:
            continue
        if change.wanted == trial["version"]:
            return trial["version"]
        if not trial["version"] and _trial.is_next_minor(change.running, after=trial["emulated"]):
            return _trial.ROLLBACK
    return ""
