# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds the plan of each host from the results of the tasks that compared it."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils import _component_table
from ....module_utils._components._plan import RESTART, START, UNCHANGED
from ....module_utils._host_observation import Observation
from ....module_utils._kubernetes import _node_plan, _wave_limits
from ....module_utils._kubernetes._node_plan import CORDONED_BY, is_canary
from ....module_utils._problem import to_one_line
from ..._action import _base
from ..._common._facts import _observation
from ..._common._facts._cluster_topology import Host, Topology
from ..._common._facts._node_object import build_node_object
from ..._observe import _outdated_pods
from ..._observe._preflight import _upgrade
from .._rollout import _drain_reasons, _rollout_plan, _waves
from .._rollout._rollout_plan import HostPlan
from ._model import Survey

# The names under which the tasks register their results.
ETCD = "etcd_plan"
EVENTS = "etcd_events_plan"
OPTIONS = "etcd_options_plan"
CONTROL_PLANE = "masters_plan"
NODE = "workers_plan"
REBOOT = "reboot_plan"
BINARIES = "__artifacts_result"
COMPARISON = "__cluster_comparison"
CERTIFICATES = "__pki_installed"


def has_succeeded(result: Any) -> bool:
    """Whether a registered value is the result of a task that has run and has not failed."""
    if not isinstance(result, Mapping):
        return False
    return not (result.get("skipped") or result.get("failed") or result.get("unreachable"))


def get_differing_parts(variables: Mapping[str, Any], *, survey: int, phase: str) -> list[str] | None:
    """Return what the step compare_host has found on a host. None unless it has run in this phase and survey."""
    result = variables.get(COMPARISON) or {}
    is_current = has_succeeded(result) and result.get("survey") == survey and result.get("phase") == phase
    return list(result["differing"]) if is_current else None


