# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the plan of each host from the results of the tasks that have compared it, and orders these plans."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import RESTART, START, UNCHANGED
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._node_plan import CORDONED_BY
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation, _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan

# The names under which the tasks register their results.
ETCD = "etcd_plan"
EVENTS = "etcd_events_plan"
OPTIONS = "etcd_options_plan"
CONTROL_PLANE = "masters_plan"
NODE = "workers_plan"
REBOOT = "reboot_plan"
PROGRAMS = "__artifacts_result"
COMPARISON = "__cluster_comparison"
CERTIFICATES = "__pki_installed"


def has_succeeded(found: Any) -> bool:
    """Whether a registered value is the result of a task that has run and has not failed."""
    return isinstance(found, Mapping) and not (found.get("skipped") or found.get("failed") or found.get("unreachable"))


def is_unchanged(variables: Mapping[str, Any], *, survey: int, phase: str) -> bool:
    """Whether the module compare_host has found no difference on a host, in this phase and since this survey."""
    found = variables.get(COMPARISON) or {}
    return has_succeeded(found) and (found.get("differs"), found.get("survey"), found.get("phase")) == ("", survey, phase)


def result(host: str, variables: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    """A result that a host must have. Raises L(Refused) without it, because a host that was not compared may need changes."""
    if not has_succeeded(variables.get(name)):
        raise _base.Refused(
            f"The run stops, because it cannot plan the changes of {host}: the task that registers {name} has failed or has not run there. "
            "Correct the errors above, and run the playbook from its beginning."
        )
    found: Mapping[str, Any] = variables[name]
    return found


def plan(results: Mapping[str, Mapping[str, Any]], observation: Observation, *, kinds: Collection[str]) -> HostPlan:
    """The plan of a host, from the results of the comparisons that apply to it."""
    etcd, node = results.get(ETCD, {}), results.get(NODE, {}).get("actions") or {}
    reasons = results.get(REBOOT, {}).get("reasons") or ()
    pods, reboot = observation.get("pod_network"), observation.get("reboot")
    renumbers = one_line(pods.get("stale", "")) if pods and NODE in results else ""
    events = results.get(EVENTS, {}).get("action", UNCHANGED)
    network = [] if _component_table.OWN_NETWORK in kinds else _component_table.of_pod_network()
    return HostPlan(
        programs=bool(results.get(PROGRAMS, {}).get("plan")),
        certificates=bool(results.get(CERTIFICATES, {}).get("plan")),
        etcd=etcd.get("action", UNCHANGED),
        events=events if events == UNCHANGED or "etcd_events" in kinds else _rollout_plan.REMOVE,
        snapshot_timer=bool(etcd.get("differing_files")),
        options=results.get(OPTIONS, {}).get("actions") or {},
        control_plane=results.get(CONTROL_PLANE, {}).get("actions") or {},
        # Also if both are stopped: only the play that restarts nodes ends pods.
        node={**node, **dict.fromkeys((*network, "kubelet"), RESTART)} if renumbers else node,
        renumbers=renumbers,
        replaces_runtime=bool(_component_table.former_runtime(kinds, node)),
        cordoned="node" in kinds and _is_cordoned(observation.get("node") or {}),
        reboot="; ".join(reasons),
        boot=boot(observation) if reasons else "",
        rebooted=bool(reboot and reboot.get("rebooted")),
    )


def boot(observation: Observation) -> str:
    reboot = observation.get("reboot")
    return str(reboot.get("boot", "")) if reboot else ""


def _is_cordoned(node: Mapping[str, Any]) -> bool:
    """Whether a run may have cordoned the node. The module node checks who cordoned it, before it uncordons it."""
    return bool(node and node["spec"].get("unschedulable") and CORDONED_BY in (node["metadata"].get("annotations") or {}))


def to_renew(hostvars: Mapping[str, Any], nodes: Mapping[str, Observation], *, drain: bool) -> list[str]:
    """The nodes with outdated pods that may be drained."""
    return [name for name, one in nodes.items() if one.get("outdated_pods") and is_drained(hostvars[name], drain=drain)]


def with_new_pods(one: HostPlan, observation: Observation) -> HostPlan:
    """The plan of a node that replaces its outdated pods. Not while kubelet or the container runtime are down, because evicted pods would not end."""
    needed = {"kubelet", *_component_table.of_role("container_runtime")}.intersection(observation["components"])
    if any(one.node.get(name) == START for name in needed):
        return one
    return dataclasses.replace(one, node={**one.node, "kubelet": RESTART}, outdated_pods=list(_outdated_pods.of(observation)))


def with_drains(topology: Topology, hostvars: Mapping[str, Any], plans: Mapping[str, HostPlan], *, drain: bool) -> dict[str, HostPlan]:
    """The plans, with the setting of each interrupted node that says whether it is drained."""
    nodes = set(topology["nodes"])
    return {
        name: dataclasses.replace(one, drain=is_drained(hostvars[name], drain=drain)) if name in nodes and one.interrupts_node else one
        for name, one in plans.items()
    }


def is_drained(variables: Mapping[str, Any], *, drain: bool) -> bool:
    """Whether the settings of a node ask to drain it before it is restarted.

    Args:
        variables: variables of its host.
        drain: whether the playbook drains nodes. C(upgrade_drain) of a host can turn that off.
    """
    return boolean(variables.get("upgrade_drain", True) if drain else variables.get("workers_drain", False))


def steps(
    topology: Topology, hostvars: Mapping[str, Any], plans: Mapping[str, HostPlan], *, returning: Collection[str]
) -> list[_rollout_plan.RolloutStep]:
    """The order of the plans. It depends on the leaders, if etcd and the API have named them."""
    names = [*plans, *topology["masters"], *topology["etcd"]]
    observations = {name: one for name, one in _observation.of_hosts(names, hostvars, run=topology["run"]).items() if one}
    by_hostname = {one["platform"]["hostname"]: name for name, one in observations.items() if name in topology["masters"]}
    workers = [name for name, one in sorted(plans.items()) if name not in topology["masters"] and one.interrupts_node]
    asked = _observation.registered(hostvars, observations, "upgrade_cluster", key="leaders")
    leaders = (asked or _observation.registered(hostvars, observations, "masters_cluster", key="leaders")).get("leaders") or {}
    cluster = _rollout_plan.Cluster(
        masters=topology["masters"],
        members=topology["etcd"],
        returning=frozenset(returning),
        leader=_observation.registered(hostvars, observations, "etcd_cluster", key="leader").get("leader"),
        leaders={name: by_hostname.get(host, host) for name, host in leaders.items()},
        down=_down(observations),
        batch=_rollout_plan.batch_setting([hostvars[name] for name in workers]),
    )
    return _rollout_plan.steps(plans, cluster)


def _down(observations: Mapping[str, Observation]) -> set[tuple[str, str]]:
    return {
        (host, name)
        for host, observation in observations.items()
        for name, component in observation["components"].items()
        if component.get("unit", {}).get("active") != "active"
    }
