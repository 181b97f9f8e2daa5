# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the order in which a run changes hosts of a running cluster. All playbooks that import the stage plan print and follow it."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cluster_state
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model as _pools_model

# Stages in their order. One step or play changes the hosts of each stage.
JOIN_ETCD = "join_etcd"
RESTART_ETCD = "restart_etcd"
JOIN_EVENTS = "join_events"
RESTART_EVENTS = "restart_events"
RESTART_API_SERVERS = "restart_api_servers"
RESTART_CONTROLLERS = "restart_controllers"
RESTART_LEADING_CONTROLLERS = "restart_leading_controllers"
RESTART_NODES = "restart_nodes"
REBOOT_HOSTS = "reboot_hosts"

JOIN = "join"
"""Action of an etcd host that is not a member yet."""

REMOVE = "remove"
"""Action of a host that runs the etcd for Events, which the cluster no longer has."""

API_SERVER = "kube-apiserver"
EVENTS = "etcd-events"
SERVING = ("etcd-load-balancer", API_SERVER)
"""The API of a master is down without either, so they change in one step."""

_JOINS = "before, all members are healthy; after, it has caught up and votes"
_RESTARTS = "before, the other members have a quorum and one of them leads; after, all members agree"

CONDITIONS: Mapping[str, str] = {
    JOIN_ETCD: _JOINS,
    RESTART_ETCD: _RESTARTS,
    JOIN_EVENTS: _JOINS,
    RESTART_EVENTS: _RESTARTS,
    RESTART_API_SERVERS: "before, all other API servers are ready; after, this one is",
    RESTART_CONTROLLERS: "after, each is healthy",
    RESTART_LEADING_CONTROLLERS: "after, each is healthy; leadership moves once, because the leaders come last",
    RESTART_NODES: "after, kubelet reports the wanted version and the node is ready",
    REBOOT_HOSTS: "etcd and the API have to work without it; after, all its components are ready",
}
DRAINED = "before, its pods have moved; "


