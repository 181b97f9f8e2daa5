# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides the order in which a run changes the hosts of a running cluster.

All playbooks that import the stage plan print this order and follow it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Optional

from ....module_utils._components import _plan
from ....module_utils._kubernetes import _cluster_state
from ....module_utils._pools import _model as _pools_model
from ..._common._facts._cluster_topology import API_COMPONENTS
from . import _waves

# Stages in their order. One step or play changes the hosts of each stage.
JOIN_ETCD = "join_etcd"
RESTART_ETCD = "restart_etcd"
JOIN_EVENTS = "join_events"
RESTART_EVENTS = "restart_events"
RESTART_API_SERVERS = "restart_api_servers"
RESTART_CONTROLLERS = "restart_controllers"
RESTART_LEADING_CONTROLLERS = "restart_leading_controllers"
MAKE_ROOM = "make_room"
RESTART_NODES = "restart_nodes"
REBOOT_HOSTS = "reboot_hosts"

BATCHED_STAGES = (RESTART_NODES, REBOOT_HOSTS)

JOIN = "join"
"""Action of an etcd host that is not a member yet."""

REMOVE = "remove"
"""Action of a host that runs the etcd for Events, which the cluster no longer has."""

API_SERVER = "kube-apiserver"
EVENTS = "etcd-events"

_JOIN_CONDITION = (
    "before, all other members are healthy, and any former member of this host is removed; "
    "after, it has caught up and votes"
)
_RESTART_CONDITION = "before, the other members have a quorum and one of them leads; after, all members agree"

CONDITIONS: Mapping[str, str] = {
    JOIN_ETCD: _JOIN_CONDITION,
    RESTART_ETCD: _RESTART_CONDITION,
    JOIN_EVENTS: _JOIN_CONDITION,
    RESTART_EVENTS: _RESTART_CONDITION,
    RESTART_API_SERVERS: "before, all other API servers are ready; after, this one is",
    RESTART_CONTROLLERS: "after, each is healthy",
    RESTART_LEADING_CONTROLLERS: "after, each is healthy; leadership moves once, because the leaders come last",
    MAKE_ROOM: "before the first drain",
    RESTART_NODES: "after, kubelet reports the wanted version and the node is ready",
    REBOOT_HOSTS: "etcd and the API have to work without it; after, all its components are ready",
}
"""What the run waits for around a step of each stage, in words for the printed plan."""
DRAIN_CONDITION = "before, its pods have moved; "
CANARY_CONDITION = "it is the canary, and has to pass the smoke test"


@dataclasses.dataclass(frozen=True)
class RolloutStep:
    """The change of one host in one stage.

    Attributes:
        stage: name of the stage.
        batch: number of the batch. Hosts of the same stage and batch are changed at the same time.
        host: name of the host.
        actions: action for each component.
        reason: why the host reboots, or how it makes room for pods; empty for all other steps.
        drained: whether the node is drained before.
        replaces_runtime: whether another container runtime replaces that of the node, which ends all its pods.
        renumbers: why the pods of the node need new addresses, which ends them too; empty if they do not.
        outdated_pods: why the step replaces the pods of the node.
        rebuilds_runtime: whether the container runtime starts again without its data.
        ends_pods: whether all pods of the node are ended, for any of these reasons.
        canary: whether the node has to pass the smoke test afterwards.
    """

    stage: str
    batch: int
    host: str
    actions: Mapping[str, str]
    reason: str = ""
    drained: bool = False
    replaces_runtime: bool = False
    renumbers: str = ""
    outdated_pods: Sequence[str] = dataclasses.field(default_factory=list)
    rebuilds_runtime: bool = False
    ends_pods: bool = False
    canary: bool = False


