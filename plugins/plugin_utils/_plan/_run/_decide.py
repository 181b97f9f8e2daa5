# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides the parts of the plan of a run.

These functions contact no host. The step run_plan collects their arguments, and stores their results.
"""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any

from ....module_utils import _firewall
from ....module_utils._components._plan import RESTART, START, UNCHANGED, choose_host_action
from ....module_utils._etcd._snapshot_plan import UPLOAD_KIND
from ....module_utils._host_observation import Observation
from ....module_utils._kubernetes import _readiness
from ....module_utils._problem import show_hosts
from ..._common._facts._cluster_topology import API_COMPONENTS, Host, Topology, get_maintenance
from ..._observe._connections import _paths
from ..._observe._preflight import _fitness, _network_findings, _upgrade
from ..._settings._model import GROUPS, LEAVING, LEAVING_ETCD
from ..._settings._playbook import Playbook
from ..._state._pki import _pool_secrets
from .._etcd._bootstrap_plan import BOOTSTRAP
from .._rollout import _rollout_plan
from .._rollout._rollout_plan import HostPlan, RolloutStep
from . import _model, _steps

MAX_SHOWN_STEPS = 50
ASKED_WORKERS = 3
LEFT_OUT_SHARE = 10
"""A run goes on without one in so many workers. If more fail, the cause is likely one that all have."""


def begin_plan(topology: Topology, groups: Mapping[str, Sequence[str]], playbook: Playbook) -> _model.Plan:
    """Return a new plan. What was decided for an earlier topology does not count any more."""
    cluster = group_hosts(topology, groups, playbook)
    pipeline = topology["pipeline"]
    preview = _model.Preview()
    if playbook.name and any(pipeline.values()):
        preview = _model.Preview(cluster, is_approved=bool(pipeline["approved"]))
    return _model.Plan(cluster=cluster, preview=preview, decided=["cluster"])


def _merge_hosts(*host_lists: Iterable[str]) -> list[str]:
    """Join lists of hosts, and keep only the first occurrence of each host."""
    return list(dict.fromkeys(itertools.chain(*host_lists)))


def group_hosts(topology: Topology, groups: Mapping[str, Sequence[str]], playbook: Playbook) -> _model.ClusterHosts:
    """Sort the hosts of the topology into the lists that plays need before any host is observed."""
    essential_hosts = {*topology["masters"], *topology["etcd"], *topology["etcd_spares"]}
    lock = _merge_hosts(topology["masters"], topology["etcd"])
    in_maintenance = select_in_maintenance(topology, playbook)
    taking_part = set(topology["in_use"]).difference(in_maintenance)
    if maintained := playbook.takes_out or playbook.brings_back:
        taking_part.intersection_update([*lock, maintained])

    def select(hosts: Iterable[str]) -> list[str]:
        return [name for name in hosts if name in taking_part]

    hosts = select(topology["in_use"])
    masters = select(topology["masters"])
    nodes = select(topology["nodes"])
    only_workers = [name for name in nodes if name not in essential_hosts]
    inventory_groups = [groups.get(name, ()) for name in GROUPS]
    return _model.ClusterHosts(
        playbook=playbook,
        only_workers=only_workers,
        lock=lock,
        witnesses=_merge_hosts(select(lock), lock, only_workers[:ASKED_WORKERS]),
        may_leave_out=len(only_workers) // LEFT_OUT_SHARE if playbook.leaves_out else 0,
        hosts=hosts,
        with_remote=hosts if topology.get("remote") else [],
        etcd=select(topology["etcd"]),
        masters=masters,
        nodes=nodes,
        inventory=_merge_hosts(*inventory_groups),
        in_maintenance=in_maintenance,
        leaving=list(groups.get(LEAVING, ())),
        leaving_etcd=list(groups.get(LEAVING_ETCD, ())),
        hooks=list(topology["hooks"]),
        cloud_masters=masters if topology["has_cloud_provider"] else [],
        cloud_nodes=nodes if topology["has_cloud_provider"] else [],
        own_network_masters=masters if topology["network"]["is_own"] else [],
        own_network_nodes=nodes if topology["network"]["is_own"] else [],
        has_network_addon=bool(topology["network"]["addons"]),
        has_network_in_etcd=topology["network"]["store"] == "etcd",
        has_window=playbook.fits_window and topology["has_window"],
    )


def select_in_maintenance(topology: Topology, playbook: Playbook) -> list[str]:
    """Return the hosts that a playbook leaves alone, because they are out for maintenance."""
    if playbook.ignores_maintenance:
        return []
    return [name for name in get_maintenance(topology) if name not in (playbook.takes_out, playbook.brings_back)]


def select_left_out(failed: Sequence[str], *, only_workers: Collection[str], most: int) -> list[str]:
    """Return the failed workers that a run goes on without. The list is empty if too many hosts have failed."""
    if len(failed) > most:
        return []
    return [name for name in failed if name in only_workers]


def lacks_command(observation: Observation) -> bool:
    return any(path is None for path in (observation.get("commands") or {}).values())


def runs_firewalld(observation: Observation) -> bool:
    return _firewall.FIREWALLD in (observation.get("unmanaged_services") or ())


def runs_other_version(observation: Observation, versions: Mapping[str, str]) -> bool:
    return _upgrade.has_other_version(_upgrade.read_running_versions(observation), versions)


def has_quorum(observation: Observation) -> bool:
    etcd = observation.get("etcd")
    return bool(etcd and etcd.get("quorum"))


def has_events_quorum(observation: Observation) -> bool:
    return bool(observation.get("etcd_events", {}).get("quorum"))


def has_reboot_record(observation: Observation) -> bool:
    reboot = observation.get("reboot")
    return bool(reboot and (reboot.get("planned") or reboot.get("rebooted")))


def has_finished_reboot(observation: Observation) -> bool:
    reboot = observation.get("reboot")
    return bool(reboot and reboot.get("finished"))


def survey_hosts(
    topology: Topology,
    observations: Mapping[str, Observation],
    *,
    connected: Collection[str] = (),
    in_maintenance: Collection[str] = (),
) -> _model.Survey:
    """Sort the hosts by what their observations show. C(connected) are masters outside of the limit that have answered.

    The kind of a host comes from the topology, because a compromised worker could claim to be a member of etcd.
    """
    masters = [name for name in topology["masters"] if name in observations]
    members = [name for name in topology["etcd"] if name in observations]
    nodes = [name for name in topology["nodes"] if name in observations]
    with_quorum = [name for name in members if has_quorum(observations[name])]
    reachable = {*observations, *connected}.difference(in_maintenance)

    wanted_versions = _upgrade.add_trial_versions(topology["versions"], topology)
    other_version = []
    maybe_unchanged = []
    prepare_system = []
    for name, observation in observations.items():
        if runs_other_version(observation, wanted_versions):
            other_version.append(name)
        elif observation["components"] and not lacks_command(observation):
            maybe_unchanged.append(name)
        if _needs_preparation(topology["hosts"][name], observation):
            prepare_system.append(name)

    survey = _model.Survey(
        hosts=list(observations),
        nodes=_merge_hosts(masters, nodes),
        to_compare=list(observations),
        binaries_to_compare=list(observations),
        certificates_to_compare=list(observations),
        members_to_compare=members,
        masters_to_compare=masters,
        nodes_to_compare=nodes,
        maybe_unchanged=maybe_unchanged,
        absent_masters=[name for name in topology["masters"] if name not in observations],
        masters=[name for name in topology["masters"] if name in reachable],
        etcd=[name for name in _merge_hosts(with_quorum, topology["etcd"]) if name not in in_maintenance],
        with_quorum=with_quorum,
        other_version=other_version,
        change_trust=[name for name, observation in observations.items() if observation.get("trusts_other_cas")],
        prepare_system=prepare_system,
        with_options=[name for name in members if _has_options(topology, name, observations[name])],
        has_addons=bool(topology.get("addons")) or any(_has_addon_records(observations[name]) for name in masters),
        reboot_interrupted=[name for name, observation in observations.items() if has_reboot_record(observation)],
        reboot_finished=[name for name, observation in observations.items() if has_finished_reboot(observation)],
        abilities=_network_findings.find_common_abilities(topology, observations) if topology.get("is_new") else [],
    )
    survey = _add_events_etcd(survey, topology, observations)
    survey = _add_pools(survey, topology, observations, in_maintenance=in_maintenance)
    return _add_own_network(survey, topology, observations)


def _add_events_etcd(
    survey: _model.Survey, topology: Topology, observations: Mapping[str, Observation]
) -> _model.Survey:
    """Add the hosts that should run the etcd for Events, or that still run it after it was turned off."""
    members = survey.members_to_compare
    wanted = [name for name in members if "etcd_events" in topology["hosts"][name]["kinds"]]
    if wanted:
        running = [name for name in wanted if has_events_quorum(observations[name])]
        return dataclasses.replace(survey, with_events=wanted, running_events=running, former_events=[])
    former = [name for name in members if _rollout_plan.EVENTS in observations[name]["components"]]
    # An API server that the run does not restart would still need it.
    to_remove = [] if survey.absent_masters else former
    return dataclasses.replace(survey, with_events=to_remove, running_events=[], former_events=former)


def _add_pools(
    survey: _model.Survey,
    topology: Topology,
    observations: Mapping[str, Observation],
    *,
    in_maintenance: Collection[str],
) -> _model.Survey:
    """Add the pools that have left the inventory, and choose the masters from which the run manages pools."""
    masters = list(survey.masters_to_compare)
    recorded_pools: set[str] = set()
    for name in masters:
        recorded_pools.update(_pool_secrets.parse_record(observations[name]).get("token_versions", ()))

    pool_master = []
    # With an absent master, new machines could get a kubelet that is newer than an API server, or the address of a
    # master that does not run yet. One that is out for maintenance has run, and no version changes meanwhile.
    if topology["pools"] and set(survey.absent_masters).issubset(in_maintenance):
        pool_master = masters[:1]
    any_pool_master = []
    if recorded_pools or topology["pools"]:
        serving_masters = [name for name in masters if serves_api(observations[name])]
        any_pool_master = (serving_masters or masters)[:1]
    former_pools = sorted(recorded_pools.difference(topology["pools"]))
    return dataclasses.replace(
        survey, pool_master=pool_master, any_pool_master=any_pool_master, former_pools=former_pools
    )


def _add_own_network(
    survey: _model.Survey, topology: Topology, observations: Mapping[str, Observation]
) -> _model.Survey:
    """Add on which nodes the CNI of the user is missing, and whether it works anywhere."""
    if not topology["network"]["is_own"]:
        return dataclasses.replace(survey, without_network=[], has_network=True)
    without_network = []
    # A run without masters adds workers to a cluster that works.
    has_network = not survey.masters_to_compare
    for name, observation in observations.items():
        ready = _readiness.get_condition(observation.get("node") or {}, "Ready")
        if _readiness.NO_NETWORK in (ready.get("message") or ""):
            without_network.append(name)
        if ready.get("status") == "True":
            has_network = True
    return dataclasses.replace(survey, without_network=without_network, has_network=has_network)


def _has_addon_records(observation: Observation) -> bool:
    return "addons" in observation and bool(observation["addons"]["records"])


def without_unchanged(survey: _model.Survey, unchanged: Collection[str]) -> _model.Survey:
    """Take some hosts out of each list of the survey from which a comparison gets its hosts."""
    field_names = {"maybe_unchanged", "to_compare"}
    field_names.update(step.field.removeprefix("survey.") for step in _steps.list_planning_steps())
    fields: dict[str, Any] = {}
    for name in field_names:
        fields[name] = [host for host in getattr(survey, name) if host not in unchanged]
    return dataclasses.replace(survey, **fields)


def without_unchanged_parts(survey: _model.Survey, differing: Mapping[str, Collection[str]]) -> _model.Survey:
    """Take some hosts out of the comparisons of all parts but those that differ on them."""
    fields: dict[str, Any] = {}
    for step in _steps.list_planning_steps():
        name = step.field.removeprefix("survey.")
        fields[name] = [host for host in getattr(survey, name) if step.part in differing.get(host, [step.part])]
    unchanged = {host for host, parts in differing.items() if not parts}
    return without_unchanged(dataclasses.replace(survey, **fields), unchanged)


def serves_api(observation: Observation) -> bool:
    server = observation["components"].get(_rollout_plan.API_SERVER)
    return bool(server and server.get("unit", {}).get("active") == "active")


def _needs_preparation(host: Host, observation: Observation) -> bool:
    return (
        observation["system"]["firewall"] == "ufw"
        or _fitness.needs_apparmor_parser(observation, kinds=host["kinds"])
        or lacks_command(observation)
        or runs_firewalld(observation)
    )


def _has_options(topology: Topology, name: str, observation: Observation) -> bool:
    """Whether a host that is not a node wants optional components, or still runs one that was turned off."""
    kinds = set(topology["hosts"][name]["kinds"])
    running = set(observation["components"]) & set(topology["components"])
    options = (kinds | running) - {"etcd", "etcd_events", "etcd_spare", UPLOAD_KIND, _rollout_plan.EVENTS}
    return "node" not in kinds and bool(options)


def plan_connections(
    topology: Topology, new: Sequence[str], *, observed: Collection[str], unreachable: Collection[str]
) -> _model.Connections:
    """Choose the hosts that check the network for the new ones."""
    peers = _paths.choose_peers(topology, new)
    return _model.Connections(
        new=new,
        hosts=[name for name in peers if name in observed],
        outside=[name for name in peers if name not in observed and name not in unreachable],
        peers=peers,
    )


def plan_binaries(lacking: Sequence[str], *, in_use: bool) -> _model.Binaries:
    """Plan the installation of binaries.

    A cluster that is in use gets them in batches, because copying and unpacking hundreds of megabytes slows down pods.
    """
    return _model.Binaries(hosts=lacking, batches=["20%" if in_use else "100%"])


def plan_changes(
    topology: Topology, plans: Mapping[str, HostPlan], *, store_network: Sequence[str] = ()
) -> _model.Changes:
    """Derive the hosts of each play from the plan of each host."""
    hosts = {name: plan for name, plan in plans.items() if plan != HostPlan()}

    def select(predicate: Callable[[HostPlan], object]) -> list[str]:
        return [name for name, plan in hosts.items() if predicate(plan)]

    interrupt_etcd = select(lambda plan: plan.reboot or plan.etcd == RESTART)
    interrupt_controllers = select(lambda plan: plan.interrupts_controllers)
    return _model.Changes(
        hosts=hosts,
        bootstrap_etcd=select(lambda plan: plan.etcd == BOOTSTRAP),
        start_etcd=select(lambda plan: plan.etcd == START),
        bootstrap_events=select(lambda plan: plan.events == BOOTSTRAP),
        start_events=select(lambda plan: plan.events == START),
        protect_events=[name for name in store_network if "etcd_events" in topology["hosts"][name]["kinds"]],
        remove_events=select(lambda plan: plan.events == _rollout_plan.REMOVE),
        store_network=store_network,
        change_snapshot_timer=select(lambda plan: plan.snapshot_timer),
        change_options=select(lambda plan: plan.options),
        start_control_plane=select(lambda plan: choose_host_action(plan.control_plane) == START),
        change_nodes=select(lambda plan: choose_host_action(plan.node) != UNCHANGED),
        start_nodes=select(lambda plan: choose_host_action(plan.node) == START),
        start_kubelet=select(lambda plan: plan.starts_kubelet),
        uncordon_nodes=select(lambda plan: plan.cordoned and not plan.interrupts_node),
        canaries=select(lambda plan: plan.canary),
        resume_reboot=select(lambda plan: plan.rebooted and not plan.reboot),
        interrupt_etcd=[name for name in interrupt_etcd if name in topology["etcd"]],
        interrupt_controllers=[name for name in interrupt_controllers if name in topology["masters"]],
        stop_pods=[name for name in topology["nodes"] if name in hosts and hosts[name].stops_pods],
        need_order=select(lambda plan: plan.needs_order),
    )


def plan_order(steps: Sequence[RolloutStep], *, nodes: Sequence[str], starts_masters: bool) -> _model.Order:
    """Derive the hosts and batches of each play that interrupts hosts from the ordered steps of the rollout."""

    def build_stage(name: str) -> _model.Stage:
        hosts = [step.host for step in steps if step.stage == name]
        return _model.Stage(hosts, _rollout_plan.count_batch_sizes(steps, name) or [1])

    numbered_steps = []
    leading = {}
    node_steps = {}
    wave_numbers = _number_waves(steps)
    for number, step in enumerate(steps, 1):
        data = dataclasses.asdict(step)
        data["text"] = f"{number}. {_rollout_plan.describe_step(step)}"
        if wave_number := wave_numbers.get((step.stage, step.batch)):
            data["text"] += f"; wave {wave_number} of {len(wave_numbers)}"
        numbered_steps.append(data)
        if step.stage == _rollout_plan.RESTART_LEADING_CONTROLLERS:
            leading[step.host] = list(step.actions)
        elif step.stage in _rollout_plan.BATCHED_STAGES:
            node_steps[step.host] = data

    api_servers = build_stage(_rollout_plan.RESTART_API_SERVERS)
    return _model.Order(
        steps=numbered_steps,
        join_etcd=build_stage(_rollout_plan.JOIN_ETCD),
        restart_etcd=build_stage(_rollout_plan.RESTART_ETCD),
        join_events=build_stage(_rollout_plan.JOIN_EVENTS),
        restart_events=build_stage(_rollout_plan.RESTART_EVENTS),
        add_masters=nodes if starts_masters and api_servers.hosts else [],
        restart_api_servers=api_servers,
        restart_controllers=build_stage(_rollout_plan.RESTART_CONTROLLERS),
        restart_leading_controllers=build_stage(_rollout_plan.RESTART_LEADING_CONTROLLERS),
        restart_nodes=build_stage(_rollout_plan.RESTART_NODES),
        reboot_hosts=build_stage(_rollout_plan.REBOOT_HOSTS),
        drain_nodes=[host for host, step in node_steps.items() if step["drained"]],
        end_pods=[host for host, step in node_steps.items() if step["ends_pods"]],
        leading=leading,
        node_steps=node_steps,
    )


def _number_waves(steps: Sequence[RolloutStep]) -> dict[tuple[str, int], int]:
    """Number the batches of nodes by their stage and batch, unless each has one host."""
    batches = [(step.stage, step.batch) for step in steps if step.stage in _rollout_plan.BATCHED_STAGES]
    numbers = {batch: number for number, batch in enumerate(dict.fromkeys(batches), 1)}
    return numbers if len(numbers) < len(batches) else {}


def format_waves(order: _model.Order) -> list[str]:
    """Return the line that sums up the batches of nodes, unless the run had no choice but one at a time."""
    sizes = order.reboot_hosts.batches if order.reboot_hosts.hosts else order.restart_nodes.batches
    if max(sizes) == 1 and not order.wave_reason:
        return []
    groups = [(size, len(list(waves))) for size, waves in itertools.groupby(sizes)]
    text = ", ".join(f"{size} ({count} times)" if count > 1 else str(size) for size, count in groups)
    return [
        f"Hosts in each wave: {text}; {order.wave_reason}." if order.wave_reason else f"Hosts in each wave: {text}."
    ]


def format_order(steps: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the lines that a run prints about its order.

    The steps of masters and members come first, so only those of workers are cut off.
    """
    lines = [step["text"] for step in steps]
    hidden_steps = steps[MAX_SHOWN_STEPS:]
    if len(hidden_steps) <= 1:
        return lines
    hosts = show_hosts({step["host"] for step in hidden_steps})
    return [
        *lines[:MAX_SHOWN_STEPS],
        f"And {len(hidden_steps)} more, on {hosts}. Set upgrade_plan_file to get the full list.",
    ]


