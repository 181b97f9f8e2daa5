# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides the parts of the plan of a run."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _firewall
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import RESTART, START, UNCHANGED, host_action
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd._bootstrap_plan import BOOTSTRAP
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import GROUPS, LEAVING, LEAVING_ETCD
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _pool_secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness, _network_findings, _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan, RolloutStep
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _model, _steps

SHOWN_STEPS = 50
ASKED_WORKERS = 3
LEFT_OUT_SHARE = 10
"""A run goes on without one in so many workers. If more fail, the cause is likely one that all have."""


def begin(topology: Topology, groups: Mapping[str, Sequence[str]], playbook: _model.Playbook) -> _model.Plan:
    """A new plan. What was decided for an earlier topology does not count any more."""
    found, pipeline = cluster(topology, groups, playbook), topology["pipeline"]
    has_plan_files = playbook.name and any(pipeline.values())
    preview = _model.Preview(found, is_approved=bool(pipeline["approved"])) if has_plan_files else _model.Preview()
    return _model.Plan(cluster=found, preview=preview, decided=["cluster"])


def cluster(topology: Topology, groups: Mapping[str, Sequence[str]], playbook: _model.Playbook) -> _model.Cluster:
    needed = {*topology["masters"], *topology["etcd"], *topology["etcd_spares"]}
    only_workers = [name for name in topology["nodes"] if name not in needed]
    lock = list(dict.fromkeys([*topology["masters"], *topology["etcd"]]))
    return _model.Cluster(
        playbook=playbook,
        only_workers=only_workers,
        lock=lock,
        witnesses=[*lock, *only_workers[:ASKED_WORKERS]],
        may_leave_out=len(only_workers) // LEFT_OUT_SHARE if playbook.leaves_out else 0,
        hosts=list(topology["in_use"]),
        with_remote=list(topology["in_use"]) if topology.get("remote") else [],
        etcd=list(topology["etcd"]),
        masters=list(topology["masters"]),
        nodes=list(topology["nodes"]),
        inventory=list(dict.fromkeys(host for name in GROUPS for host in groups.get(name, ()))),
        leaving=list(groups.get(LEAVING, ())),
        leaving_etcd=list(groups.get(LEAVING_ETCD, ())),
        hooks=list(topology["hooks"]),
        cloud_masters=list(topology["masters"]) if topology["has_cloud_provider"] else [],
        cloud_nodes=list(topology["nodes"]) if topology["has_cloud_provider"] else [],
        own_network_masters=list(topology["masters"]) if topology["network"]["is_own"] else [],
        own_network_nodes=list(topology["nodes"]) if topology["network"]["is_own"] else [],
        has_network_in_etcd=topology["network"]["store"] == "etcd",
    )


def left_out(failed: Sequence[str], *, only_workers: Collection[str], most: int) -> list[str]:
    """The failed hosts that a run goes on without. None if there are too many."""
    return [name for name in failed if name in only_workers] if len(failed) <= most else []


def lacks_command(observation: Observation) -> bool:
    return any(path is None for path in (observation.get("commands") or {}).values())


def runs_firewalld(observation: Observation) -> bool:
    return _firewall.FIREWALLD in (observation.get("unmanaged_services") or ())


def runs_other_version(observation: Observation, versions: Mapping[str, str]) -> bool:
    return _upgrade.differs(_upgrade.running_versions(observation), versions)


def has_quorum(observation: Observation) -> bool:
    etcd = observation.get("etcd")
    return bool(etcd and etcd.get("quorum"))


def has_events_quorum(observation: Observation) -> bool:
    return bool(observation.get("etcd_events", {}).get("quorum"))


def has_reboot_record(observation: Observation) -> bool:
    reboot = observation.get("reboot")
    return bool(reboot and (reboot.get("planned") or reboot.get("rebooted")))


