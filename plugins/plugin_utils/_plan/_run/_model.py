# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the plan of a run.

Every play and step takes its hosts and batches from it, by the name of a field.

The plan has one part for each thing that a run learns. One task decides each part. Until then the part has no hosts.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ..._settings._playbook import Playbook
from .._rollout._rollout_plan import HostPlan

Hosts = Sequence[str]
"""Names in the inventory, in the order of the play."""


@dataclasses.dataclass(frozen=True)
class ClusterHosts:
    """The hosts by their kind.

    They differ from the groups of the inventory if a spare has replaced a member, and while hosts are removed.
    Only C(lock), C(witnesses) and C(inventory) have the hosts of C(in_maintenance).
    """

    playbook: Playbook = dataclasses.field(default_factory=Playbook)
    hosts: Hosts = ()  # all but unused spares
    etcd: Hosts = ()
    masters: Hosts = ()
    nodes: Hosts = ()
    only_workers: Hosts = ()  # no masters, members or spares
    lock: Hosts = ()  # masters, then other members; all runs claim them in this order, so one of two that race gets all
    # the checkout is validated against the hosts of the lock, and a few workers in case all of those are empty
    witnesses: Hosts = ()
    may_leave_out: int = 0  # so many workers may fail without stopping the run
    inventory: Hosts = ()  # also unused spares and replaced members
    with_remote: Hosts = ()  # the same as hosts, if the cluster has backup storage
    in_maintenance: Hosts = ()  # the run leaves them alone, because they are out for maintenance
    leaving: Hosts = ()
    leaving_etcd: Hosts = ()  # only their member of etcd leaves
    hooks: Sequence[str] = ()  # names of the hooks that the inventory has
    cloud_masters: Hosts = ()  # all masters, if the cluster has a cloud provider
    cloud_nodes: Hosts = ()  # all nodes, if it has one
    own_network_masters: Hosts = ()  # all masters, if the cluster has a CNI of the user
    own_network_nodes: Hosts = ()  # all nodes, if it has one
    has_network_addon: bool = False  # whether that CNI is in addons_extra
    has_network_in_etcd: bool = False
    has_window: bool = False  # whether this run has to fit one


@dataclasses.dataclass(frozen=True)
class Survey:
    """What follows from the observations of the hosts."""

    number: int = 0  # a rotation and a restore observe the hosts several times
    hosts: Hosts = ()  # observed
    absent: Hosts = ()  # in the limit of the run, but not observed
    nodes: Hosts = ()  # observed, masters first
    to_compare: Hosts = ()  # the observed ones, but for those that are known to have no changes
    binaries_to_compare: Hosts = ()  # of those, the ones in which this part of the definition may differ
    certificates_to_compare: Hosts = ()
    members_to_compare: Hosts = ()
    members_to_check: Hosts = ()  # the observed members, unless the playbook keeps or replaces their data
    masters_to_compare: Hosts = ()
    nodes_to_compare: Hosts = ()
    maybe_unchanged: Hosts = ()  # those to compare whose observation alone shows no change
    absent_masters: Hosts = ()  # not observed, also if the limit leaves them out
    masters: Hosts = ()  # reachable, also if the limit of the run leaves them out
    etcd: Hosts = ()  # all members, first those that answer through the quorum
    with_quorum: Hosts = ()
    other_version: Hosts = ()  # run a component in another version than the inventory wants
    to_upgrade: Hosts = ()  # the same in the playbook upgrade, unless they go back to an older Kubernetes
    masters_to_upgrade: Hosts = ()  # those that get a newer Kubernetes
    renew_pods: Hosts = ()  # have outdated pods, and the playbook may drain them for that
    rebuild_runtime: Hosts = ()  # are named in container_runtime_rebuild
    canaries: Hosts = ()  # of an earlier run, which have yet to pass the smoke test
    maybe_canaries: Hosts = ()  # the same, and the workers in the limit that have not reported their Node
    workers_without_node: Hosts = ()  # have answered without their Node: they are new, reinstalled or cut off
    change_trust: Hosts = ()  # trust other CAs than node_trusted_cas
    prepare_system: Hosts = ()  # lack a command, or run a firewall
    with_options: Hosts = ()  # only run etcd, and have or want optional components
    with_events: Hosts = ()  # their member of the etcd for Events is compared
    running_events: Hosts = ()  # their member of it answers through the quorum
    former_events: Hosts = ()  # run the etcd for Events, which the cluster no longer has
    has_addons: bool = False  # whether the inventory or the cluster has an add-on with a record
    reboot_interrupted: Hosts = ()
    reboot_finished: Hosts = ()  # in an earlier window, which has left other hosts
    pool_master: Hosts = ()  # one master, if the cluster has pools and all masters were observed
    former_pools: Sequence[str] = ()  # masters have them, but the inventory does not
    any_pool_master: Hosts = ()  # one master, at best with a running API server, if there are pools or former ones
    found_addresses: Mapping[str, str] = dataclasses.field(default_factory=dict)  # those that the topology lacks
    abilities: Sequence[str] = ()  # the features of all kernels that turn on a default
    changes_topology: bool = False  # whether there are found_addresses or abilities
    without_network: Hosts = ()  # NotReady, because the CNI of the user does not run there
    has_network: bool = True  # false until the CNI of the user has made a node Ready