def plan_healing(
    topology: Topology,
    *,
    action: str,
    unreachable: Collection[str],
    needs_machines: bool = False,
    preview: bool = False,
) -> _model.Healing:
    """Choose the hosts that the playbook heal contacts next.

    C(action) is the decision of the step heal. A preview ends where it would need a new machine.
    """
    unreachable = {*unreachable, *get_maintenance(topology)}
    members = [name for name in topology["etcd"] if name not in unreachable]
    if action == "cancel":
        return _model.Healing(ask_again=members)
    if action != "heal" or (needs_machines and preview):
        return _model.Healing()
    if needs_machines:
        return _model.Healing(make_spares=members)
    involved = _merge_hosts(topology["masters"], topology["etcd"], topology["etcd_spares"])
    return _model.Healing(take_part=[name for name in involved if name not in unreachable])


def plan_replacement(
    topology: Topology,
    control_planes: Mapping[str, Mapping[str, str]],
    *,
    voters: Collection[str],
    resumes: bool,
    has_events: bool = False,
) -> _model.Replacement:
    """Choose the spares that join, and the masters whose API servers get their addresses.

    Args:
        topology: the topology with the spares as members.
        control_planes: the planned actions of each reachable master, without the spares.
        voters: the members that vote now.
        resumes: whether an interrupted run has recorded a replacement. Then each API server lacks the address of its
            spare already.
        has_events: whether the etcd for Events has a quorum.
    """
    expected = set(API_COMPONENTS) if resumes else set()
    matching = [
        name for name in topology["masters"] if name in control_planes and set(control_planes[name]) <= expected
    ]
    unreachable = [name for name in topology["masters"] if name not in control_planes]
    spares = sorted(
        name for name in topology["etcd_replaced"].values() if name in topology["etcd"] and name not in voters
    )
    return _model.Replacement(
        spares=spares,
        join_events=spares if has_events else [],
        # None if a master is unreachable, because the other API servers are needed then.
        masters=[] if unreachable or not spares else matching,
        unreachable_masters=unreachable,
        differing_masters=[name for name in topology["masters"] if name not in matching],
    )


def plan_replacement_changes(replacement: _model.Replacement) -> _model.Changes:
    """Return what a replacement changes on each host. It has its own plays, so no other field has hosts."""
    hosts = {}
    for name in (*replacement.spares, *replacement.masters):
        hosts[name] = HostPlan(
            etcd=_rollout_plan.JOIN if name in replacement.spares else UNCHANGED,
            events=_rollout_plan.JOIN if name in replacement.join_events else UNCHANGED,
            control_plane={_rollout_plan.API_SERVER: RESTART} if name in replacement.masters else {},
        )
    return _model.Changes(hosts=hosts)
