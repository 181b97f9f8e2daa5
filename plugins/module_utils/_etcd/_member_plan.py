# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans how a host joins an etcd cluster, becomes a voter, or leaves.

Each plan starts from the current state of the cluster. So the next run continues one that was interrupted.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Sequence
from typing import Optional

from . import _quorum
from ._model import EtcdCluster, Member, MemberHealth

# The verbs of a MemberStep.
STOP = "stop"
BACK_UP = "back_up"
REMOVE = "remove"
ADD = "add"
PROMOTE = "promote"
UPDATE = "update"
MOVE_LEADER = "move_leader"


class MemberChangeRefused(Exception):
    """The change is not possible, or could cost quorum. This may be transient."""


class MemberNotStarted(MemberChangeRefused):
    """The member has been added, but is listed without its name until it has started."""


@dataclasses.dataclass(frozen=True)
class MemberData:
    """The content of a host's data directory.

    Attributes:
        filled: whether the directory contains data.
        member: ID of the member that the data belongs to; None if unknown.
        cluster: ID of its cluster; None if unknown.
        has_log: whether there is a write-ahead log. Data without one belongs to no member.
    """

    filled: bool = False
    member: Optional[int] = None
    cluster: Optional[int] = None
    has_log: bool = True

    def belongs_to(self, cluster: EtcdCluster, member: Member) -> bool:
        return self.filled and self.member == member.identity and self.cluster == cluster.identity


@dataclasses.dataclass(frozen=True)
class MemberHost:
    """A host that is to be a member.

    Attributes:
        name: name of the member.
        peers: its peer URLs.
        data: what its data directory holds.
        running: whether its unit runs.
        in_use: what the data directory of its running process holds.
        damage: the evidence that its data is damaged; empty if there is none.
        crashes: whether its unit is in a crash loop. It has to be stopped, but cannot be the member that answers.
    """

    name: str
    peers: tuple[str, ...]
    data: MemberData = MemberData()
    running: bool = False
    in_use: MemberData = MemberData()
    damage: str = ""
    crashes: bool = False


@dataclasses.dataclass(frozen=True)
class MemberStep:
    """One action: its verb, its description, and the ID of the member that it changes (0 for none)."""

    verb: str
    description: str
    member: int = 0

    def __str__(self) -> str:
        return self.description


def find_entries(cluster: EtcdCluster, name: str, peers: Collection[str]) -> list[Member]:
    """Find the entries of the member list with this name or one of these peer URLs.

    A member has no name before its first start.
    """
    return [member for member in cluster.members if member.name == name or set(member.peers) & set(peers)]


def _find_own_entry(cluster: EtcdCluster, host: MemberHost) -> Optional[Member]:
    """Find the entry that the data of this host belongs to, or that was added for its first start."""
    for entry in find_entries(cluster, host.name, host.peers):
        if _is_own_entry(cluster, entry, host):
            return entry
    return None


def plan_join(
    cluster: EtcdCluster,
    host: MemberHost,
    *,
    wanted: Optional[Collection[str]] = None,
    replaces: Collection[str] = (),
    spares: Collection[str] = (),
) -> list[MemberStep]:
    """Plan how this host becomes a learner. There is nothing to add if it is a member already.

    Args:
        cluster: the current state of the cluster.
        host: the host that joins. Its data decides which entry of the member list is its own.
        wanted: names of all members that the cluster should have. Other learners are removed. None keeps all.
        replaces: names of dead members to remove first, since etcd adds no member while one is down.
        spares: names of hosts that count as unused spares.
    """
    own_entry = _find_own_entry(cluster, host)
    if own_entry is None:
        _refuse_other_directory(cluster, host)
        _refuse_voting_spares(cluster, host, spares)
        removals = _plan_dead_member_removals(cluster, replaces)
        if removals:
            smaller_cluster = _drop_removed_members(cluster, removals)
            return removals + plan_join(smaller_cluster, host, wanted=wanted)

    steps: list[MemberStep] = []
    entries = find_entries(cluster, host.name, host.peers)
    for entry in entries:
        if entry is not own_entry:
            steps.extend(_plan_stale_entry_removal(cluster, host, entry))
    if own_entry is not None:
        return steps + _plan_peer_url_update(own_entry, host.name, host.peers)

    if host.data.filled:
        steps.extend(_plan_stop(host, steps))
        description = (
            f"Back up the data directory of {host.name} and start with an empty one: "
            "its data belongs to no member of this cluster."
        )
        steps.append(MemberStep(BACK_UP, description))
    steps.extend(_plan_leftover_learners(cluster, entries, wanted))
    _require_allowed(_quorum.may_add(_predict_peers(cluster, steps), host.name))
    steps.append(MemberStep(ADD, f"Add {host.name} as a learner at {', '.join(host.peers)}."))
    return steps