@dataclasses.dataclass(frozen=True)
class Connections:
    """The hosts that try connections to each other, because some of them are new."""

    new: Hosts = ()  # they lack etcd, the API server or kubelet, or have not passed the check since they did
    hosts: Hosts = ()  # these, and their observed peers
    outside: Hosts = ()  # their peers outside of the limit
    peers: Mapping[str, Hosts] = dataclasses.field(default_factory=dict)  # of all of them


@dataclasses.dataclass(frozen=True)
class Binaries:
    """The hosts that lack binaries."""

    hosts: Hosts = ()
    batches: Sequence[str] = ("100%",)


@dataclasses.dataclass(frozen=True)
class Changes:
    """What differs on each host, and the hosts of the plays that need no order."""

    hosts: Mapping[str, HostPlan] = dataclasses.field(default_factory=dict)  # without the hosts that stay as they are
    bootstrap_etcd: Hosts = ()
    start_etcd: Hosts = ()
    bootstrap_events: Hosts = ()
    start_events: Hosts = ()
    protect_events: Hosts = ()  # its members, if nodes have certificates of etcd
    remove_events: Hosts = ()
    store_network: Hosts = ()
    change_snapshot_timer: Hosts = ()
    change_options: Hosts = ()
    start_control_plane: Hosts = ()
    change_nodes: Hosts = ()  # start or restart
    start_nodes: Hosts = ()
    start_kubelet: Hosts = ()  # those of them that take pods only afterwards
    uncordon_nodes: Hosts = ()
    canaries: Hosts = ()
    resume_reboot: Hosts = ()
    interrupt_etcd: Hosts = ()  # restart or reboot, so their order depends on the leader
    interrupt_controllers: Hosts = ()  # likewise
    stop_pods: Hosts = ()  # nodes that are drained or rebooted, or end their pods
    drain_in_waves: Hosts = ()  # the drained workers, if the run itself may put several into a batch
    need_order: Hosts = ()
    verify: Hosts = ()  # observed again at the end


@dataclasses.dataclass(frozen=True)
class Stage:
    """The hosts of a play that interrupts them, and the sizes of its batches."""

    hosts: Hosts = ()
    batches: Sequence[int] = (1,)


@dataclasses.dataclass(frozen=True)
class Order:
    """The order in which hosts of a running cluster are interrupted."""

    steps: Sequence[Mapping[str, Any]] = ()  # as the module rollout returns them
    join_etcd: Stage = Stage()
    restart_etcd: Stage = Stage()
    join_events: Stage = Stage()
    restart_events: Stage = Stage()
    add_masters: Hosts = ()  # nodes whose load balancers need the new masters before the others restart
    restart_api_servers: Stage = Stage()
    restart_controllers: Stage = Stage()
    restart_leading_controllers: Stage = Stage()
    restart_nodes: Stage = Stage()
    reboot_hosts: Stage = Stage()
    drain_nodes: Hosts = ()  # before their restart or reboot
    end_pods: Hosts = ()  # likewise
    wave_reason: str = ""  # what keeps drained workers apart
    # master -> its controllers that restart last
    leading: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    # host -> the step that restarts or reboots it
    node_steps: Mapping[str, Mapping[str, Any]] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class Wave:
    """How the run takes its next wave of drained nodes."""

    turns: Sequence[Hosts] = ()  # the hosts, or the nodes of pools, that change together
    reason: str = ""  # why there are several


@dataclasses.dataclass(frozen=True)
class Postponed:
    """What the run leaves to a later upgrade or reboot. With any host, it takes only the steps that have C(always)."""

    hosts: Hosts = ()  # also nodes of pools
    batches: int = 0  # in which a window has left them


@dataclasses.dataclass(frozen=True)
class Healing:
    """The hosts that the playbook heal contacts after it has asked the members."""

    ask_again: Hosts = ()  # a member answers again, so its replacement is cancelled
    make_spares: Hosts = ()  # the hook new_spare runs first, for any one of these
    take_part: Hosts = ()