def describe_step(step: RolloutStep) -> str:
    """Describe a step for the printed plan."""
    if step.canary and not step.actions:
        return f"{step.host}: {CANARY_CONDITION}"
    if step.stage == MAKE_ROOM:
        return f"{step.host}: {step.reason}; {CONDITIONS[MAKE_ROOM]}"
    by_action: dict[str, list[str]] = {}
    for component, action in step.actions.items():
        by_action.setdefault(action, []).append(component)
    change = " and ".join(f"{action} {', '.join(components)}" for action, components in by_action.items())
    reason = _explain_step(step)
    if reason:
        change += f" ({reason})"
    conditions = CONDITIONS[step.stage]
    if step.drained:
        conditions = DRAIN_CONDITION + conditions
    if step.canary:
        conditions += f"; {CANARY_CONDITION}"
    return f"{step.host}: {change}; {conditions}"


def _explain_step(step: RolloutStep) -> str:
    if step.reason:
        return step.reason
    if step.rebuilds_runtime:
        cause = "its container runtime is rebuilt"
    elif step.renumbers:
        cause = step.renumbers
    elif step.outdated_pods:
        cause = f"pods still {' and '.join(step.outdated_pods)}"
    else:
        return ""
    return f"{cause}, so all its pods start again"


@dataclasses.dataclass(frozen=True)
class HostPlan:
    """Planned actions on a host.

    Attributes:
        etcd: C(bootstrap), C(join), or a result of C(_plan.choose_host_action).
        control_plane: action for each component of the control plane.
        node: action for each component of the node.
        reboot: why the host has to reboot; empty if it does not have to.
        drain: whether the node is drained before a restart or reboot.
        drain_reason: why, unless its settings or a reboot ask for it.
        replaces_runtime: whether the node removes a container runtime that it no longer uses.
        renumbers: why the pods of the node need new addresses; empty if they do not.
        options: action for each optional component of a host that only runs etcd.
        snapshot_timer: whether the timer for snapshots of etcd changes.
        cordoned: whether a run has cordoned the node.
        boot: ID of the boot that a planned reboot ends.
        rebooted: whether the host has rebooted in a run that has not finished it.
        events: like C(etcd), for the etcd for Events; or C(remove).
        programs: whether it lacks binaries.
        certificates: whether its certificates or CA bundles change.
        outdated_pods: why the run replaces the pods of the node.
        rebuilds_runtime: whether the container runtime starts again without its data.
        canary: whether the worker has to pass the smoke test before others change.
    """

    etcd: str = _plan.UNCHANGED
    control_plane: Mapping[str, str] = dataclasses.field(default_factory=dict)
    node: Mapping[str, str] = dataclasses.field(default_factory=dict)
    reboot: str = ""
    drain: bool = False
    drain_reason: str = ""
    replaces_runtime: bool = False
    options: Mapping[str, str] = dataclasses.field(default_factory=dict)
    snapshot_timer: bool = False
    cordoned: bool = False
    boot: str = ""
    rebooted: bool = False
    renumbers: str = ""
    events: str = _plan.UNCHANGED
    programs: bool = False
    certificates: bool = False
    outdated_pods: Sequence[str] = dataclasses.field(default_factory=list)
    rebuilds_runtime: bool = False
    canary: bool = False

    @property
    def needs_order(self) -> bool:
        """Whether the plan may interrupt the cluster, so that the host has to wait for its turn."""
        changes_member = any(action in (JOIN, _plan.RESTART) for action in (self.etcd, self.events))
        return changes_member or self.interrupts_control_plane or self.interrupts_node or self.canary

    @property
    def interrupts_control_plane(self) -> bool:
        return bool(self.reboot) or _has_restart(self.control_plane)

    @property
    def interrupts_controllers(self) -> bool:
        controllers = {name: action for name, action in self.control_plane.items() if name not in API_COMPONENTS}
        return bool(self.reboot) or _has_restart(controllers)

    @property
    def drained_for_restart(self) -> bool:
        """A new container runtime ends all pods, so the node is always drained before."""
        # No other node reaches pods with outdated addresses, so there is nothing to protect.
        # A damaged runtime cannot end evicted pods, so a drain would never finish.
        return (self.drain or self.replaces_runtime) and not self.renumbers and not self.rebuilds_runtime

    @property
    def starts_kubelet(self) -> bool:
        """Whether the node starts together with others, and takes pods only then."""
        return self.node.get("kubelet") == _plan.START and not self.interrupts_node

    @property
    def ends_pods(self) -> bool:
        return bool(self.replaces_runtime or self.renumbers or self.outdated_pods or self.rebuilds_runtime)

    @property
    def stops_pods(self) -> bool:
        return bool(self.reboot) or (self.interrupts_node and (self.drained_for_restart or self.ends_pods))

    @property
    def interrupts_node(self) -> bool:
        return bool(self.reboot) or _has_restart(self.node)