def plan_rejoin(
    cluster: EtcdCluster,
    host: MemberHost,
    *,
    wanted: Optional[Collection[str]] = None,
    replaces: Collection[str] = (),
    spares: Collection[str] = (),
) -> list[MemberStep]:
    """Plan a join in which damaged data belongs to no member, so that the member is removed and added again.

    The removal comes first. From then on the member list shows what is left to do, also if the journal no longer
    shows the damage.
    """
    voters = [entry for entry in find_entries(cluster, host.name, host.peers) if not entry.learner]
    is_live_voter = any(cluster.get_health(voter).live for voter in voters)
    has_nothing_to_discard = not host.damage and not voters
    if is_live_voter or has_nothing_to_discard:
        intact_host = dataclasses.replace(host, damage="")
        return plan_join(cluster, intact_host, wanted=wanted, replaces=replaces, spares=spares)
    return plan_join(cluster, _disown_data(host), wanted=wanted, replaces=replaces, spares=spares)


def _disown_data(host: MemberHost) -> MemberHost:
    """Return the host as if its data belonged to no member. Refuse if that data may be intact."""
    if not host.damage and host.data.filled and host.data.has_log:
        raise MemberChangeRefused(
            f"The member {host.name} is down, but its journal shows no damaged data, so nothing was changed. "
            "Start it with systemctl or the playbook site. If it fails, its journal has the cause."
        )
    data = MemberData(filled=host.data.filled, has_log=False)
    in_use = MemberData() if host.damage else host.in_use
    return dataclasses.replace(host, data=data, in_use=in_use)


def plan_promotion(cluster: EtcdCluster, name: str, peers: Sequence[str]) -> list[MemberStep]:
    """Plan how a started learner becomes a voter. Its peer URLs are updated too, if any are given."""
    entries = [member for member in cluster.members if member.name == name]
    if not entries:
        entries = find_entries(cluster, name, peers)
    if not entries:
        names = ", ".join(member.label for member in cluster.members)
        message = (
            f"{name} is not in the member list ({names}). "
            "Add it first, with state learner, from its own host, and start it."
        )
        if all(member.name for member in cluster.members):
            raise MemberChangeRefused(message)
        raise MemberNotStarted(message)

    entry = entries[0]
    steps = _plan_peer_url_update(entry, name, peers) if peers else []
    if entry.learner:
        steps.append(MemberStep(PROMOTE, f"Promote {name} when it has caught up with the leader.", entry.identity))
    return steps


def is_last_promotion(cluster: EtcdCluster, identity: int, wanted: Optional[Collection[str]]) -> bool:
    """Return whether the voters are exactly the wanted members after the promotion of this learner."""
    voters_after = {member.name for member in cluster.members if not member.learner or member.identity == identity}
    return wanted is not None and voters_after == set(wanted)


def predict_steps(name: str, *, learner: bool, replaces: Collection[str] = ()) -> list[str]:
    """Predict the steps of a new host for check mode. It has no certificate yet, so it cannot ask the cluster."""
    if not learner:
        return [f"Promote {name} when it has caught up with the leader."]
    steps = [f"Remove the member {dead_member}, if it is still dead." for dead_member in replaces]
    steps.append(f"Add {name} as a learner.")
    return steps


def assume_healthy(cluster: EtcdCluster, names: Collection[str]) -> EtcdCluster:
    """Return the cluster with these hosts as healthy voters. Check mode has not started or joined them."""
    missing_names = sorted(set(names) - {member.name for member in cluster.members})
    # Real IDs are never negative.
    placeholders = [Member(-number, name, ()) for number, name in enumerate(missing_names, 1)]

    members = []
    health = dict(cluster.health)
    for member in (*cluster.members, *placeholders):
        if member.name in names:
            members.append(dataclasses.replace(member, learner=False))
            health[member.identity] = MemberHealth(live=True, ready=True, status=cluster.get_health(member).status)
        else:
            members.append(member)
    return dataclasses.replace(cluster, members=tuple(members), health=health)


def plan_removal(
    cluster: EtcdCluster,
    name: str,
    peers: Sequence[str] = (),
    *,
    force: bool = False,
    cleared: Optional[MemberHost] = None,
) -> list[MemberStep]:
    """Plan the removal of a member. If C(cleared) is its host, also plan to stop its process and back up its data."""
    steps: list[MemberStep] = []
    for entry in find_entries(cluster, name, peers):
        _require_allowed(_quorum.may_remove(list_peers(cluster), entry.label, force=force))
        steps.extend(_plan_leadership_transfer(cluster, entry))
        steps.append(MemberStep(REMOVE, f"Remove the member {entry.label}.", entry.identity))
    if cleared:
        steps.extend(plan_cleanup(cleared))
    return steps


