# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the steps that add a host to an etcd cluster, promote it to a voter, or remove it.

Each plan starts from the current state of the cluster. So the next run continues one that was interrupted.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Sequence
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import Cluster, Health, Member

STOP, BACK_UP, REMOVE, ADD, PROMOTE, UPDATE, MOVE_LEADER = (
    "stop",
    "back_up",
    "remove",
    "add",
    "promote",
    "update",
    "move_leader",
)


class Refused(Exception):
    """The change is not possible, or could cost quorum. This may be transient."""


class NotYet(Refused):
    """The member has been added, but is listed without its name until it has started."""


@dataclasses.dataclass(frozen=True)
class Data:
    """The content of a host's data directory.

    Attributes:
        filled: whether the directory contains data.
        member: ID of the member that the data belongs to; None if unknown.
        cluster: ID of its cluster; None if unknown.
        logged: whether there is a write-ahead log. Data without one belongs to no member.
    """

    filled: bool = False
    member: Optional[int] = None
    cluster: Optional[int] = None
    logged: bool = True

    def belongs_to(self, cluster: Cluster, member: Member) -> bool:
        return self.filled and (self.member, self.cluster) == (member.identity, cluster.identity)


@dataclasses.dataclass(frozen=True)
class Host:
    """A host that is to be a member.

    Attributes:
        name: name of the member.
        peers: its peer URLs.
        data: what its data directory holds.
        running: whether its unit runs.
        in_use: what the data directory of its running process holds.
        damage: what shows that its data is damaged; empty if nothing does.
        crashes: whether its unit is in a crash loop. It has to be stopped, but cannot be the member that answers.
    """

    name: str
    peers: tuple[str, ...]
    data: Data = Data()
    running: bool = False
    in_use: Data = Data()
    damage: str = ""
    crashes: bool = False


@dataclasses.dataclass(frozen=True)
class MemberStep:
    """One action: its verb, its description, and the ID of the member that it changes (0 for none)."""

    verb: str
    sentence: str
    member: int = 0

    def __str__(self) -> str:
        return self.sentence


def entries_of(cluster: Cluster, name: str, peers: Collection[str]) -> list[Member]:
    """Entries of the member list with the name or an address of this host. A member has no name before its first start."""
    return [member for member in cluster.members if member.name == name or set(member.peers) & set(peers)]


def member_of(cluster: Cluster, host: Host) -> Optional[Member]:
    """The entry that this host's data belongs to, or that was added for its first start; None if there is none."""
    return next(
        (member for member in entries_of(cluster, host.name, host.peers) if _is_own(cluster, member, host)), None
    )


def join(
    cluster: Cluster,
    host: Host,
    *,
    wanted: Optional[Collection[str]] = None,
    replaces: Collection[str] = (),
    spares: Collection[str] = (),
) -> list[MemberStep]:
    """Plan how this host becomes a learner. There is nothing to add if it is a member already.

    Args:
        cluster: the current state of the cluster.
        host: the host that joins. Its data decides which entry of the member list is its own.
        wanted: names of all members that the cluster should have. Learners with other names are removed. None keeps all.
        replaces: names of dead members to remove first, since etcd adds no member while one is down.
        spares: names of hosts that count as unused spares.
    """
    entry = member_of(cluster, host)
    if entry is None:
        _refuse_other_directory(cluster, host)
        _refuse_voting_spares(cluster, host, spares)
        dead = _remove_dead(cluster, replaces)
        if dead:
            return dead + join(_without(cluster, dead), host, wanted=wanted)
    steps = [
        step
        for other in entries_of(cluster, host.name, host.peers)
        if other is not entry
        for step in _remove_lost(cluster, host, other)
    ]
    if entry is not None:
        return [*steps, *_update_peer_urls(entry, host.name, host.peers)]
    if host.data.filled:
        steps += _stop(host, steps)
        steps.append(
            MemberStep(
                BACK_UP,
                f"Back up the data directory of {host.name} and start with an empty one: its data belongs to no member of this cluster.",
            )
        )
    steps += _clear_learners(cluster, [*entries_of(cluster, host.name, host.peers)], wanted)
    _check(_quorum.may_add(_peers_after(cluster, steps), host.name))
    return [*steps, MemberStep(ADD, f"Add {host.name} as a learner at {', '.join(host.peers)}.")]