def require_result(host: str, variables: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    """Return a registered result.

    Raise L(Refused) without it, because a host that was not compared may need changes.
    """
    if not has_succeeded(variables.get(name)):
        raise _base.Refused(
            f"The run stops, because it cannot plan the changes of {host}: the task that registers {name} has failed "
            "or has not run there. Correct the errors above, and run the playbook from its beginning."
        )
    return variables[name]


def build_plan(
    results: Mapping[str, Mapping[str, Any]], observation: Observation, *, kinds: Collection[str]
) -> HostPlan:
    """Build the plan of a host from the results of the comparisons that apply to it."""
    etcd = results.get(ETCD, {})
    events_action = results.get(EVENTS, {}).get("action", UNCHANGED)
    if events_action != UNCHANGED and "etcd_events" not in kinds:
        events_action = _rollout_plan.REMOVE

    node_actions = results.get(NODE, {}).get("actions") or {}
    replaces_runtime = bool(_component_table.select_former_runtime(kinds, node_actions))
    pod_network = observation.get("pod_network")
    renumbers = to_one_line(pod_network.get("stale", "")) if pod_network and NODE in results else ""
    if renumbers:
        network_components = (
            [] if _component_table.OWN_NETWORK in kinds else _component_table.list_pod_network_components()
        )
        # They restart even if they are stopped, because only the play that restarts nodes ends pods.
        restarts = dict.fromkeys([*network_components, "kubelet"], RESTART)
        node_actions = {**node_actions, **restarts}

    reboot_reasons = results.get(REBOOT, {}).get("reasons") or ()
    reboot = observation.get("reboot")
    return HostPlan(
        programs=bool(results.get(BINARIES, {}).get("plan")),
        certificates=bool(results.get(CERTIFICATES, {}).get("plan")),
        etcd=etcd.get("action", UNCHANGED),
        events=events_action,
        snapshot_timer=bool(etcd.get("differing_files")),
        options=results.get(OPTIONS, {}).get("actions") or {},
        control_plane=results.get(CONTROL_PLANE, {}).get("actions") or {},
        node=node_actions,
        renumbers=renumbers,
        replaces_runtime=replaces_runtime,
        cordoned="node" in kinds and _is_cordoned(observation.get("node") or {}),
        reboot="; ".join(reboot_reasons),
        boot=get_boot_id(observation) if reboot_reasons else "",
        rebooted=bool(reboot and reboot.get("rebooted")),
    )


def respect_maintenance(plan: HostPlan, *, is_out: bool) -> HostPlan:
    """Keep a host that is out for maintenance cordoned. Only the last step of its return uncordons it."""
    return dataclasses.replace(plan, cordoned=False) if is_out else plan


def get_boot_id(observation: Observation) -> str:
    reboot = observation.get("reboot")
    return str(reboot.get("boot", "")) if reboot else ""


def _is_cordoned(node: Mapping[str, Any]) -> bool:
    """Whether a run may have left the node cordoned by accident. The module node checks who cordoned it."""
    if not node or not node["spec"].get("unschedulable") or is_canary(node):
        return False
    return CORDONED_BY in (node["metadata"].get("annotations") or {})


def select_nodes_to_renew(hostvars: Mapping[str, Any], nodes: Mapping[str, Observation], *, drain: bool) -> list[str]:
    """Return the nodes that have outdated pods and may be drained."""
    outdated = [name for name, observation in nodes.items() if observation.get("outdated_pods")]
    return [name for name in outdated if may_drain(hostvars[name], drain=drain)]


def with_new_pods(plan: HostPlan, observation: Observation) -> HostPlan:
    """Extend the plan of a node so that it replaces its outdated pods.

    The plan stays as it is while kubelet or the container runtime is down, because evicted pods would not end.
    """
    needed = {"kubelet", *_drain_reasons.RUNTIME_COMPONENTS}
    installed = needed.intersection(observation["components"])
    if any(plan.node.get(name) == START for name in installed):
        return plan
    node_actions = {**plan.node, "kubelet": RESTART}
    return dataclasses.replace(plan, node=node_actions, outdated_pods=list(_outdated_pods.read_reasons(observation)))


def with_drains(
    topology: Topology, hostvars: Mapping[str, Any], plans: Mapping[str, HostPlan], *, drain: bool
) -> dict[str, HostPlan]:
    """Add to the plan of each interrupted node whether it is drained. C(drain) says whether the playbook drains."""
    nodes = set(topology["nodes"])
    updated = dict(plans)
    for name, plan in plans.items():
        if name not in nodes or not plan.interrupts_node:
            continue
        variables = hostvars[name]
        if plan.reboot or _drain_reasons.read_setting(variables, playbook_drains=drain) is not None:
            updated[name] = dataclasses.replace(plan, drain=may_drain(variables, drain=drain))
        else:
            observation = _observation.get_for_host(variables, run=topology["run"])
            reason = _explain_drain(plan, observation, topology, upgrades=drain)
            updated[name] = dataclasses.replace(plan, drain=bool(reason), drain_reason=reason)
    return updated


def _explain_drain(plan: HostPlan, observation: Observation, topology: Topology, *, upgrades: bool) -> str:
    rejected_pods = observation.get("rejected_pods") if plan.node.get("kubelet") == RESTART else {}
    if not upgrades:
        return _drain_reasons.explain_restart(rejected_pods)
    restarts_runtime = any(plan.node.get(name) == RESTART for name in _drain_reasons.RUNTIME_COMPONENTS)
    return _drain_reasons.explain_upgrade(
        kubelet=_upgrade.read_running_versions(observation).get("kubelet", ""),
        wanted=topology["versions"]["kubernetes"],
        changes_runtime=restarts_runtime or plan.replaces_runtime,
        has_outdated_pods=bool(plan.outdated_pods),
        rejected_pods=rejected_pods,
    )


def add_canaries(
    survey: Survey, topology: Topology, observations: Mapping[str, Observation], *, limit: Collection[str]
) -> Survey:
    """Add the canaries that an earlier run has left, and the workers of which only the API can tell that.

    The plan relies on the hosts alone, because the run may have to repair the API first.
    """
    empty_hosts = {name for name, observation in observations.items() if not observation["components"]}
    if empty_hosts.issuperset(topology["in_use"]):
        # A new cluster has no Nodes. An empty worker of a running cluster can be a canary that was reinstalled.
        return survey
    workers = sorted(set(topology["nodes"]).difference(topology["masters"]).intersection(limit))
    nodes = {name: observation.get("node") for name, observation in observations.items()}
    canaries = [name for name in workers if is_canary(nodes.get(name) or {})]
    unknown = [name for name in workers if not nodes.get(name)]
    answered = [name for name in unknown if name in observations]
    return dataclasses.replace(
        survey, canaries=canaries, maybe_canaries=canaries + unknown, workers_without_node=answered
    )


def choose_canary(topology: Topology, hostvars: Mapping[str, Any], plans: Mapping[str, HostPlan]) -> list[str]:
    """Return the first worker that restarts and has C(upgrade_canary), if there is one. A cordoned one has no pods."""
    for name in sorted(plans, key=lambda name: (not plans[name].cordoned, name)):
        is_candidate = name not in topology["masters"] and plans[name].interrupts_node
        if is_candidate and boolean(hostvars[name].get("upgrade_canary", False)):
            return [name]
    return []


def may_drain(variables: Mapping[str, Any], *, drain: bool) -> bool:
    """Whether the settings of a node let a run drain it, to reboot it or to replace its pods.

    Args:
        variables: variables of its host.
        drain: whether the playbook drains nodes. C(upgrade_drain) of a host can turn that off.
    """
    setting = _drain_reasons.read_setting(variables, playbook_drains=drain)
    return drain if setting is None else setting


def _list_interrupted_workers(topology: Topology, plans: Mapping[str, HostPlan]) -> list[str]:
    return [name for name in sorted(plans) if name not in topology["masters"] and plans[name].interrupts_node]


def _compute_wave_size(topology: Topology) -> int:
    """All workers count, so that a limit or the rest of a window does not make the waves smaller."""
    return _wave_limits.compute_share(len(set(topology["nodes"]).difference(topology["masters"])))


def select_drained_in_waves(
    topology: Topology, hostvars: Mapping[str, Any], plans: Mapping[str, HostPlan]
) -> list[str]:
    """Return the drained workers, if the run itself may put several workers into a batch."""
    workers = _list_interrupted_workers(topology, plans)
    # The first one goes alone.
    if min(len(workers) - 1, _compute_wave_size(topology)) < 2:
        return []
    if _rollout_plan.read_batch_size([hostvars[name] for name in workers]) != _waves.AUTO:
        return []
    return [name for name in workers if plans[name].drained_for_restart]


def build_wave_rules(
    topology: Topology, plans: Mapping[str, HostPlan], *, limits: Sequence[_wave_limits.Limit] | None
) -> _waves.Rules:
    """Return what the waves of workers keep to. C(limits) is None if the API has not told them."""
    stopping = {name: plan for name, plan in plans.items() if plan.stops_pods}
    drained = {name: topology["hosts"][name]["name"] for name, plan in stopping.items() if plan.drained_for_restart}
    unguarded = stopping.keys() - drained.keys()
    return _waves.build_rules(_compute_wave_size(topology), limits=limits, drained=drained, unguarded=unguarded)


def order_steps(
    topology: Topology,
    hostvars: Mapping[str, Any],
    plans: Mapping[str, HostPlan],
    *,
    returning: Collection[str],
    labeled: Sequence[str] = (),
    waves: _waves.Rules = _waves.ONE_AT_A_TIME,
) -> list[_rollout_plan.RolloutStep]:
    """Put the plans into the order of a rollout. It depends on the leaders, if etcd and the API have named them.

    C(labeled) are the hosts that get the labels and taints of the inventory.
    """
    masters = topology["masters"]
    observations = collect_observations([*plans, *masters, *topology["etcd"]], hostvars, run=topology["run"])
    workers = _list_interrupted_workers(topology, plans)
    etcd_info = _observation.find_registered(hostvars, observations, "etcd_cluster", key="leader")
    drains = any(plan.drained_for_restart for plan in plans.values())
    nodes = collect_observations(labeled if drains else (), hostvars, run=topology["run"])
    cluster = _rollout_plan.RolloutContext(
        masters=masters,
        members=topology["etcd"],
        returning=frozenset(returning),
        leader=etcd_info.get("leader"),
        leaders=_find_controller_leaders(masters, hostvars, observations),
        down={*_find_inactive_components(observations), *_find_unready_api_servers(hostvars, observations)},
        batch=_rollout_plan.read_batch_size([hostvars[name] for name in workers]),
        waves=waves,
        node_changes={name: _describe_room(topology["hosts"][name], nodes[name]) for name in nodes},
    )
    return _rollout_plan.plan_steps(plans, cluster)


def _describe_room(host: Host, observation: Observation) -> list[str]:
    """Describe the changes of a Node that let more pods onto it."""
    node = observation.get("node")
    if not node:
        return []
    wanted = _node_plan.parse_node(build_node_object(host))
    labels = [f"add the label {key}" for key in _node_plan.find_new_labels(node, wanted)]
    taints = [f"remove the taint {key}:{effect}" for key, effect in _node_plan.find_going_taints(node, wanted)]
    return [to_one_line(change) for change in (*labels, *taints)]


def collect_observations(hosts: Sequence[str], hostvars: Mapping[str, Any], *, run: str) -> dict[str, Observation]:
    """Return the observations of those of the hosts that this run has observed."""
    observations = _observation.get_for_hosts(hosts, hostvars, run=run)
    return {name: observation for name, observation in observations.items() if observation}


def _find_controller_leaders(
    masters: Collection[str], hostvars: Mapping[str, Any], observations: Mapping[str, Observation]
) -> dict[str, str]:
    """Return the master that leads each controller. The API knows it by its hostname, and not by its inventory name."""
    by_hostname = {observations[name]["platform"]["hostname"]: name for name in observations if name in masters}
    cluster_info = _observation.find_registered(hostvars, observations, "upgrade_cluster", key="leaders")
    if not cluster_info:
        cluster_info = _observation.find_registered(hostvars, observations, "masters_cluster", key="leaders")
    leaders = cluster_info.get("leaders") or {}
    return {controller: by_hostname.get(hostname, hostname) for controller, hostname in leaders.items()}


def _find_unready_api_servers(hostvars: Mapping[str, Any], hosts: Collection[str]) -> list[tuple[str, str]]:
    """The run has asked them only if versions change, such as in the rollback of a trial."""
    servers = _observation.find_registered(hostvars, hosts, "upgrade_cluster", key="servers").get("servers", {})
    return [(name, _rollout_plan.API_SERVER) for name, server in servers.items() if server["cause"]]


def _find_inactive_components(observations: Mapping[str, Observation]) -> set[tuple[str, str]]:
    inactive = set()
    for host, observation in observations.items():
        for name, component in observation["components"].items():
            if component.get("unit", {}).get("active") != "active":
                inactive.add((host, name))
    return inactive