def plan_cleanup(host: MemberHost) -> list[MemberStep]:
    """Plan to stop the process of a host, and to back up its data."""
    steps = []
    if host.running:
        steps.append(MemberStep(STOP, f"Stop the process on {host.name}."))
    if host.data.filled:
        steps.append(MemberStep(BACK_UP, f"Back up the data directory of {host.name}."))
    return steps


def choose_transferee(cluster: EtcdCluster, name: str) -> Optional[Member]:
    """Choose the member that takes over leadership from this one: the last healthy voter by name.

    Return None if this member does not lead, or if no other can.
    """
    leader = cluster.leader
    if leader is None or leader.name != name or not cluster.is_healthy(leader):
        return None
    candidates = [member for member in cluster.list_voters() if member != leader and cluster.is_healthy(member)]
    return max(candidates, key=lambda member: member.name, default=None)


def list_peers(cluster: EtcdCluster) -> list[_quorum.Peer]:
    """List the members in the form that C(_quorum) needs."""
    peers = []
    for member in cluster.members:
        health = cluster.get_health(member)
        peer = _quorum.Peer(
            member.label,
            learner=member.learner,
            healthy=cluster.is_healthy(member),
            cause=health.cause,
            leader=health.status.leader if health.status else 0,
            term=health.status.term if health.status else 0,
        )
        peers.append(peer)
    return peers


def build_initial_cluster(cluster: EtcdCluster, steps: Sequence[MemberStep], *, name: str, peers: Sequence[str]) -> str:
    """Build the value of C(--initial-cluster) for the start of this host after these steps."""
    pairs: set[str] = set()
    if any(step.verb == ADD for step in steps):
        pairs.update(f"{name}={url}" for url in peers)

    removed_ids = {step.member for step in steps if step.verb == REMOVE}
    for member in cluster.members:
        if member.identity in removed_ids:
            continue
        if member.name:
            member_name = member.name
        elif set(member.peers) & set(peers):
            member_name = name
        else:
            member_name = f"{member.identity:x}"
        pairs.update(f"{member_name}={url}" for url in member.peers)
    return ",".join(sorted(pairs))


def _is_own_entry(cluster: EtcdCluster, member: Member, host: MemberHost) -> bool:
    if host.data.filled and host.data.has_log and host.data.member is None:
        # The owner of the data is unknown. Accept it only if the member runs here and answers. Otherwise change
        # nothing.
        if host.running and not host.crashes and cluster.get_health(member).live:
            return True
        raise MemberChangeRefused(
            f"It is unknown which member the data on {host.name} belongs to: its write-ahead log is damaged, "
            "or in another directory. Start the member, or rename its data directory, and run again."
        )
    return host.data.belongs_to(cluster, member) or _is_unstarted(member, host)


def _is_unstarted(member: Member, host: MemberHost) -> bool:
    """Return whether this entry was added for the host, and has not been started yet.

    It has to be a learner: a voter without data has lost it.
    """
    return member.learner and not member.clients and not host.data.filled and set(member.peers) == set(host.peers)


def _refuse_other_directory(cluster: EtcdCluster, host: MemberHost) -> None:
    """Refuse if the process still has the data of a member, whatever the directory in the inventory holds."""
    if any(host.in_use.belongs_to(cluster, member) for member in cluster.members):
        raise MemberChangeRefused(
            f"The member on {host.name} runs with its data, but in other directories than those in the inventory. "
            "It was not changed. Set etcd_data_directory, etcd_log_directory and etcd_events_directory back to what "
            "'systemctl cat etcd*' shows on this host."
        )


def _refuse_voting_spares(cluster: EtcdCluster, host: MemberHost, spares: Collection[str]) -> None:
    """Refuse to add a host while a spare votes that counts as unused.

    That spare has replaced a member, and the record of it is missing. The replaced host must not join beside it.
    """
    voting = [member.name for member in cluster.list_voters() if member.name in spares]
    if voting and not find_entries(cluster, host.name, host.peers):
        raise MemberChangeRefused(
            f"{host.name} was not added, because {', '.join(voting)} is an etcd member, "
            "but an unused spare in the inventory. Bring back the current etcd_replaced.txt beside the inventory. "
            "Or move that spare to the group etcd, and take the member that it has replaced out."
        )