@dataclasses.dataclass(frozen=True)
class Replacement:
    """The hosts that the playbook heal changes, and the masters that it leaves as they are."""

    spares: Hosts = ()
    join_events: Hosts = ()  # the spares, if the etcd for Events has a quorum
    masters: Hosts = ()
    unreachable_masters: Hosts = ()
    differing_masters: Hosts = ()  # a restart would apply unrelated changes


@dataclasses.dataclass(frozen=True)
class Rejoin:
    """The members with damaged data that the playbooks maintain_etcd and heal let join again."""

    etcd: Hosts = ()
    events: Hosts = ()
    hosts: Hosts = ()  # of both


@dataclasses.dataclass(frozen=True)
class Removal:
    """The hosts that the playbook remove takes out of the cluster."""

    reset: Hosts = ()
    dead: Hosts = ()  # unreachable or compromised
    virtual_address: Hosts = ()  # the masters that are reset, if the cluster has one


@dataclasses.dataclass(frozen=True)
class Maintenance:
    """The host that the playbook maintenance works on, in each list that applies to it."""

    take_out: Hosts = ()  # only if it has answered
    record_out: Hosts = ()  # the same, or else another host in its place
    bring_back: Hosts = ()
    uncordon: Hosts = ()
    applies_inventory: bool = False  # whether it goes through the stages of site before it is back


@dataclasses.dataclass(frozen=True)
class Diagnosis:
    """The hosts that the playbook diagnose asks after it has observed all."""

    read: Hosts = ()  # for their units and journals
    history: Hosts = ()
    compare: Hosts = ()  # none if the checkout may be outdated


@dataclasses.dataclass(frozen=True)
class Preview:
    """The parts again for the stage preview, which compares everything before the first change.

    Without a plan file they have no hosts.
    """

    cluster: ClusterHosts = ClusterHosts()
    survey: Survey = dataclasses.field(default_factory=Survey)
    changes: Changes = dataclasses.field(default_factory=Changes)
    is_approved: bool = False  # whether the run has an approved plan


@dataclasses.dataclass(frozen=True)
class Plan:
    """The plan of a run."""

    cluster: ClusterHosts = ClusterHosts()
    survey: Survey = dataclasses.field(default_factory=Survey)
    connections: Connections = dataclasses.field(default_factory=Connections)
    programs: Binaries = Binaries()
    changes: Changes = dataclasses.field(default_factory=Changes)
    order: Order = dataclasses.field(default_factory=Order)
    wave: Wave = Wave()
    postponed: Postponed = Postponed()
    healing: Healing = Healing()
    replacement: Replacement = Replacement()
    rejoin: Rejoin = Rejoin()
    removal: Removal = Removal()
    maintenance: Maintenance = Maintenance()
    diagnosis: Diagnosis = Diagnosis()
    preview: Preview = dataclasses.field(default_factory=Preview)
    decided: Sequence[str] = ()  # names of the parts that are decided


def parse(data: Mapping[str, Any]) -> Plan:
    """Rebuild a plan from the data that C(dataclasses.asdict) has made of it."""
    return Plan(
        cluster=_parse_cluster(data["cluster"]),
        survey=Survey(**data["survey"]),
        connections=Connections(**data["connections"]),
        programs=Binaries(**data["programs"]),
        changes=_parse_changes(data["changes"]),
        order=_parse_order(data["order"]),
        wave=Wave(**data["wave"]),
        postponed=Postponed(**data["postponed"]),
        healing=Healing(**data["healing"]),
        replacement=Replacement(**data["replacement"]),
        rejoin=Rejoin(**data["rejoin"]),
        removal=Removal(**data["removal"]),
        maintenance=Maintenance(**data["maintenance"]),
        diagnosis=Diagnosis(**data["diagnosis"]),
        preview=_parse_preview(data["preview"]),
        decided=data["decided"],
    )


def _parse_cluster(data: Mapping[str, Any]) -> ClusterHosts:
    fields = dict(data)
    fields["playbook"] = Playbook(**data["playbook"])
    return ClusterHosts(**fields)


def _parse_changes(data: Mapping[str, Any]) -> Changes:
    fields = dict(data)
    fields["hosts"] = {name: HostPlan(**host) for name, host in data["hosts"].items()}
    return Changes(**fields)


def _parse_order(data: Mapping[str, Any]) -> Order:
    fields = dict(data)
    for name, default in vars(Order()).items():
        if isinstance(default, Stage):
            fields[name] = Stage(**data[name])
    return Order(**fields)


def _parse_preview(data: Mapping[str, Any]) -> Preview:
    return Preview(
        cluster=_parse_cluster(data["cluster"]),
        survey=Survey(**data["survey"]),
        changes=_parse_changes(data["changes"]),
        is_approved=data["is_approved"],
    )