@dataclasses.dataclass(frozen=True)
class RolloutContext:
    """State of the cluster that determines the order of the steps.

    Attributes:
        masters: names of all masters.
        members: names of all hosts of etcd.
        returning: etcd hosts that already have data of this cluster, and only need to be started.
        leader: the etcd leader.
        leaders: for each controller, the host that holds its lease.
        down: host and name of each component that is down. These come first: no other may be stopped until they run again.
        batch: number or percentage of workers that are changed at the same time, or C(auto).
        waves: what the batches of workers keep to with C(auto).
        node_changes: for each host, the changes of its Node that let more pods onto it, in words.
    """

    masters: Sequence[str]
    members: Sequence[str] = ()
    returning: Collection[str] = ()
    leader: Optional[str] = None
    leaders: Mapping[str, str] = dataclasses.field(default_factory=dict)
    down: Collection[tuple[str, str]] = ()
    batch: str = _waves.AUTO
    waves: _waves.Rules = _waves.ONE_AT_A_TIME
    node_changes: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)


def plan_steps(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    """Return all steps that need a fixed order, because they may interrupt the cluster or make room for a drain."""
    masters = {host: plans[host].control_plane for host in sorted(plans) if _has_restart(plans[host].control_plane)}
    node_steps = [*_plan_nodes(plans, cluster), *_plan_reboots(plans, cluster)]
    drains = any(step.drained for step in node_steps)
    return [
        *_plan_etcd(plans, cluster),
        *_plan_events_etcd(plans, cluster),
        *_plan_api_servers(masters, cluster),
        *_plan_controllers(masters, cluster),
        *(_plan_room(plans, cluster) if drains else ()),
        *node_steps,
    ]


def _plan_serially(stage: str, actions: Mapping[str, Mapping[str, str]]) -> list[RolloutStep]:
    """Return a step in a batch of its own for each host in C(actions), in their order."""
    return [RolloutStep(stage, number, host, actions[host]) for number, host in enumerate(actions)]


def _plan_etcd(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    actions = {host: plan.etcd for host, plan in plans.items()}
    return _plan_members(actions, cluster, component="etcd", join_stage=JOIN_ETCD, restart_stage=RESTART_ETCD)


def _plan_events_etcd(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    actions = {host: plan.events for host, plan in plans.items()}
    returning = [host for host, component in cluster.down if component == EVENTS]
    # The run does not ask for the leader of this etcd. It transfers its leadership like any other.
    cluster = dataclasses.replace(cluster, leader=None, returning=returning)
    return _plan_members(actions, cluster, component=EVENTS, join_stage=JOIN_EVENTS, restart_stage=RESTART_EVENTS)


def _plan_members(
    actions: Mapping[str, str], cluster: RolloutContext, *, component: str, join_stage: str, restart_stage: str
) -> list[RolloutStep]:
    """Join returning members before new ones. Then restart: members that are down first, and the leader last."""
    joining = [host for host, action in actions.items() if action == JOIN]
    joining.sort(key=lambda host: (host not in cluster.returning, host))
    restarting = [host for host, action in actions.items() if action == _plan.RESTART]
    restarting.sort(key=lambda host: (not _is_down(cluster, host, [component]), host == cluster.leader, host))
    joins = _plan_serially(join_stage, {host: {component: JOIN} for host in joining})
    restarts = _plan_serially(restart_stage, {host: {component: _plan.RESTART} for host in restarting})
    return joins + restarts


def _plan_api_servers(masters: Mapping[str, Mapping[str, str]], cluster: RolloutContext) -> list[RolloutStep]:
    """Restart the API servers that are down first. C(masters) has the actions on the control plane of each master."""
    servers = {}
    for host in sorted(masters, key=lambda host: not _is_down(cluster, host, API_COMPONENTS)):
        actions = {name: masters[host][name] for name in API_COMPONENTS if name in masters[host]}
        if actions:
            servers[host] = actions
    return _plan_serially(RESTART_API_SERVERS, servers)


def _plan_controllers(masters: Mapping[str, Mapping[str, str]], cluster: RolloutContext) -> list[RolloutStep]:
    """Restart the leaders last, so that the leadership moves only once."""
    followers: dict[str, dict[str, str]] = {}
    leaders: dict[str, dict[str, str]] = {}
    for host, actions in masters.items():
        for name in (*_cluster_state.CONTROLLERS, _pools_model.APPROVER):
            if name in actions:
                group = leaders if cluster.leaders.get(name) == host else followers
                group.setdefault(host, {})[name] = actions[name]
    return _plan_serially(RESTART_CONTROLLERS, followers) + _plan_serially(RESTART_LEADING_CONTROLLERS, leaders)


def _plan_room(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    """List what the hosts give before the first drain. They do it together."""
    steps = []
    for host in sorted({*plans, *cluster.node_changes}):
        plan = plans.get(host, HostPlan())
        changes = []
        if plan.starts_kubelet:
            changes.append("start the node")
        if plan.cordoned and not plan.interrupts_node:
            changes.append("uncordon the node")
        changes.extend(cluster.node_changes.get(host, ()))
        if changes:
            steps.append(RolloutStep(MAKE_ROOM, 0, host, {}, reason=", ".join(changes)))
    return steps


def _plan_nodes(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    """Restart the nodes of the masters and the canaries one at a time, and then the other workers in batches."""
    hosts = [host for host in sorted(plans) if _has_restart(plans[host].node) or plans[host].canary]
    unused = _select_unused(plans, cluster)
    masters = sorted((host for host in hosts if host in cluster.masters), key=lambda host: host not in unused)
    workers = [host for host in hosts if host not in cluster.masters]
    canaries = [host for host in workers if plans[host].canary]
    batch_numbers = _assign_batches(masters, workers, cluster, canaries=canaries, unused=unused)
    return [_build_node_step(number, host, plans[host]) for host, number in batch_numbers.items()]


def _plan_reboots(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> list[RolloutStep]:
    """Reboot masters and etcd hosts one at a time, and then the workers in batches."""
    unused = _select_unused(plans, cluster)

    def rank(host: str) -> tuple[bool, bool, bool, bool]:
        is_down = _is_down(cluster, host, ("etcd", EVENTS, *API_COMPONENTS))
        return not is_down, host not in unused, host == cluster.leader, host in cluster.leaders.values()

    hosts = [host for host in sorted(plans) if plans[host].reboot]
    control_plane = [host for host in hosts if host in cluster.masters or host in cluster.members]
    workers = [host for host in hosts if host not in control_plane]
    batch_numbers = _assign_batches(sorted(control_plane, key=rank), workers, cluster, unused=unused)
    return [
        RolloutStep(REBOOT_HOSTS, number, host, {"host": "reboot"}, plans[host].reboot, drained=plans[host].drain)
        for host, number in batch_numbers.items()
    ]


def _select_unused(plans: Mapping[str, HostPlan], cluster: RolloutContext) -> set[str]:
    """Return the nodes that take no pods until their turn is over, so that it makes room for later drains."""
    return {host for host, plan in plans.items() if plan.cordoned or _is_down(cluster, host, ["kubelet"])}


def _assign_batches(
    serial_hosts: Sequence[str],
    workers: Sequence[str],
    cluster: RolloutContext,
    *,
    unused: Collection[str],
    canaries: Sequence[str] = (),
) -> dict[str, int]:
    """Return the batch number of each host. Each serial host has a batch of its own, before the workers.

    Unused workers come first of all, but not before a canary.
    """
    first = [] if canaries else [host for host in workers if host in unused]
    others = sorted((host for host in workers if host not in first), key=lambda host: host not in unused)
    batches = [
        *split_into_batches(first, cluster.batch, waves=cluster.waves),
        *([host] for host in serial_hosts),
        *split_into_batches(others, cluster.batch, waves=cluster.waves, canaries=canaries),
    ]
    return {host: number for number, batch in enumerate(batches) for host in batch}


def _is_down(cluster: RolloutContext, host: str, components: Iterable[str]) -> bool:
    return any((host, component) in cluster.down for component in components)


def _build_node_step(number: int, host: str, plan: HostPlan) -> RolloutStep:
    return RolloutStep(
        RESTART_NODES,
        number,
        host,
        plan.node,
        drained=plan.drained_for_restart,
        replaces_runtime=plan.replaces_runtime,
        renumbers=plan.renumbers,
        outdated_pods=plan.outdated_pods,
        rebuilds_runtime=plan.rebuilds_runtime,
        ends_pods=plan.ends_pods,
        canary=plan.canary,
    )


def _has_restart(actions: Mapping[str, str]) -> bool:
    return _plan.choose_host_action(actions) == _plan.RESTART


def count_batch_sizes(rollout: Sequence[RolloutStep], stage: str) -> list[int]:
    """Return the number of hosts in each batch of a stage, for C(serial) of a play."""
    batch_numbers = [step.batch for step in rollout if step.stage == stage]
    return [batch_numbers.count(number) for number in dict.fromkeys(batch_numbers)]


def read_batch_size(variables: Sequence[Mapping[str, Any]]) -> str:
    """Return the size of the batches of workers, from the variables of the first worker that sets it."""
    for name in ("upgrade_batch", "workers_batch"):
        for host_variables in variables:
            value = host_variables.get(name)
            if value is not None:
                return str(value).strip()
    return _waves.AUTO


def split_into_batches(
    hosts: Sequence[str], size: str, *, waves: _waves.Rules = _waves.ONE_AT_A_TIME, canaries: Sequence[str] = ()
) -> list[list[str]]:
    """Split workers into a first batch of one, and batches of C(size).

    This has the format of Ansible's C(serial), or is C(auto) for batches that keep to C(waves).
    If some of the workers are canaries, these come first, each in a batch of its own.
    """
    setting = str(size).strip()
    rules = waves if setting == _waves.AUTO else _waves.Rules(_count_hosts(setting, total=len(hosts)))
    first = canaries or hosts[:1]
    later_batches, _limits = _waves.split([host for host in hosts if host not in first], rules)
    return [[host] for host in first] + later_batches


def _count_hosts(size: str, *, total: int) -> int:
    if not size.endswith("%"):
        return int(size)
    # Use the formula of Ansible exactly: another order of operations rounds differently.
    fraction = int(size[:-1]) / 100.0
    return max(1, int(fraction * total))


def add_runtime_rebuild(plan: HostPlan) -> HostPlan:
    """Return the plan of a host with a rebuild of its container runtime added.

    kubelet is marked for a restart even if it is down, because only the play that restarts nodes terminates pods.
    """
    return dataclasses.replace(plan, node={**plan.node, "kubelet": _plan.RESTART}, rebuilds_runtime=True)