def rejoin(
    cluster: Cluster,
    host: Host,
    *,
    wanted: Optional[Collection[str]] = None,
    replaces: Collection[str] = (),
    spares: Collection[str] = (),
) -> list[MemberStep]:
    """Like L(join), but damaged data belongs to no member.

    The removal comes first. From then on the member list shows what is left to do, also if the journal no longer shows the damage.
    """
    voters = [one for one in entries_of(cluster, host.name, host.peers) if not one.learner]
    if any(cluster.of(one).live for one in voters) or not (host.damage or voters):
        return join(cluster, dataclasses.replace(host, damage=""), wanted=wanted, replaces=replaces, spares=spares)
    if not host.damage and host.data.filled and host.data.logged:
        raise Refused(
            f"The member {host.name} is down, but its journal shows no damaged data, so nothing was changed. Start it with systemctl or the playbook site. "
            "If it fails, its journal has the cause."
        )
    without_owner = dataclasses.replace(
        host, data=Data(filled=host.data.filled, logged=False), in_use=Data() if host.damage else host.in_use
    )
    return join(cluster, without_owner, wanted=wanted, replaces=replaces, spares=spares)


def promote(cluster: Cluster, name: str, peers: Sequence[str]) -> list[MemberStep]:
    """Plan how a started learner becomes a voter. Its peer URLs are updated too, if any are given."""
    entry = next((member for member in cluster.members if member.name == name), None)
    entry = entry or next(iter(entries_of(cluster, name, peers)), None)
    if entry is None:
        names = ", ".join(member.label for member in cluster.members)
        kind = Refused if all(member.name for member in cluster.members) else NotYet
        raise kind(
            f"{name} is not in the member list ({names}). Add it first, with state learner, from its own host, and start it."
        )
    steps = _update_peer_urls(entry, name, peers) if peers else []
    if entry.learner:
        steps.append(MemberStep(PROMOTE, f"Promote {name} when it has caught up with the leader.", entry.identity))
    return steps


def completes_cluster(cluster: Cluster, identity: int, wanted: Optional[Collection[str]]) -> bool:
    """Whether the promotion of this learner completes the cluster: all wanted members are voters then, and there are no others."""
    voting = {member.name for member in cluster.members if not member.learner or member.identity == identity}
    return wanted is not None and voting == set(wanted)


def check_mode_steps(name: str, *, learner: bool, replaces: Collection[str] = ()) -> list[str]:
    """Steps to show in check mode for a new host. It has no certificate yet, so the module cannot ask the cluster."""
    if not learner:
        return [f"Promote {name} when it has caught up with the leader."]
    return [
        *(f"Remove the member {removed}, if it is still dead." for removed in replaces),
        f"Add {name} as a learner.",
    ]


def assuming_healthy(cluster: Cluster, names: Collection[str]) -> Cluster:
    """The cluster with these hosts as healthy voters. For check mode, which has not started or joined them."""
    missing = sorted(set(names) - {member.name for member in cluster.members})
    # Real IDs are never negative.
    listed = [*cluster.members, *(Member(-number, name, ()) for number, name in enumerate(missing, 1))]
    members = tuple(dataclasses.replace(member, learner=False) if member.name in names else member for member in listed)
    healthy = {
        one.identity: Health(live=True, ready=True, status=cluster.of(one).status)
        for one in members
        if one.name in names
    }
    return dataclasses.replace(cluster, members=members, health={**cluster.health, **healthy})


def leave(
    cluster: Cluster, name: str, peers: Sequence[str] = (), *, force: bool = False, cleared: Optional[Host] = None
) -> list[MemberStep]:
    """Plan the removal of a member. If `cleared` is its host, also plan to stop its process and to back up its data."""
    steps: list[MemberStep] = []
    for entry in entries_of(cluster, name, peers):
        _check(_quorum.may_remove(peers_of(cluster), entry.label, force=force))
        steps += _transfer_leadership(cluster, entry)
        steps.append(MemberStep(REMOVE, f"Remove the member {entry.label}.", entry.identity))
    return steps + (clear(cleared) if cleared else [])


