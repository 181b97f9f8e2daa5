# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the deprecated filters.

Each function has the name of its filter. It converts the arguments for the code that has replaced the filter, and
converts the result back.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, cast

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.action import etcd_bootstrap, preflight
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Requirements, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _bootstrap_plan, _healing_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import (
    _checks,
    _fitness,
    _immutable,
    _upgrade,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, NOTE, PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _removal_plan, _rollout_plan

Variables = Mapping[str, Any]

UNIT_STEP = re.compile(r"(?P<verb>restart|start|stop) (?P<name>\S+)\.service")
STAGES = {
    _rollout_plan.RESTART_ETCD: "etcd",
    _rollout_plan.RESTART_API_SERVERS: "api-servers",
    _rollout_plan.RESTART_CONTROLLERS: "controllers",
    _rollout_plan.RESTART_LEADING_CONTROLLERS: "controllers",
    _rollout_plan.RESTART_NODES: "nodes",
}


def batch_size(_input: Sequence[str], hostvars: Variables) -> int | str:
    """Return how many of these nodes restart at a time, as a number or a percentage."""
    size = _rollout_plan.read_batch_size([hostvars[name] for name in sorted(_input)])
    return int(size) if size.isdigit() else size


def etcd_founding(
    _input: Topology, hostvars: Variables, *, data: str, cluster: str, token: str
) -> dict[str, dict[str, Any]]:
    """Decide for each etcd member whether it bootstraps the cluster or joins it."""
    decisions = etcd_bootstrap.decide_for_hosts(_input, hostvars, data=data, cluster=cluster, token=token)
    return {
        name: {
            "action": "found" if decision.action == _bootstrap_plan.BOOTSTRAP else decision.action,
            "reason": decision.reason,
            "aside": decision.back_up,
            "token": decision.token,
            "returns": decision.returns,
        }
        for name, decision in decisions.items()
    }


def etcd_removal_problem(_input: Iterable[Variables], names: Sequence[str]) -> str:
    """Return why these members cannot be removed from etcd; empty if they can."""
    if not names:
        return ""
    peers = [
        _quorum.Peer(
            member["name"] or member["id"], learner=member["learner"], healthy=member["healthy"], cause=member["cause"]
        )
        for member in _input
    ]
    decision = _quorum.may_remove_all(peers, names)
    return "" if decision.allowed else decision.explanation


def etcd_replacements(_input: Topology, hostvars: Variables, *, dead: Sequence[str], data: str) -> dict[str, Any]:
    """Choose a spare for each dead member.

    Unlike the module etcd_spares, it leaves the checks of preflight to the play.
    """
    fixed = {str(member): str(spare) for member, spare in _input["etcd_replaced"].items() if spare in _input["etcd"]}
    chosen = [spare for member, spare in fixed.items() if member in dead]
    candidates = {}
    observations = _observation.get_for_hosts([*_input["etcd_spares"], *chosen], hostvars, run=_input["run"])
    for name, observation in observations.items():
        if not observation:
            candidates[name] = "it could not be reached"
        elif name not in chosen and observation["probes"].get(data) == "filled":
            candidates[name] = f"it holds etcd data in {data}"
        else:
            candidates[name] = ""
    zones = {name: host["zone"] for name, host in _input["hosts"].items()}
    pairs, problem = _healing_plan.assign_spares(list(dead), candidates=candidates, zones=zones, fixed=fixed)
    return {"pairs": dict(pairs), "problem": problem}


def flannel_changes(_input: Variables, present: str | None) -> list[str]:
    """Return the changes of flannel's configuration that running pods would not survive."""
    stored = _flannel.parse((present or "").encode(), ignore_damaged=True)
    return _flannel.find_unsafe_changes(_input, stored, leases=False) if stored else []


def host_problems(
    _input: Variables,
    *,
    kinds: Sequence[str],
    clock_skew: float,
    free_space: int,
    features: Sequence[str],
    cgroup_v1: bool = False,
) -> list[str]:
    """Return the reasons why an observed host cannot be part of a cluster."""
    # A fact of the first release lacks what later checks need.
    kernel = {"memory_cgroup": True, **_input["kernel"]}
    observation = cast(
        Observation, {"contents": {}, "unmanaged_services": _input.get("strangers", []), **_input, "kernel": kernel}
    )
    # The filter has no argument that says what to do with firewalld, so it does not report it.
    requirements = Requirements(
        clock_skew=clock_skew,
        free_space=free_space,
        features=list(features),
        cgroup_v1=cgroup_v1,
        firewall_configured=True,
        allows_selinux=False,
    )
    return [
        finding.text for finding in _fitness.check_requirements(observation, kinds=kinds, requirements=requirements)
    ]


def removal_plan(
    _input: Topology,
    *,
    hosts: Sequence[str],
    members: Sequence[str],
    inventory: Collection[str],
    dead: Collection[str],
    etcd: Sequence[Variables],
    nodes: Sequence[Variables],
    force: bool = False,
) -> dict[str, list[Any]]:
    """Plan the removal of hosts and etcd members."""
    leaving = {name: host["kinds"] for name, host in _input["leaving"].items()}
    state = _removal_plan.ClusterState(leaving=leaving, inventory=inventory, dead=dead, etcd=etcd, nodes=nodes)
    plan = _removal_plan.plan_removal(_removal_plan.RemovalRequest(tuple(hosts), tuple(members)), state, force=force)
    return {
        "problems": list(plan.problems),
        "members": list(plan.members),
        "drained": [{"name": name} for name in plan.drained],
        "forgotten": [{"name": name} for name in plan.deleted],
        "sentences": list(plan.sentences),
    }


def setting_changes(_input: Variables, noted: str | None) -> list[str]:
    """Return how the settings differ from those that a host has recorded."""
    return _immutable.describe_setting_changes(_input, recorded=noted or "")


def upgrade_findings(_input: Topology, hostvars: Variables, *, minor: bool = False) -> dict[str, list[str]]:
    """Return the errors and notes about a change of versions."""
    change = preflight.read_version_change(_input, hostvars, minor=minor)
    findings = list(_upgrade.check(PreflightFacts(_input, {}, version_change=change)))
    errors = _checks.format_findings(findings, ERROR)
    return {
        "refusals": ["Nothing was changed.", *errors] if errors else [],
        "notes": _checks.format_findings(findings, NOTE),
    }


def upgrade_steps(_input: Topology, hostvars: Variables) -> list[dict[str, Any]]:
    """Return the restarts of an upgrade in their order."""
    observations = _observation.get_for_cluster(_input, hostvars)
    plans = {name: _read_host_plan(hostvars[name]) for name in observations}
    restarting_workers = [name for name, plan in plans.items() if plan.node and name not in _input["masters"]]
    cluster = _rollout_plan.RolloutContext(
        masters=_input["masters"],
        leader=_observation.find_registered(hostvars, plans, "etcd_cluster", key="leader").get("leader"),
        leaders=_find_controller_leaders(hostvars, observations),
        down=_find_stopped_components(observations),
        batch=str(batch_size(restarting_workers, hostvars)),
    )
    entries: list[dict[str, Any]] = []
    for number, step in enumerate(_rollout_plan.plan_steps(plans, cluster), 1):
        stage = STAGES[step.stage]
        restarts = list(step.actions)
        # Controllers that lead and those that do not were one stage.
        batch = sum(entry["stage"] == stage for entry in entries) if stage == "controllers" else step.batch
        waits = _rollout_plan.CONDITIONS[step.stage]
        if step.drained:
            waits = _rollout_plan.DRAIN_CONDITION + waits
        text = f"{number}. {step.host}: restart {', '.join(restarts)}; {waits}"
        entries.append(
            {"stage": stage, "batch": batch, "host": step.host, "restarts": restarts, "waits": waits, "text": text}
        )
    return entries


def _find_controller_leaders(hostvars: Variables, observations: Mapping[str, Observation]) -> dict[str, str]:
    """Return the inventory name of the leader of each controller."""
    by_hostname = {observation["platform"]["hostname"]: name for name, observation in observations.items()}
    for variable in ("upgrade_cluster", "masters_cluster"):
        if result := _observation.find_registered(hostvars, observations, variable, key="leaders"):
            leaders = result.get("leaders") or {}
            return {name: by_hostname.get(host, host) for name, host in leaders.items()}
    return {}


def _find_stopped_components(observations: Mapping[str, Observation]) -> set[tuple[str, str]]:
    stopped = set()
    for host, observation in observations.items():
        for name, component in observation["components"].items():
            if component.get("unit", {}).get("active") != "active":
                stopped.add((host, name))
    return stopped


def _read_host_plan(variables: Variables) -> _rollout_plan.HostPlan:
    """Return the plan of a host, from the registered results of the module components."""

    def read_actions(role: str) -> dict[str, str]:
        result = variables.get(f"{role}_plan") or {}
        if result.get("step") != "change":
            return {}
        matches = [UNIT_STEP.match(line) for line in result.get("plan") or []]
        return {match["name"]: match["verb"] for match in matches if match}

    return _rollout_plan.HostPlan(
        etcd=_plan.choose_host_action(read_actions("etcd")),
        control_plane=read_actions("masters"),
        node=read_actions("workers"),
        drain=boolean(variables.get("upgrade_drain", True)),
    )
