# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether etcd keeps its quorum if a member is stopped, removed or added.

The voters come from etcd's member list, never from the inventory. Each member reports its own health.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Sequence
from typing import Optional

from . import _model

# The actions of the module etcd_quorum.
RESTART = "restart"
REMOVE = "remove"
ADD = "add"
CONFIRM = "confirm"
CONNECT = "connect"


@dataclasses.dataclass(frozen=True)
class Peer:
    """An entry of the member list, and the health of that member.

    Attributes:
        name: name of the member. A member that was never started has none, and gets a description instead.
        learner: whether it has no vote yet.
        healthy: for a voter, whether a linearizable read succeeds on it; for a learner, whether it answers.
        cause: why it is not healthy.
        leader: ID of the leader that it reports; 0 if it reports none.
        term: the Raft term that it reports.
    """

    name: str
    learner: bool = False
    healthy: bool = True
    cause: str = ""
    leader: int = 0
    term: int = 0


@dataclasses.dataclass(frozen=True)
class MemberCounts:
    """The numbers of members behind a decision, now and after the change."""

    voters: int
    healthy: int
    learners: int
    quorum: int
    voters_after: int
    healthy_after: int
    quorum_after: int


@dataclasses.dataclass(frozen=True)
class QuorumDecision:
    """Whether the change is allowed, the numbers behind that, and an explanation for the user."""

    allowed: bool
    counts: MemberCounts
    explanation: str


def compute_quorum(voters: int) -> int:
    """Return the number of voters that must agree."""
    return voters // 2 + 1


def _list_voters(peers: Iterable[Peer]) -> list[Peer]:
    return [peer for peer in peers if not peer.learner]


def may_restart(peers: Sequence[Peer], name: str, *, alarms: Sequence[str] = (), downtime: int = 0) -> QuorumDecision:
    """Decide whether this member may be restarted now.

    Args:
        peers: all members.
        name: the member to restart.
        alarms: active alarms, each with its member.
        downtime: accept that etcd is down during the restart if it has at most this many voters. With one or two
            voters it cannot be avoided.
    """
    peer = _find_peer(peers, name)
    if peer is None:
        return QuorumDecision(
            False, _count_members(peers), f"{name} may not be stopped as a member: {_describe_members(peers)}"
        )
    if peer.learner:
        return QuorumDecision(True, _count_members(peers), f"{name} may be stopped: it is a learner and has no vote.")

    # An unhealthy member may only be slow, or have a new address, and still be needed for quorum.
    # So the others must have quorum without it.
    other_voters = [voter for voter in _list_voters(peers) if voter is not peer]
    counts = _count_members(peers, healthy_after=_count_healthy(other_voters))

    # NOSPACE does not prevent the restart of an unhealthy member, which may repair it. CORRUPT prevents every restart.
    is_corrupt = any(alarm.startswith(_model.CORRUPT) for alarm in alarms)
    if is_corrupt or (alarms and peer.healthy):
        explanation = (
            f"{name} may not be stopped: there are alarms: {', '.join(alarms)}. Run the playbook maintain_etcd first."
        )
        return QuorumDecision(False, counts, explanation)

    health = _describe_health(peers)
    remaining = _describe_remaining(counts.healthy_after)
    if counts.healthy_after >= counts.quorum:
        return QuorumDecision(True, counts, f"{name} may be stopped: {health}; without {name} {remaining}.")

    is_downtime_unavoidable = counts.voters == 1 or (counts.voters == 2 and counts.healthy == 2)
    if not is_downtime_unavoidable:
        reason = f"{health}; without {name} {remaining}. {_suggest_repair(other_voters)}"
    elif counts.voters > downtime:
        reason = (
            f"{health}, so the cluster is down while {name} is. Accept the downtime explicitly, or add members first"
        )
    else:
        explanation = f"{name} may be stopped: the cluster is down during the restart, which was accepted. {health}."
        return QuorumDecision(True, counts, explanation)
    return QuorumDecision(False, counts, f"{name} may not be stopped: {reason}.")


def may_remove(peers: Sequence[Peer], name: str, *, force: bool = False) -> QuorumDecision:
    """Decide whether this member may be removed now. One of two members may be removed only with force."""
    peer = _find_peer(peers, name)
    health = _describe_health(peers)
    if peer is None:
        return QuorumDecision(True, _count_members(peers), f"There is no member {name} to remove: {health}.")
    if peer.learner:
        return QuorumDecision(True, _count_members(peers), f"{name} may be removed: it is a learner and has no vote.")

    other_voters = [voter for voter in _list_voters(peers) if voter is not peer]
    counts = _count_members(peers, voters_after=len(other_voters), healthy_after=_count_healthy(other_voters))
    if not other_voters:
        reason = (
            "it is the only voter, and without it there is no cluster. To delete the cluster, run the playbook reset"
        )
    elif counts.healthy_after < counts.quorum_after:
        reason = (
            f"{health}; of the {counts.voters_after} left {counts.healthy_after} would be healthy, "
            f"and their quorum is {counts.quorum_after}. {_suggest_repair(other_voters)}"
        )
    elif counts.voters == 2 and not force:
        reason = (
            f"{health}, and if the other one fails during the change, etcd has no quorum. "
            "Add a member first, or force it: run the playbook remove with -e remove_force=true"
        )
    else:
        explanation = (
            f"{name} may be removed: {health}; of the {counts.voters_after} left {counts.healthy_after} are healthy, "
            f"and their quorum is {counts.quorum_after}."
        )
        return QuorumDecision(True, counts, explanation)
    return QuorumDecision(False, counts, f"{name} may not be removed: {reason}.")


