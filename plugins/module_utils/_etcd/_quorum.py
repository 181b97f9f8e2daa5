# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: whether etcd keeps its quorum if one member is stopped, removed or added now.

The voters come from etcd's member list, never from the inventory. Each member reports its own health.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Sequence
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model

RESTART, REMOVE, ADD, CONFIRM, CONNECT = "restart", "remove", "add", "confirm", "connect"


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
class Counts:
    """The numbers of members behind a decision, now and after the change."""

    voters: int
    healthy: int
    learners: int
    quorum: int
    voters_after: int
    healthy_after: int
    quorum_after: int


@dataclasses.dataclass(frozen=True)
class Decision:
    """Whether the change is allowed, the numbers behind that, and an explanation for the user."""

    allowed: bool
    counts: Counts
    explanation: str


def quorum(voters: int) -> int:
    """Number of voters that must agree."""
    return voters // 2 + 1


def voters_of(peers: Iterable[Peer]) -> list[Peer]:
    return [peer for peer in peers if not peer.learner]


def may_restart(peers: Sequence[Peer], name: str, *, alarms: Sequence[str] = (), downtime: int = 0) -> Decision:
    """Whether this member may be restarted now.

    Args:
        peers: all members.
        name: the member to restart.
        alarms: active alarms, each with its member.
        downtime: accept that etcd is down during the restart if it has at most this many voters. With one or two voters it cannot be avoided.
    """
    peer, voters = _find(peers, name), voters_of(peers)
    if peer is None:
        return _decision(False, peers, f"{name} may not be stopped as a member: {_member_names(peers)}")
    if peer.learner:
        return _decision(True, peers, f"{name} may be stopped: it is a learner and has no vote.")
    # An unhealthy member may only be slow, or have a new address, and still be needed for quorum. So the others must have quorum without it.
    healthy_without = _healthy(voters) - peer.healthy
    after = _counts(peers, healthy_after=healthy_without)
    # NOSPACE does not prevent the restart of an unhealthy member, which may repair it. CORRUPT prevents every restart.
    if [alarm for alarm in alarms if peer.healthy or alarm.startswith(_model.CORRUPT)]:
        return Decision(
            False,
            after,
            f"{name} may not be stopped: there are alarms: {', '.join(alarms)}. Run the playbook maintain_etcd first.",
        )
    if healthy_without >= quorum(len(voters)):
        return Decision(
            True, after, f"{name} may be stopped: {_voter_health(peers)}; without {name} {_remaining(healthy_without)}."
        )
    if len(voters) == 1 or (len(voters) == 2 and healthy_without == 1 and peer.healthy):
        if len(voters) <= downtime:
            return Decision(
                True,
                after,
                f"{name} may be stopped: the cluster is down during the restart, which was accepted. {_voter_health(peers)}.",
            )
        reason = f"{_voter_health(peers)}, so the cluster is down while {name} is. Accept the downtime explicitly, or add members first"
    else:
        reason = f"{_voter_health(peers)}; without {name} {_remaining(healthy_without)}. {_bring_back(voter for voter in voters if voter is not peer)}"
    return Decision(False, after, f"{name} may not be stopped: {reason}.")


def may_remove(peers: Sequence[Peer], name: str, *, force: bool = False) -> Decision:
    """Whether this member may be removed now. One of two members may be removed only with force."""
    peer, voters = _find(peers, name), voters_of(peers)
    if peer is None:
        return _decision(True, peers, f"There is no member {name} to remove: {_voter_health(peers)}.")
    if peer.learner:
        return _decision(True, peers, f"{name} may be removed: it is a learner and has no vote.")
    left = len(voters) - 1
    healthy = _healthy(voters) - (1 if peer.healthy else 0)
    after = _counts(peers, voters_after=left, healthy_after=healthy)
    if left == 0:
        reason = (
            "it is the only voter, and without it there is no cluster. To delete the cluster, run the playbook reset"
        )
    elif healthy < quorum(left):
        others = [other for other in voters if other is not peer]
        reason = f"{_voter_health(peers)}; of the {left} left {healthy} would be healthy, and their quorum is {quorum(left)}. {_bring_back(others)}"
    elif len(voters) == 2 and not force:
        reason = f"{_voter_health(peers)}, and if the other one fails during the change, etcd has no quorum. Add a member first, or force it"
    else:
        return Decision(
            True,
            after,
            f"{name} may be removed: {_voter_health(peers)}; of the {left} left {healthy} are healthy, and their quorum is {quorum(left)}.",
        )
    return Decision(False, after, f"{name} may not be removed: {reason}.")


