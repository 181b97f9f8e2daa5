# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module preflight. It checks the observations of this run. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import by_node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _decision, _groups
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _identity, _network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness, _network_findings, _system_checks, _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._system_checks import Finding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan

SETTINGS = "/etc/kubernetes/cluster.json"
MOST_LINES = 30


def host_findings(
    topology: Mapping[str, Any], observations: Mapping[str, Mapping[str, Any]], *, network: Mapping[str, Any], restores: bool
) -> dict[Finding, list[str]]:
    """What keeps hosts from being part of the cluster that the inventory describes, each with its hosts."""
    found: dict[Finding, list[str]] = {}
    for name, observation in observations.items():
        for finding in _findings(topology, name, observation, network=network, restores=restores):
            found.setdefault(finding, []).append(name)
    for name, finding in _network_findings.findings(topology, observations):
        found.setdefault(finding, []).append(name)
    return found


def _findings(
    topology: Mapping[str, Any], name: str, observation: Mapping[str, Any], *, network: Mapping[str, Any], restores: bool
) -> list[Finding]:
    host, contents = topology["hosts"][name], observation.get("contents") or {}
    fixed, plugin = topology["fixed_settings"], _network.PLUGINS[topology["network"]["plugin"]]
    changes = plugin.change_problems(network, contents)
    if topology.get("is_new"):
        # If a host belongs to a cluster, the CAs are lost, and the pod network with them. The module authorities reports that.
        fixed, changes = {name: value for name, value in fixed.items() if name != "cluster_pod_network"}, ()
    errors = [
        *_identity.problems(host, observation, restores=restores),
        *_fitness.problems(observation, kinds=host["kinds"], **host["requirements"]),
        *_fitness.setting_problems(fixed, recorded=contents.get(SETTINGS) or ""),
        *changes,
    ]
    return [
        *(Finding(text, stops=True) for text in errors),
        *_system_checks.findings(host, observation, api=topology["api"], plugin=plugin),
    ]


def lines(findings: Mapping[Finding, list[str]], *, stops: bool) -> list[str]:
    """The errors or the warnings. If each of many hosts has its own, they would not fit on a screen."""
    found = [f"{show_hosts(hosts)}: {finding.text}" for finding, hosts in findings.items() if finding.stops == stops]
    return [*found[:MOST_LINES], *([f"... and {len(found) - MOST_LINES} more."] if found[MOST_LINES:] else [])]


def _with_host_names(cluster: Mapping[str, Any], topology: Mapping[str, Any]) -> dict[str, Any]:
    """The result of cluster_info, with the name in the inventory in place of that of each Node."""
    hosts = by_node_name(topology["hosts"])
    keys = {"nodes": "name", "blocked_pods": "node"}
    renamed = {
        part: [{**one, key: hosts.get(one[key], one[key])} for one in cluster[part]] for part, key in keys.items() if cluster.get(part)
    }
    return {**cluster, **renamed}


def version_findings(topology: Mapping[str, Any], hostvars: Mapping[str, Any], *, minor: bool) -> tuple[list[str], list[str]]:
    """Errors and warnings about the change from the running versions to the wanted ones."""
    names = [name for name in topology["hosts"] if name in hostvars]
    observations = _observation.of_cluster(topology, hostvars)
    seen = {name: _upgrade.running_versions(one) for name, one in observations.items()}
    wanted = {"kubernetes": topology["versions"]["kubernetes"], "etcd": topology["versions"]["etcd"]}
    cluster = _with_host_names(_observation.registered(hostvars, names, "upgrade_cluster", key="servers"), topology)
    etcd = _observation.registered(hostvars, names, "etcd_cluster", key="members")
    running = _upgrade.all_running_versions(seen, cluster=cluster, etcd=etcd)
    absent = set(running) - set(observations)
    upgrades = any(_upgrade.differs(versions, wanted) for versions in seen.values())
    repairs_api = _upgrade.repairs_api(cluster, observations, wants_events=bool(topology.get("etcd_events_urls")))
    problems = [
        # If only components change that do not depend on other hosts, the versions of hosts outside the run do not matter.
        *(_upgrade.problems(running, absent=absent, **wanted) if upgrades else ()),
        *_upgrade.health_problems(cluster={} if repairs_api else cluster, etcd=etcd, observations=observations, upgrades=upgrades),
        *_upgrade.downgrade_problems(running, etcd=wanted["etcd"], observations=observations),
    ]
    errors = _upgrade.errors(problems, [] if minor else _upgrade.other_minors(seen, **wanted), **wanted)
    return errors, _upgrade.warnings(running, cluster=cluster, hosts=set(observations), **wanted)


class ActionModule(_decision.DecisionAction):
    """Fail with all errors of all hosts."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "flannel_network": {"type": "dict", "default": {}},
        "minor": {"type": "bool", "default": False},
        "restores": {"type": "bool", "default": False},
    }

    def decide(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology, hostvars = task_vars["cluster_topology"], task_vars["hostvars"]
        observed = _observation.of_hosts(task_vars["ansible_play_hosts"], hostvars, run=topology["run"])
        observations = {name: one for name, one in observed.items() if one}
        found = host_findings(topology, observations, network=arguments["flannel_network"], restores=arguments["restores"])
        errors = lines(found, stops=True)
        unenforced, notes = _network_findings.policy_notes(topology, observations)
        for line in (*lines(found, stops=False), *unenforced):
            self._display.warning(line)
        if _run_plan.data(task_vars)["survey"]["other_version"] or task_vars["groups"].get(_groups.OTHER_VERSION):
            of_versions, warnings = version_findings(topology, hostvars, minor=arguments["minor"])
            errors += of_versions
            notes += warnings
        for line in notes:
            self._display.display(line)
        if errors:
            raise _decision.Refused("\n".join(["The run stops because of these errors:", *errors]))
        return {"notes": notes}