def clear(host: Host) -> list[MemberStep]:
    """Plan to stop the process of a host, and to back up its data."""
    return [
        *([MemberStep(STOP, f"Stop the process on {host.name}.")] if host.running else []),
        *([MemberStep(BACK_UP, f"Back up the data directory of {host.name}.")] if host.data.filled else []),
    ]


def transferee(cluster: Cluster, name: str) -> Optional[Member]:
    """The member that takes over leadership from this one: the last healthy voter by name. None if this one does not lead, or no other can."""
    leader = cluster.leader
    if leader is None or leader.name != name or not cluster.is_healthy(leader):
        return None
    return max(
        (member for member in cluster.voters() if member != leader and cluster.is_healthy(member)),
        key=lambda one: one.name,
        default=None,
    )


def peers_of(cluster: Cluster) -> list[_quorum.Peer]:
    """The members in the form that C(_quorum) needs."""
    peers = []
    for member in cluster.members:
        health = cluster.of(member)
        leader, term = (health.status.leader, health.status.term) if health.status else (0, 0)
        healthy = cluster.is_healthy(member)
        peers.append(
            _quorum.Peer(
                member.label, learner=member.learner, healthy=healthy, cause=health.cause, leader=leader, term=term
            )
        )
    return peers


def initial_cluster(cluster: Cluster, steps: Sequence[MemberStep], *, name: str, peers: Sequence[str]) -> str:
    """Value of C(--initial-cluster) for the start of this host after these steps."""
    removed = {step.member for step in steps if step.verb == REMOVE}
    pairs = {f"{name}={url}" for url in peers} if any(step.verb == ADD for step in steps) else set()
    for member in cluster.members:
        if member.identity not in removed:
            own = member.name or (name if set(member.peers) & set(peers) else f"{member.identity:x}")
            pairs |= {f"{own}={url}" for url in member.peers}
    return ",".join(sorted(pairs))


def _is_own(cluster: Cluster, member: Member, host: Host) -> bool:
    if host.data.filled and host.data.logged and host.data.member is None:
        # The owner of the data is unknown. Accept it only if the member runs here and answers. Otherwise change nothing.
        if host.running and not host.crashes and cluster.of(member).live:
            return True
        raise Refused(
            f"It is unknown which member the data on {host.name} belongs to: its write-ahead log is damaged, or in another directory. "
            "Start the member, or rename its data directory, and run again."
        )
    return host.data.belongs_to(cluster, member) or _is_unstarted(member, host)


def _is_unstarted(member: Member, host: Host) -> bool:
    """Whether this entry was added for the host, and has not been started yet. It has to be a learner: a voter without data has lost it."""
    return member.learner and not member.clients and not host.data.filled and set(member.peers) == set(host.peers)


def _refuse_other_directory(cluster: Cluster, host: Host) -> None:
    """A member whose process still has its data has lost nothing, whatever the data directory of the inventory holds."""
    if any(host.in_use.belongs_to(cluster, member) for member in cluster.members):
        raise Refused(
            f"The member on {host.name} runs with its data, but in other directories than those in the inventory. It was not changed. "
            "Set etcd_data_directory, etcd_log_directory and etcd_events_directory back to what 'systemctl cat etcd*' shows on this host."
        )


def _refuse_voting_spares(cluster: Cluster, host: Host, spares: Collection[str]) -> None:
    """A spare that votes has replaced a member, and the record of that is missing. The replaced host must not join beside it."""
    voting = [member.name for member in cluster.voters() if member.name in spares]
    if voting and not entries_of(cluster, host.name, host.peers):
        raise Refused(
            f"{host.name} was not added, because {', '.join(voting)} is an etcd member, but an unused spare in the inventory. Bring back the current "
            "etcd_replaced.txt beside the inventory. Or move that spare to the group etcd, and take the member that it has replaced out."
        )