def survey(topology: Topology, observations: Mapping[str, Observation], *, connected: Collection[str] = ()) -> _model.Survey:
    """What follows from the observations. C(connected) are masters outside of the limit that have answered.

    The kind of a host comes from the topology, because a compromised worker could claim to be a member of etcd.
    """
    with_quorum = [name for name in topology["etcd"] if has_quorum(observations.get(name, {}))]
    masters = [name for name in topology["masters"] if name in observations]
    recorded = {pool for name in masters for pool in _pool_secrets.recorded(observations[name]).get("token_versions", ())}
    former_pools = sorted(recorded.difference(topology["pools"]))
    members = [name for name in topology["etcd"] if name in observations]
    events = [name for name in members if "etcd_events" in topology["hosts"][name]["kinds"]]
    former_events = [] if events else [name for name in members if _rollout_plan.EVENTS in observations[name]["components"]]
    is_own = topology["network"]["is_own"]
    ready = {name: _readiness.condition(one.get("node") or {}, "Ready") for name, one in observations.items()} if is_own else {}
    nodes = [name for name in topology["nodes"] if name in observations]
    other_version = [name for name, one in observations.items() if runs_other_version(one, topology["versions"])]
    prepare_system = [name for name, one in observations.items() if _needs_preparation(topology["hosts"][name], one)]
    differing = {*other_version, *(name for name, one in observations.items() if not one["components"] or lacks_command(one))}
    return _model.Survey(
        abilities=_network_findings.common_abilities(topology, observations) if topology.get("is_new") else [],
        without_network=[name for name, one in ready.items() if _readiness.NO_NETWORK in (one.get("message") or "")],
        # A run without masters adds workers to a cluster that works.
        has_network=not is_own or not masters or any(one.get("status") == "True" for one in ready.values()),
        has_addons=bool(topology.get("addons"))
        or any("addons" in observations[name] and observations[name]["addons"]["records"] for name in masters),
        hosts=list(observations),
        to_compare=list(observations),
        nodes=list(dict.fromkeys([*masters, *nodes])),
        members_to_compare=members,
        masters_to_compare=masters,
        nodes_to_compare=nodes,
        maybe_unchanged=[name for name in observations if name not in differing],
        absent_masters=[name for name in topology["masters"] if name not in observations],
        masters=[name for name in topology["masters"] if name in observations or name in connected],
        etcd=list(dict.fromkeys([*with_quorum, *topology["etcd"]])),
        with_quorum=with_quorum,
        other_version=other_version,
        prepare_system=prepare_system,
        with_options=[name for name in members if _has_options(topology, name, observations[name])],
        # An API server that the run does not restart would still need it.
        with_events=events or (former_events if masters == list(topology["masters"]) else []),
        running_events=[name for name in events if has_events_quorum(observations[name])],
        former_events=former_events,
        reboot_interrupted=[name for name, one in observations.items() if has_reboot_record(one)],
        # Otherwise new machines could get a kubelet that is newer than an API server, or the address of a master that does not run yet.
        pool_master=masters[:1] if topology["pools"] and masters == list(topology["masters"]) else [],
        former_pools=former_pools,
        any_pool_master=sorted(masters, key=lambda name: not _serves_api(observations[name]))[:1] if recorded or topology["pools"] else [],
    )


def without_unchanged(found: _model.Survey, unchanged: Collection[str]) -> _model.Survey:
    """The survey in which no comparison has these hosts."""
    names = {"maybe_unchanged", "members_to_check", *(step.field.removeprefix("survey.") for step in _steps.comparisons())}
    fields: dict[str, Any] = {name: [host for host in getattr(found, name) if host not in unchanged] for name in names}
    return dataclasses.replace(found, **fields)


def _serves_api(observation: Observation) -> bool:
    server = observation["components"].get(_rollout_plan.API_SERVER)
    return bool(server and server.get("unit", {}).get("active") == "active")


def _needs_preparation(host: Host, observation: Observation) -> bool:
    of_others = observation["system"]["firewall"] == "ufw" or _fitness.needs_apparmor_parser(observation, kinds=host["kinds"])
    return lacks_command(observation) or runs_firewalld(observation) or of_others


def _has_options(topology: Topology, name: str, observation: Observation) -> bool:
    """A host that only runs etcd has no other kinds than its options. It may still run a component of an option that was turned off."""
    kinds = set(topology["hosts"][name]["kinds"])
    running = set(observation["components"]) & set(topology["components"])
    return "node" not in kinds and bool((kinds | running) - {"etcd", "etcd_events", "etcd_spare", _rollout_plan.EVENTS})


def programs(lacking: Sequence[str], *, in_use: bool) -> _model.Programs:
    """A cluster that is in use gets them in batches, because copying and unpacking hundreds of megabytes slows down pods."""
    return _model.Programs(hosts=lacking, batches=["20%" if in_use else "100%"])


def changes(topology: Topology, plans: Mapping[str, HostPlan], *, store_network: Sequence[str] = ()) -> _model.Changes:
    """The hosts of each play, from the plan of each host."""
    hosts = {name: plan for name, plan in plans.items() if plan != HostPlan()}

    def those(holds: Callable[[HostPlan], object]) -> list[str]:
        return [name for name, plan in hosts.items() if holds(plan)]

    return _model.Changes(
        hosts=hosts,
        bootstrap_etcd=those(lambda plan: plan.etcd == BOOTSTRAP),
        start_etcd=those(lambda plan: plan.etcd == START),
        bootstrap_events=those(lambda plan: plan.events == BOOTSTRAP),
        start_events=those(lambda plan: plan.events == START),
        protect_events=[name for name in store_network if "etcd_events" in topology["hosts"][name]["kinds"]],
        remove_events=those(lambda plan: plan.events == _rollout_plan.REMOVE),
        store_network=store_network,
        change_snapshot_timer=those(lambda plan: plan.snapshot_timer),
        change_options=those(lambda plan: plan.options),
        start_control_plane=those(lambda plan: host_action(plan.control_plane) == START),
        change_nodes=those(lambda plan: host_action(plan.node) != UNCHANGED),
        start_nodes=those(lambda plan: host_action(plan.node) == START),
        uncordon_nodes=those(lambda plan: plan.cordoned and not plan.interrupts_node),
        resume_reboot=those(lambda plan: plan.rebooted and not plan.reboot),
        interrupt_etcd=[name for name in those(lambda plan: plan.reboot or plan.etcd == RESTART) if name in topology["etcd"]],
        interrupt_control_plane=[name for name in those(lambda plan: plan.interrupts_control_plane) if name in topology["masters"]],
        need_order=those(lambda plan: plan.needs_order),
    )