def may_remove_all(peers: Sequence[Peer], names: Sequence[str], *, force: bool = False) -> Decision:
    """Whether all these members may be removed now, one after the other. The first one that may not be removed decides."""
    decision = may_remove(peers, names[0], force=force)
    left = [peer for peer in peers if peer.name != names[0]]
    return may_remove_all(left, names[1:], force=force) if decision.allowed and names[1:] else decision


def may_add(peers: Sequence[Peer], name: str) -> Decision:
    """Whether a member may be added now. It joins as a learner."""
    voters = voters_of(peers)
    learners = [peer.name for peer in peers if peer.learner and peer.name != name]
    after = _counts(peers, voters_after=len(voters) + 1, healthy_after=_healthy(voters) + 1)
    if _healthy(voters) < len(voters):
        reason = f"{_voter_health(peers)}, and members are added only while all are. {_bring_back(voters)}, or remove the members that do not come back"
        return Decision(False, after, f"{name} may not be added: {reason}.")
    if learners:
        return Decision(
            False,
            after,
            f"{name} may not be added: {_names(learners)} is still a learner, and only one member changes at a time.",
        )
    return Decision(
        True,
        after,
        f"{name} may be added: {_voter_health(peers)}. It joins as a learner, and is promoted when it has caught up.",
    )


def confirm(peers: Sequence[Peer], name: str, alarms: Sequence[str] = ()) -> Decision:
    """Whether this member is healthy again after a restart, so that the next member may be restarted."""
    peer, healthy = _find(peers, name), [peer for peer in voters_of(peers) if peer.healthy]
    reported = {(peer.leader, peer.term) for peer in healthy}
    if peer is None:
        reason = _member_names(peers)
    elif peer.learner:
        reason = "it is still a learner"
    elif not peer.healthy:
        reason = f"it is not ready ({peer.cause})"
    elif len(reported) > 1:
        reason = "the members do not agree: " + "; ".join(
            f"{peer.name} knows leader {peer.leader:x} in term {peer.term}" for peer in healthy
        )
    elif not peer.leader:
        reason = "no member knows a leader"
    elif alarms:
        reason = f"there are alarms: {', '.join(alarms)}. Run the playbook maintain_etcd first"
    else:
        return _decision(
            True,
            peers,
            f"{name} is back: {_voter_health(peers)}, and they agree on leader {peer.leader:x} in term {peer.term}.",
        )
    return _decision(False, peers, f"{name} has not come back: {reason}.")


def _find(peers: Iterable[Peer], name: str) -> Optional[Peer]:
    return next((peer for peer in peers if peer.name == name), None)


def _healthy(voters: Iterable[Peer]) -> int:
    return sum(peer.healthy for peer in voters)


def _decision(allowed: bool, peers: Sequence[Peer], explanation: str) -> Decision:
    return Decision(allowed, _counts(peers), explanation)


def _counts(
    peers: Sequence[Peer], *, voters_after: Optional[int] = None, healthy_after: Optional[int] = None
) -> Counts:
    voters = voters_of(peers)
    healthy = _healthy(voters)
    count = len(voters) if voters_after is None else voters_after
    return Counts(
        voters=len(voters),
        healthy=healthy,
        learners=len(peers) - len(voters),
        quorum=quorum(len(voters)),
        voters_after=count,
        healthy_after=healthy if healthy_after is None else healthy_after,
        quorum_after=quorum(count),
    )


def _voter_health(peers: Sequence[Peer]) -> str:
    voters = voters_of(peers)
    names = _names(peer.name for peer in voters)
    if len(voters) == 1 and voters[0].healthy:
        return f"the only voter ({names}) is healthy, and quorum is 1"
    if all(peer.healthy for peer in voters):
        return f"all {len(voters)} voters ({names}) are healthy, and quorum is {quorum(len(voters))}"
    unhealthy = ", ".join(
        f"{peer.name} is not ({peer.cause or 'no cause given'})" for peer in voters if not peer.healthy
    )
    healthy = _healthy(voters)
    return f"of {len(voters)} voters ({names}) {healthy} {'is' if healthy == 1 else 'are'} healthy, {unhealthy}, and quorum is {quorum(len(voters))}"


def _remaining(count: int) -> str:
    return f"{count} {'remains' if count == 1 else 'remain'}"


def _member_names(peers: Sequence[Peer]) -> str:
    return f"the members are {_names(peer.name for peer in peers)}"


def _bring_back(voters: Iterable[Peer]) -> str:
    unhealthy = [peer.name for peer in voters if not peer.healthy]
    return f"Bring back {_names(unhealthy)} first" if unhealthy else "Add a member first"


def _names(names: Iterable[str]) -> str:
    found = list(names)
    return " and ".join([", ".join(found[:-1]), found[-1]]) if len(found) > 1 else "".join(found) or "none"