@dataclasses.dataclass(frozen=True)
class RolloutStep:
    """The change of one host in one stage.

    Attributes:
        stage: name of the stage.
        batch: number of the batch. Hosts of the same stage and batch are changed at the same time.
        host: name of the host.
        actions: action for each component.
        reason: why the host reboots; empty for all other steps.
        drained: whether the node is drained before.
        replaces_runtime: whether another container runtime replaces that of the node, which ends all its pods.
        renumbers: why the pods of the node need new addresses, which ends them too; empty if they do not.
        outdated_pods: why the step replaces the pods of the node.
        rebuilds_runtime: whether the container runtime starts again without its data.
        ends_pods: whether all pods of the node are ended, for any of these reasons.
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


def text(step: RolloutStep) -> str:
    """Describe a step for people."""
    by_action: dict[str, list[str]] = {}
    for component, action in step.actions.items():
        by_action.setdefault(action, []).append(component)
    words = " and ".join(f"{action} {', '.join(components)}" for action, components in by_action.items())
    cause = step.renumbers or (f"pods still {' and '.join(step.outdated_pods)}" if step.outdated_pods else "")
    if step.rebuilds_runtime:
        cause = "its container runtime is rebuilt"
    why = f" ({step.reason})" if step.reason else f" ({cause}, so all its pods start again)" if cause else ""
    return f"{step.host}: {words}{why}; {DRAINED if step.drained else ''}{CONDITIONS[step.stage]}"


@dataclasses.dataclass(frozen=True)
class HostPlan:
    """Planned actions on a host.

    Attributes:
        etcd: C(bootstrap), C(join), or a result of C(_plan.host_action).
        control_plane: action for each component of the control plane.
        node: action for each component of the node.
        reboot: why the host has to reboot; empty if it does not have to.
        drain: whether its settings ask to drain the node before a restart or reboot.
        replaces_runtime: whether the node removes a container runtime that it no longer uses.
        renumbers: why the pods of the node need new addresses; empty if they do not.
        options: action for each optional component of a host that only runs etcd.
        snapshot_timer: whether the timer for snapshots of etcd changes.
        cordoned: whether a run has cordoned the node.
        boot: ID of the boot that a planned reboot ends.
        rebooted: whether the host has rebooted in a run that has not finished it.
        events: like C(etcd), for the etcd for Events; or C(remove).
        programs: whether it lacks programs.
        certificates: whether its certificates or CA bundles change.
        outdated_pods: why the run replaces the pods of the node.
        rebuilds_runtime: whether the container runtime starts again without its data.
    """

    etcd: str = _plan.UNCHANGED
    control_plane: Mapping[str, str] = dataclasses.field(default_factory=dict)
    node: Mapping[str, str] = dataclasses.field(default_factory=dict)
    reboot: str = ""
    drain: bool = False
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

    @property
    def needs_order(self) -> bool:
        return (
            bool({self.etcd, self.events} & {JOIN, _plan.RESTART})
            or self.interrupts_control_plane
            or self.interrupts_node
        )

    @property
    def interrupts_control_plane(self) -> bool:
        return bool(self.reboot) or _restarts(self.control_plane)

    @property
    def drained_for_restart(self) -> bool:
        """A new container runtime ends all pods, so the node is always drained before."""
        # No other node reaches pods with outdated addresses, so there is nothing to protect.
        # A damaged runtime cannot end evicted pods, so a drain would never finish.
        return (self.drain or self.replaces_runtime) and not self.renumbers and not self.rebuilds_runtime

    @property
    def ends_pods(self) -> bool:
        return bool(self.replaces_runtime or self.renumbers or self.outdated_pods or self.rebuilds_runtime)

    @property
    def interrupts_node(self) -> bool:
        return bool(self.reboot) or _restarts(self.node)


@dataclasses.dataclass(frozen=True)
class Cluster:
    """State of the cluster that determines the order of the steps.

    Attributes:
        masters: names of all masters.
        members: names of all hosts of etcd.
        returning: etcd hosts that already have data of this cluster, and only need to be started.
        leader: the etcd leader.
        leaders: for each controller, the host that holds its lease.
        down: host and name of each component that is down. These come first: no other may be stopped until they run again.
        batch: number or percentage of workers that are changed at the same time.
    """

    masters: Sequence[str]
    members: Sequence[str] = ()
    returning: Collection[str] = ()
    leader: Optional[str] = None
    leaders: Mapping[str, str] = dataclasses.field(default_factory=dict)
    down: Collection[tuple[str, str]] = ()
    batch: str = "1"


def steps(plans: Mapping[str, HostPlan], cluster: Cluster) -> list[RolloutStep]:
    """All steps that need a fixed order, because they may interrupt the cluster."""
    return [
        *_member_steps({host: plan.etcd for host, plan in plans.items()}, cluster, component="etcd"),
        *_member_steps({host: plan.events for host, plan in plans.items()}, _for_events(cluster), component=EVENTS),
        *_control_plane_steps(plans, cluster),
        *_node_steps(plans, cluster),
        *_reboot_steps(plans, cluster),
    ]


def _one_by_one(stage: str, hosts: Iterable[tuple[str, Mapping[str, str]]]) -> list[RolloutStep]:
    return [RolloutStep(stage, number, host, actions) for number, (host, actions) in enumerate(hosts)]


def _for_events(cluster: Cluster) -> Cluster:
    """The leader of the etcd for Events is not asked for. It transfers its leadership like any other."""
    return dataclasses.replace(cluster, leader=None, returning=[host for host, name in cluster.down if name == EVENTS])


def _member_steps(actions: Mapping[str, str], cluster: Cluster, *, component: str) -> list[RolloutStep]:
    join, restart = (JOIN_EVENTS, RESTART_EVENTS) if component == EVENTS else (JOIN_ETCD, RESTART_ETCD)
    hosts = {action: sorted(host for host in actions if actions[host] == action) for action in (JOIN, _plan.RESTART)}
    joining = sorted(hosts[JOIN], key=lambda host: host not in cluster.returning)
    restarted = sorted(
        hosts[_plan.RESTART], key=lambda host: ((host, component) not in cluster.down, host == cluster.leader)
    )
    return [
        *_one_by_one(join, ((host, {component: JOIN}) for host in joining)),
        *_one_by_one(restart, ((host, {component: _plan.RESTART}) for host in restarted)),
    ]


def _control_plane_steps(plans: Mapping[str, HostPlan], cluster: Cluster) -> list[RolloutStep]:
    changed = {host: plans[host].control_plane for host in sorted(plans) if _restarts(plans[host].control_plane)}
    servers = [
        (host, own)
        for host, actions in changed.items()
        if (own := {name: actions[name] for name in SERVING if name in actions})
    ]
    controllers: dict[bool, list[tuple[str, Mapping[str, str]]]] = {False: [], True: []}
    for leading, found in controllers.items():
        for host, actions in changed.items():
            chosen = {
                name: actions[name]
                for name in (*_cluster_state.CONTROLLERS, _pools_model.APPROVER)
                if name in actions and (cluster.leaders.get(name) == host) is leading
            }
            if chosen:
                found.append((host, chosen))
    return [
        *_one_by_one(
            RESTART_API_SERVERS,
            sorted(servers, key=lambda server: all((server[0], name) not in cluster.down for name in SERVING)),
        ),
        *_one_by_one(RESTART_CONTROLLERS, controllers[False]),
        *_one_by_one(RESTART_LEADING_CONTROLLERS, controllers[True]),
    ]


def _node_steps(plans: Mapping[str, HostPlan], cluster: Cluster) -> list[RolloutStep]:
    hosts = [host for host in sorted(plans) if _restarts(plans[host].node)]
    masters = [[host] for host in hosts if host in cluster.masters]
    workers = batches([host for host in hosts if host not in cluster.masters], cluster.batch)
    return [
        _node_step(number, host, plans[host]) for number, batch in enumerate([*masters, *workers]) for host in batch
    ]


def _node_step(number: int, host: str, plan: HostPlan) -> RolloutStep:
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
    )


def _reboot_steps(plans: Mapping[str, HostPlan], cluster: Cluster) -> list[RolloutStep]:
    """Masters and hosts of etcd reboot one at a time, before the workers."""
    hosts = [host for host in sorted(plans) if plans[host].reboot]
    alone = [host for host in hosts if host in cluster.masters or host in cluster.members]

    def order(host: str) -> tuple[bool, bool, bool]:
        is_down = any((host, name) in cluster.down for name in ("etcd", EVENTS, *SERVING))
        return not is_down, host == cluster.leader, host in cluster.leaders.values()

    workers = batches([host for host in hosts if host not in alone], cluster.batch)
    ordered = [*([host] for host in sorted(alone, key=order)), *workers]
    return [
        RolloutStep(REBOOT_HOSTS, number, host, {"host": "reboot"}, plans[host].reboot, drained=plans[host].drain)
        for number, batch in enumerate(ordered)
        for host in batch
    ]


def _restarts(actions: Mapping[str, str]) -> bool:
    return _plan.host_action(actions) == _plan.RESTART


def batch_sizes(found: Sequence[RolloutStep], stage: str) -> list[int]:
    """Number of hosts in each batch of a stage, in the form of C(serial) of a play."""
    batch_numbers = [step.batch for step in found if step.stage == stage]
    return [batch_numbers.count(number) for number in dict.fromkeys(batch_numbers)]


def batch_setting(variables: Sequence[Mapping[str, Any]]) -> str:
    """Number or percentage of workers per batch, from the variables of the workers. C(upgrade_batch) wins, then the first host that sets it."""
    values = (host_variables.get(name) for name in ("upgrade_batch", "workers_batch") for host_variables in variables)
    return str(next((value for value in values if value is not None), 1))


def batches(hosts: Sequence[str], size: str) -> list[list[str]]:
    """Split workers into batches: first a single one, then batches of `size`, which has the format of Ansible's C(serial)."""
    if not hosts:
        return []
    text = str(size).strip()
    # Ansible rounds a percentage of all hosts down, to at least one. Use its formula exactly: another order of operations rounds differently.
    batch = max(1, int((int(text[:-1]) / 100.0) * len(hosts)) if text.endswith("%") else int(text))
    rest = list(hosts[1:])
    return [[hosts[0]], *(rest[start : start + batch] for start in range(0, len(rest), batch))]