def order(steps: Sequence[RolloutStep], *, nodes: Sequence[str], starts_masters: bool) -> _model.Order:
    """The hosts and batches of each play, from the steps in their order."""

    def stage(name: str) -> _model.Stage:
        return _model.Stage([step.host for step in steps if step.stage == name], _rollout_plan.batch_sizes(steps, name) or [1])

    data = [{**dataclasses.asdict(step), "text": f"{number}. {_rollout_plan.text(step)}"} for number, step in enumerate(steps, 1)]
    servers = stage(_rollout_plan.RESTART_API_SERVERS)
    return _model.Order(
        steps=data,
        join_etcd=stage(_rollout_plan.JOIN_ETCD),
        restart_etcd=stage(_rollout_plan.RESTART_ETCD),
        join_events=stage(_rollout_plan.JOIN_EVENTS),
        restart_events=stage(_rollout_plan.RESTART_EVENTS),
        add_masters=nodes if starts_masters and servers.hosts else [],
        restart_api_servers=servers,
        restart_controllers=stage(_rollout_plan.RESTART_CONTROLLERS),
        restart_leading_controllers=stage(_rollout_plan.RESTART_LEADING_CONTROLLERS),
        restart_nodes=stage(_rollout_plan.RESTART_NODES),
        reboot_hosts=stage(_rollout_plan.REBOOT_HOSTS),
        leading={step.host: list(step.actions) for step in steps if step.stage == _rollout_plan.RESTART_LEADING_CONTROLLERS},
        node_steps={step["host"]: step for step in data if step["stage"] in (_rollout_plan.RESTART_NODES, _rollout_plan.REBOOT_HOSTS)},
    )


def order_lines(steps: Sequence[Mapping[str, Any]]) -> list[str]:
    """The order for people. The steps of masters and members come first, so only those of workers are left out."""
    if len(steps) <= SHOWN_STEPS + 1:
        return [step["text"] for step in steps]
    rest = (
        f"And {len(steps) - SHOWN_STEPS} more, on {show_hosts({step['host'] for step in steps[SHOWN_STEPS:]})}. upgrade_plan_file gets all."
    )
    return [*(step["text"] for step in steps[:SHOWN_STEPS]), rest]


def healing(
    topology: Topology, *, action: str, unreachable: Collection[str], needs_machines: bool = False, preview: bool = False
) -> _model.Healing:
    """C(action) is the decision of the module etcd_healing. A preview ends where it would need a new machine."""
    members = [name for name in topology["etcd"] if name not in unreachable]
    if action == "cancel":
        return _model.Healing(ask_again=members)
    if action != "heal" or (needs_machines and preview):
        return _model.Healing()
    if needs_machines:
        return _model.Healing(make_spares=members)
    involved = dict.fromkeys([*topology["masters"], *topology["etcd"], *topology["etcd_spares"]])
    return _model.Healing(take_part=[name for name in involved if name not in unreachable])


def replacement(
    topology: Topology, control_planes: Mapping[str, Mapping[str, str]], *, voters: Collection[str], resumes: bool, has_events: bool = False
) -> _model.Replacement:
    """The spares that join, and the masters whose API servers get their addresses.

    Args:
        topology: the topology with the spares as members.
        control_planes: the planned actions of each reachable master, without the spares.
        voters: the members that vote now.
        resumes: whether an interrupted run has recorded a replacement. Then each API server lacks the address of its spare already.
        has_events: whether the etcd for Events has a quorum.
    """
    expected = set(_rollout_plan.SERVING) if resumes else set()
    matching = [name for name in topology["masters"] if name in control_planes and set(control_planes[name]) <= expected]
    unreachable = [name for name in topology["masters"] if name not in control_planes]
    spares = sorted(name for name in topology["etcd_replaced"].values() if name in topology["etcd"] and name not in voters)
    return _model.Replacement(
        spares=spares,
        join_events=spares if has_events else [],
        # None if a master is unreachable, because the other API servers are needed then.
        masters=[] if unreachable or not spares else matching,
        unreachable_masters=unreachable,
        differing_masters=[name for name in topology["masters"] if name not in matching],
    )


def replacement_changes(replaced: _model.Replacement) -> _model.Changes:
    """What a replacement changes on each host. It has its own plays, so no other field has hosts."""
    return _model.Changes(
        hosts={
            name: HostPlan(
                etcd=_rollout_plan.JOIN if name in replaced.spares else UNCHANGED,
                events=_rollout_plan.JOIN if name in replaced.join_events else UNCHANGED,
                control_plane={_rollout_plan.API_SERVER: RESTART} if name in replaced.masters else {},
            )
            for name in (*replaced.spares, *replaced.masters)
        }
    )