def _remove_lost(cluster: Cluster, host: Host, entry: Member) -> list[MemberStep]:
    """Remove an entry with the name or address of this host if the host does not have, or has lost, the data of that member."""
    steps: list[MemberStep] = []
    if cluster.of(entry).live:
        if not host.running or host.crashes:
            raise Refused(
                f"The member {entry.label} ({entry.identity:x}) answers at {', '.join(entry.clients)}, but this host ({host.name}) does not hold its data. "
                "Two hosts have the same name or address: correct the inventory, or stop the other one."
            )
        _check(_quorum.may_restart(peers_of(cluster), entry.label))
        steps.append(MemberStep(STOP, f"Stop the member on {host.name}: it runs without its data directory."))
    dead = [
        peer if peer.name != entry.label else dataclasses.replace(peer, healthy=False) for peer in peers_of(cluster)
    ]
    _check(_quorum.may_remove(dead, entry.label))
    why = "damaged" if host.damage else "no longer on this host"
    return [
        *steps,
        MemberStep(
            REMOVE, f"Remove the member {entry.label} ({entry.identity:x}), whose data is {why}.", entry.identity
        ),
    ]


def _remove_dead(cluster: Cluster, names: Collection[str]) -> list[MemberStep]:
    """Remove dead members that are being replaced, one after the other."""
    steps: list[MemberStep] = []
    for entry in [member for member in cluster.members if member.name in names]:
        if cluster.of(entry).live:
            raise Refused(
                f"{entry.name} was to be replaced, but it answers again at {', '.join(entry.clients)}. Nothing was changed. Run the playbook heal: it "
                "cancels the replacement."
            )
        _check(_quorum.may_remove(_peers_after(cluster, steps), entry.label))
        steps.append(
            MemberStep(
                REMOVE,
                f"Remove the member {entry.label} ({entry.identity:x}), which is dead and is replaced.",
                entry.identity,
            )
        )
    return steps


def _without(cluster: Cluster, steps: Sequence[MemberStep]) -> Cluster:
    """The cluster after these steps have removed members."""
    removed = {step.member for step in steps}
    return dataclasses.replace(
        cluster, members=tuple(member for member in cluster.members if member.identity not in removed)
    )


def _stop(host: Host, steps: Sequence[MemberStep]) -> list[MemberStep]:
    if not host.running or any(step.verb == STOP for step in steps):
        return []
    return [MemberStep(STOP, f"Stop the process on {host.name}, which belongs to no member of this cluster.")]


def _update_peer_urls(entry: Member, name: str, peers: Sequence[str]) -> list[MemberStep]:
    if set(entry.peers) == set(peers):
        return []
    return [
        MemberStep(
            UPDATE,
            f"Change the peer address of {name} from {', '.join(entry.peers)} to {', '.join(peers)}.",
            entry.identity,
        )
    ]


def _clear_learners(cluster: Cluster, own: Collection[Member], wanted: Optional[Collection[str]]) -> list[MemberStep]:
    """etcd allows only one learner. Promote one that an interrupted run left behind if it is alive and wanted, or else remove it."""
    steps = []
    for other in cluster.members:
        if not other.learner or other in own:
            continue
        if cluster.of(other).live and (wanted is None or other.name in wanted):
            steps.append(
                MemberStep(
                    PROMOTE, f"Promote the learner {other.label}, which an earlier run left behind.", other.identity
                )
            )
        else:
            steps.append(
                MemberStep(
                    REMOVE, f"Remove the learner {other.label}, which an earlier run left behind.", other.identity
                )
            )
    return steps


def _peers_after(cluster: Cluster, steps: Sequence[MemberStep]) -> list[_quorum.Peer]:
    """The members after these steps."""
    removed = {step.member for step in steps if step.verb == REMOVE}
    voting = {step.member for step in steps if step.verb == PROMOTE}
    pairs = [
        (member, peer) for member, peer in zip(cluster.members, peers_of(cluster)) if member.identity not in removed
    ]
    return [dataclasses.replace(peer, learner=peer.learner and member.identity not in voting) for member, peer in pairs]


def _transfer_leadership(cluster: Cluster, entry: Member) -> list[MemberStep]:
    """Move leadership away from a member before its removal, so that no write waits for an election."""
    next_leader = transferee(cluster, entry.name)
    if next_leader is None:
        return []
    return [MemberStep(MOVE_LEADER, f"Move leadership from {entry.label} to {next_leader.name}.", next_leader.identity)]


def _check(decision: _quorum.Decision) -> None:
    if not decision.allowed:
        raise Refused(decision.explanation)