def may_remove_all(peers: Sequence[Peer], names: Sequence[str], *, force: bool = False) -> QuorumDecision:
    """Decide whether all these members may be removed now, one after the other. The first refusal decides."""
    decision = may_remove(peers, names[0], force=force)
    if not decision.allowed or len(names) == 1:
        return decision
    remaining_peers = [peer for peer in peers if peer.name != names[0]]
    return may_remove_all(remaining_peers, names[1:], force=force)


def may_add(peers: Sequence[Peer], name: str) -> QuorumDecision:
    """Decide whether a member may be added now. It joins as a learner."""
    voters = _list_voters(peers)
    counts = _count_members(peers, voters_after=len(voters) + 1, healthy_after=_count_healthy(voters) + 1)
    health = _describe_health(peers)
    if counts.healthy < counts.voters:
        reason = (
            f"{health}, and members are added only while all are. "
            f"{_suggest_repair(voters)}, or remove the members that do not come back"
        )
        return QuorumDecision(False, counts, f"{name} may not be added: {reason}.")

    learners = [peer.name for peer in peers if peer.learner and peer.name != name]
    if learners:
        explanation = (
            f"{name} may not be added: {_join_names(learners)} is still a learner, "
            "and only one member changes at a time."
        )
        return QuorumDecision(False, counts, explanation)
    explanation = f"{name} may be added: {health}. It joins as a learner, and is promoted when it has caught up."
    return QuorumDecision(True, counts, explanation)


def confirm_recovery(peers: Sequence[Peer], name: str, alarms: Sequence[str] = ()) -> QuorumDecision:
    """Decide whether this member is healthy again after a restart, so that the next member may be restarted."""
    peer = _find_peer(peers, name)
    healthy_voters = [voter for voter in _list_voters(peers) if voter.healthy]
    reported_leaders = {(voter.leader, voter.term) for voter in healthy_voters}
    if peer is None:
        reason = _describe_members(peers)
    elif peer.learner:
        reason = "it is still a learner"
    elif not peer.healthy:
        reason = f"it is not ready ({peer.cause})"
    elif len(reported_leaders) > 1:
        reports = [f"{voter.name} knows leader {voter.leader:x} in term {voter.term}" for voter in healthy_voters]
        reason = "the members do not agree: " + "; ".join(reports)
    elif not peer.leader:
        reason = "no member knows a leader"
    elif alarms:
        reason = f"there are alarms: {', '.join(alarms)}. Run the playbook maintain_etcd first"
    else:
        health = _describe_health(peers)
        explanation = f"{name} is back: {health}, and they agree on leader {peer.leader:x} in term {peer.term}."
        return QuorumDecision(True, _count_members(peers), explanation)
    return QuorumDecision(False, _count_members(peers), f"{name} has not come back: {reason}.")


def _find_peer(peers: Iterable[Peer], name: str) -> Optional[Peer]:
    return next((peer for peer in peers if peer.name == name), None)


def _count_healthy(voters: Iterable[Peer]) -> int:
    return sum(peer.healthy for peer in voters)


def _count_members(
    peers: Sequence[Peer], *, voters_after: Optional[int] = None, healthy_after: Optional[int] = None
) -> MemberCounts:
    """Count the members. The numbers after the change default to the current ones."""
    voters = _list_voters(peers)
    healthy = _count_healthy(voters)
    if voters_after is None:
        voters_after = len(voters)
    if healthy_after is None:
        healthy_after = healthy
    return MemberCounts(
        voters=len(voters),
        healthy=healthy,
        learners=len(peers) - len(voters),
        quorum=compute_quorum(len(voters)),
        voters_after=voters_after,
        healthy_after=healthy_after,
        quorum_after=compute_quorum(voters_after),
    )


def _describe_health(peers: Sequence[Peer]) -> str:
    voters = _list_voters(peers)
    names = _join_names([voter.name for voter in voters])
    majority = compute_quorum(len(voters))
    unhealthy = [voter for voter in voters if not voter.healthy]
    if len(voters) == 1 and not unhealthy:
        return f"the only voter ({names}) is healthy, and quorum is 1"
    if not unhealthy:
        return f"all {len(voters)} voters ({names}) are healthy, and quorum is {majority}"

    causes = ", ".join(f"{voter.name} is not ({voter.cause or 'no cause given'})" for voter in unhealthy)
    healthy = _count_healthy(voters)
    verb = "is" if healthy == 1 else "are"
    return f"of {len(voters)} voters ({names}) {healthy} {verb} healthy, {causes}, and quorum is {majority}"


def _describe_remaining(count: int) -> str:
    return f"{count} {'remains' if count == 1 else 'remain'}"


def _describe_members(peers: Sequence[Peer]) -> str:
    names = [peer.name for peer in peers]
    return f"the members are {_join_names(names)}"


def _suggest_repair(voters: Iterable[Peer]) -> str:
    unhealthy = [peer.name for peer in voters if not peer.healthy]
    return f"Bring back {_join_names(unhealthy)} first" if unhealthy else "Add a member first"


def _join_names(names: Sequence[str]) -> str:
    if len(names) > 1:
        return ", ".join(names[:-1]) + " and " + names[-1]
    return "".join(names) or "none"