def _plan_stale_entry_removal(cluster: EtcdCluster, host: MemberHost, entry: Member) -> list[MemberStep]:
    """Plan to remove an entry that has the name or address of this host, although the host lacks its data."""
    steps: list[MemberStep] = []
    if cluster.get_health(entry).live:
        if not host.running or host.crashes:
            raise MemberChangeRefused(
                f"The member {entry.label} ({entry.identity:x}) answers at {', '.join(entry.clients)}, "
                f"but this host ({host.name}) does not hold its data. "
                "Two hosts have the same name or address: correct the inventory, or stop the other one."
            )
        _require_allowed(_quorum.may_restart(list_peers(cluster), entry.label))
        steps.append(MemberStep(STOP, f"Stop the member on {host.name}: it runs without its data directory."))

    # The member is down by the time it is removed.
    peers = list_peers(cluster)
    for index, peer in enumerate(peers):
        if peer.name == entry.label:
            peers[index] = dataclasses.replace(peer, healthy=False)
    _require_allowed(_quorum.may_remove(peers, entry.label))

    data_state = "damaged" if host.damage else "no longer on this host"
    description = f"Remove the member {entry.label} ({entry.identity:x}), whose data is {data_state}."
    steps.append(MemberStep(REMOVE, description, entry.identity))
    return steps


def _plan_dead_member_removals(cluster: EtcdCluster, names: Collection[str]) -> list[MemberStep]:
    """Plan to remove the dead members that are being replaced, one after the other."""
    steps: list[MemberStep] = []
    for entry in cluster.members:
        if entry.name not in names:
            continue
        if cluster.get_health(entry).live:
            raise MemberChangeRefused(
                f"{entry.name} was to be replaced, but it answers again at {', '.join(entry.clients)}. "
                "Nothing was changed. Run the playbook heal: it cancels the replacement."
            )
        _require_allowed(_quorum.may_remove(_predict_peers(cluster, steps), entry.label))
        description = f"Remove the member {entry.label} ({entry.identity:x}), which is dead and is replaced."
        steps.append(MemberStep(REMOVE, description, entry.identity))
    return steps


def _drop_removed_members(cluster: EtcdCluster, removals: Sequence[MemberStep]) -> EtcdCluster:
    removed_ids = {step.member for step in removals}
    remaining = tuple(member for member in cluster.members if member.identity not in removed_ids)
    return dataclasses.replace(cluster, members=remaining)


def _plan_stop(host: MemberHost, steps: Sequence[MemberStep]) -> list[MemberStep]:
    if not host.running or any(step.verb == STOP for step in steps):
        return []
    return [MemberStep(STOP, f"Stop the process on {host.name}, which belongs to no member of this cluster.")]


def _plan_peer_url_update(entry: Member, name: str, peers: Sequence[str]) -> list[MemberStep]:
    if set(entry.peers) == set(peers):
        return []
    description = f"Change the peer address of {name} from {', '.join(entry.peers)} to {', '.join(peers)}."
    return [MemberStep(UPDATE, description, entry.identity)]


def _plan_leftover_learners(
    cluster: EtcdCluster, own_entries: Collection[Member], wanted: Optional[Collection[str]]
) -> list[MemberStep]:
    """Plan to promote or remove a learner that an interrupted run left behind, because etcd allows only one."""
    steps = []
    for member in cluster.members:
        if not member.learner or member in own_entries:
            continue
        is_wanted = wanted is None or member.name in wanted
        if is_wanted and cluster.get_health(member).live:
            description = f"Promote the learner {member.label}, which an earlier run left behind."
            steps.append(MemberStep(PROMOTE, description, member.identity))
        else:
            description = f"Remove the learner {member.label}, which an earlier run left behind."
            steps.append(MemberStep(REMOVE, description, member.identity))
    return steps


def _predict_peers(cluster: EtcdCluster, steps: Sequence[MemberStep]) -> list[_quorum.Peer]:
    """List the members as they will be after the removals and promotions among these steps."""
    removed_ids = {step.member for step in steps if step.verb == REMOVE}
    promoted_ids = {step.member for step in steps if step.verb == PROMOTE}
    peers = []
    for member, peer in zip(cluster.members, list_peers(cluster)):
        if member.identity not in removed_ids:
            is_learner = peer.learner and member.identity not in promoted_ids
            peers.append(dataclasses.replace(peer, learner=is_learner))
    return peers


def _plan_leadership_transfer(cluster: EtcdCluster, entry: Member) -> list[MemberStep]:
    """Move leadership away from a member before its removal, so that no write waits for an election."""
    next_leader = choose_transferee(cluster, entry.name)
    if next_leader is None:
        return []
    return [MemberStep(MOVE_LEADER, f"Move leadership from {entry.label} to {next_leader.name}.", next_leader.identity)]


def _require_allowed(decision: _quorum.QuorumDecision) -> None:
    if not decision.allowed:
        raise MemberChangeRefused(decision.explanation)
