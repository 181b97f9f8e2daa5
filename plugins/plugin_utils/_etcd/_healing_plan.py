# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which members of etcd are replaced by spares, and when.

Each member is queried on its own host for its view of the cluster. A member is dead if its process answers none of the others. It does not matter whether the
control node can reach it.
"""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

NOTHING, WAIT, HEAL, REFUSE, CANCEL = "nothing", "wait", "heal", "refuse", "cancel"
DAY = 86400.0
# Ansible puts this before the message of a connection error.
WRAPPED = "Task failed: "


@dataclasses.dataclass(frozen=True)
class Entry:
    """A member of etcd, as another member sees it."""

    identity: str
    voter: bool
    live: bool
    healthy: bool
    cause: str = ""
    version: str = ""


@dataclasses.dataclass(frozen=True)
class View:
    """The cluster as one member sees it: the cluster ID, and the members by name. The members are None if it gave no answer.

    C(has_host) says whether its host has answered, and C(damage) what shows there that its data is damaged.
    """

    cluster: str = ""
    entries: Optional[Mapping[str, Entry]] = None
    cause: str = ""
    has_host: bool = dataclasses.field(default=False, compare=False)
    damage: str = ""


@dataclasses.dataclass(frozen=True)
class State:
    """The cluster as a majority of the voters sees it.

    Attributes:
        problem: why the state is unknown. All other attributes are empty then.
        transient: whether the problem goes away by itself.
        entries: the members by name. One is live if any view says so, and healthy only if all views say so.
        dead: voters whose process answers no other member.
        unhealthy: voters that answer, but do not serve linearizable reads.
        answered: voters that the control node has asked on their own hosts.
        cluster: the ID of the cluster.
    """

    problem: str = ""
    transient: bool = False
    entries: Mapping[str, Entry] = dataclasses.field(default_factory=dict)
    dead: tuple[str, ...] = ()
    unhealthy: tuple[str, ...] = ()
    answered: tuple[str, ...] = ()
    cluster: str = ""

    def key(self, name: str) -> str:
        """What identifies the machine that replaces a member. Every run on every control node computes the same, so it must never change."""
        return hashlib.sha256(f"{self.cluster} {self.entries[name].identity}".encode()).hexdigest()[:16]


@dataclasses.dataclass(frozen=True)
class Limits:
    """Limits for automatic healing. All are zero if a user runs the playbook heal.

    Attributes:
        after: seconds that a member has to be dead before it is replaced.
        cooldown: seconds from the start of one healing to the next.
        per_day: maximum number of healings in 24 hours; 0 for no limit.
    """

    after: float = 0.0
    cooldown: float = 0.0
    per_day: int = 0


@dataclasses.dataclass(frozen=True)
class Memory:
    """What is stored from one check to the next. Times are seconds since the epoch.

    Attributes:
        looked: when a majority was last reachable.
        since: for each dead member, since when every check has found it dead.
        attempts: when healings were started.
        unfinished: spares whose healing was started, and has not come to its last step.
        provided: keys of the dead members for which the hook new_spare has run to its end.
        rejoins: when heal began to let a member with damaged data join again, by its component and name.
        rejoining: those of them that have not come to the last step.
    """

    looked: float = 0.0
    since: Mapping[str, float] = dataclasses.field(default_factory=dict)
    attempts: tuple[float, ...] = ()
    unfinished: tuple[str, ...] = ()
    provided: tuple[str, ...] = ()
    rejoins: Mapping[str, tuple[float, ...]] = dataclasses.field(default_factory=dict)
    rejoining: tuple[str, ...] = ()

    def as_data(self) -> dict[str, Any]:
        lists = {"attempts": list(self.attempts), "unfinished": list(self.unfinished), "provided": list(self.provided)}
        rejoins = {
            "rejoins": {key: list(times) for key, times in self.rejoins.items()},
            "rejoining": list(self.rejoining),
        }
        return {"looked": self.looked, "since": dict(self.since), **lists, **rejoins}

    @staticmethod
    def of(data: Any) -> Memory:
        """Read stored data. If it is damaged, the memory is empty, and the waiting time starts again."""
        try:
            return Memory(
                looked=float(data["looked"]),
                since={str(name): float(time) for name, time in data["since"].items()},
                attempts=tuple(sorted(float(time) for time in data["attempts"])),
                unfinished=tuple(str(name) for name in data.get("unfinished", ())),
                provided=tuple(str(key) for key in data.get("provided", ())),
                rejoins={str(key): tuple(map(float, times)) for key, times in data.get("rejoins", {}).items()},
                rejoining=tuple(str(key) for key in data.get("rejoining", ())),
            )
        except (AttributeError, KeyError, TypeError, ValueError):
            return Memory()


@dataclasses.dataclass(frozen=True)
class Decision:
    """What to do now, with which members, and why. C(need_machine) are those for which the hook new_spare has to make a spare first."""

    action: str
    reason: str
    members: tuple[str, ...] = ()
    need_machine: tuple[str, ...] = ()


def view_of(answer: Any) -> View:
    """The view in a result of the module etcd_info. A host that could not be asked gives a view without members."""
    if not isinstance(answer, Mapping) or not answer.get("reachable"):
        found = answer if isinstance(answer, Mapping) else {}
        cause = str(found.get("cause") or found.get("msg") or "it could not be asked")
        damage = one_line(str(found.get("damage") or ""))
        cause = f"its data is damaged: {damage}" if damage else cause.removeprefix(WRAPPED)
        return View(cause=cause, has_host="reachable" in found, damage=damage)
    entries = {
        str(one["name"] or one["id"]): Entry(
            str(one["id"]),
            not one["learner"],
            bool(one["live"]),
            bool(one["healthy"]),
            str(one["cause"]),
            one.get("version") or "",
        )
        for one in answer["members"]
    }
    return View(cluster=str(answer["cluster_id"]), entries=entries, has_host=True)


def state(views: Mapping[str, View]) -> State:
    """Combine the views of all members."""
    reachable = {name: view for name, view in views.items() if view.entries is not None}
    unreachable = "; ".join(f"{name}: {view.cause}" for name, view in sorted(views.items()) if view.entries is None)
    if not reachable:
        return State(
            problem=f"No etcd member answers through the quorum ({unreachable}). Without quorum no member is replaced. Start the hosts that are "
            "down, and run site. If the data of most members is lost, run the playbook restore."
        )
    # Compare IDs and not names: a new member has no name until it has started, and the views may be older or newer than that.
    lists = {
        (view.cluster, frozenset((one.identity, one.voter) for one in (view.entries or {}).values()))
        for view in reachable.values()
    }
    if len(lists) > 1:
        return State(
            problem=f"The members {', '.join(sorted(reachable))} do not agree on the member list, which is just changing.",
            transient=True,
        )
    merged = _merge([view.entries or {} for view in reachable.values()])
    voters = sorted(name for name, one in merged.items() if one.voter)
    asked = [name for name in voters if name in reachable]
    if len(asked) < _quorum.quorum(len(voters)):
        return State(
            problem=(
                f"Of {len(voters)} voters ({', '.join(voters)}) only {', '.join(asked) or 'none'} could be asked, and {_quorum.quorum(len(voters))} are a "
                f"majority ({unreachable}). Nothing is replaced without a majority."
            )
        )
    dead = tuple(name for name in voters if not merged[name].live)
    unhealthy = tuple(name for name in voters if merged[name].live and not merged[name].healthy)
    return State(entries=merged, dead=dead, unhealthy=unhealthy, answered=tuple(asked), cluster=lists.pop()[0])


def _merge(views: Sequence[Mapping[str, Entry]]) -> dict[str, Entry]:
    """Merge the views into one entry for each member: dead only if all views say so, and healthy only if all say so."""
    found: dict[str, Entry] = {}
    for name, first in views[0].items():
        all_of = [one for view in views for one in view.values() if one.identity == first.identity]
        cause = next((one.cause for one in all_of if one.cause), "")
        found[name] = dataclasses.replace(
            first, live=any(one.live for one in all_of), healthy=all(one.healthy for one in all_of), cause=cause
        )
    return found


def remember(memory: Memory, seen: State, *, now: float, gap: float, damaged: Collection[str] = ()) -> Memory:
    """Update the memory after a check.

    Args:
        memory: the memory of the last check.
        seen: the state that this check found.
        now: the time.
        gap: seconds between two checks after which the waiting time starts again, since a member may have been alive in between.
        damaged: keys of members that are not among the dead ones, but have a waiting time too.
    """
    if seen.problem:
        return memory
    continued = 0 <= now - memory.looked <= gap
    since = {name: min(memory.since.get(name, now), now) if continued else now for name in (*seen.dead, *damaged)}
    attempts = tuple(time for time in memory.attempts if 0 <= now - time < DAY)
    provided = tuple(key for key in map(seen.key, seen.dead) if key in memory.provided)
    return dataclasses.replace(memory, looked=now, since=since, attempts=attempts, provided=provided)


def decide(
    seen: State,
    *,
    memory: Memory,
    limits: Limits,
    now: float,
    members: Sequence[str],
    spares: Sequence[str],
    replaced: Mapping[str, str],
    has_hook: bool = False,
) -> Decision:
    """Decide what to do after a check.

    Args:
        seen: the state that the check found.
        memory: the memory, already updated with this check.
        limits: the limits for automatic healing.
        now: the time.
        members: members by the inventory and the record of replacements.
        spares: the unused spares.
        replaced: recorded replacements that are not in the inventory yet: the spare of each replaced member. Some may be unfinished.
        has_hook: whether the hook new_spare can make spares.
    """
    if seen.problem:
        return Decision(WAIT if seen.transient else REFUSE, seen.problem)
    unfinished = {
        member: spare for member, spare in replaced.items() if spare in members and not _is_voter(seen, spare)
    }
    back = tuple(member for member in unfinished if member in seen.entries and seen.entries[member].live)
    if back:
        return Decision(CANCEL, f"{_names(back)} answers again before a spare took its place, so it stays.", back)
    if unfinished:
        continuation = Decision(
            HEAL, f"An earlier run was interrupted: {_pairs(unfinished)}.", tuple(sorted(unfinished))
        )
        # Do not wait for the cooldown: until this replacement is finished, etcd lacks a member.
        return _apply_limits(dataclasses.replace(limits, cooldown=0), memory, now, continuation)
    if last_steps := promoted(seen, memory=memory, replaced=replaced):
        reason = f"An earlier run was interrupted after the promotion: {_pairs(last_steps)}."
        # The interrupted healing does not count against the limit, but a last step that fails is not tried for ever.
        allowed = Limits(per_day=limits.per_day + 1 if limits.per_day else 0)
        return _apply_limits(allowed, memory, now, Decision(HEAL, reason, tuple(sorted(last_steps))))
    if not seen.dead:
        return Decision(NOTHING, _health_summary(seen))
    unknown = [name for name in seen.dead if name not in members]
    if unknown:
        return Decision(
            REFUSE,
            f"{_names(unknown)} does not answer, and is not a member in the inventory. Remove it from etcd, or add it to the inventory.",
        )
    return _replace(seen, memory=memory, limits=limits, now=now, spares=spares, has_hook=has_hook)


def promoted(seen: State, *, memory: Memory, replaced: Mapping[str, str]) -> dict[str, str]:
    """Replacements whose spare votes, and whose further steps are missing. These may restart the spare, so they wait until all members are healthy."""
    if not all(one.voter and one.healthy for one in seen.entries.values()):
        return {}
    return {
        member: spare for member, spare in replaced.items() if spare in memory.unfinished and spare in seen.answered
    }


def _replace(
    seen: State, *, memory: Memory, limits: Limits, now: float, spares: Sequence[str], has_hook: bool
) -> Decision:
    waited = {name: now - memory.since.get(name, now) for name in seen.dead}
    recent = [name for name in seen.dead if waited[name] < limits.after]
    if recent:
        shown = ", ".join(f"{name} for {waited[name]:.0f} s" for name in seen.dead)
        return Decision(WAIT, f"No answer from {shown}. A member is replaced after {limits.after:.0f} s.", seen.dead)
    problem = _quorum_problem(seen)
    if problem:
        return Decision(REFUSE, problem, seen.dead)
    causes = "; ".join(f"{name}: {seen.entries[name].cause or 'no answer'}" for name in seen.dead)
    lacking = max(0, len(seen.dead) - len(spares))
    provided = [name for name in seen.dead if seen.key(name) in memory.provided]
    need_machine = tuple(name for name in seen.dead if has_hook and name not in provided)[:lacking]
    if lacking and not need_machine:
        left = (
            f"the group etcd_spares has {_names(spares)} left" if spares else "the group etcd_spares has no host left"
        )
        made = (
            f" The hook new_spare has run for {_names(provided)}, and does not run again: look for its machine."
            if provided
            else ""
        )
        return Decision(
            REFUSE,
            f"{_names(seen.dead)} would be replaced, but {left}.{made} Add a host to the group. Causes: {causes}.",
            seen.dead,
        )
    first = f" The hook new_spare makes a spare for {_names(need_machine)} first." if need_machine else ""
    reason = f"{_names(seen.dead)} is dead ({causes}), and the others keep their quorum.{first}"
    return _apply_limits(limits, memory, now, Decision(HEAL, reason, seen.dead, need_machine))


def _apply_limits(limits: Limits, memory: Memory, now: float, wanted: Decision) -> Decision:
    """The wanted healing if the limits allow it now, or else the decision to wait or to refuse."""
    recent = [time for time in memory.attempts if 0 <= now - time < DAY]
    if limits.per_day and len(recent) >= limits.per_day:
        reason = f"{wanted.reason} But {len(recent)} healings were begun in the last 24 h, and no more than {limits.per_day} are allowed."
        return Decision(REFUSE, f"{reason} Find the cause, then run the playbook heal yourself.", wanted.members)
    if recent and now - recent[-1] < limits.cooldown:
        return Decision(
            WAIT,
            f"{wanted.reason} But the last healing began {now - recent[-1]:.0f} s ago; the cooldown is {limits.cooldown:.0f} s.",
            wanted.members,
        )
    return wanted


def _quorum_problem(seen: State) -> str:
    """Why the dead members cannot be removed one after the other; empty if they can."""
    left = dict(seen.entries)
    for name in seen.dead:
        decision = _quorum.may_remove(_peers(left), name)
        if not decision.allowed:
            return decision.explanation
        del left[name]
    if seen.unhealthy:
        return f"{_names(seen.unhealthy)} answers, but not through the quorum, and etcd adds members only while all others are healthy."
    return ""


def _peers(entries: Mapping[str, Entry]) -> list[_quorum.Peer]:
    return [
        _quorum.Peer(name, learner=not one.voter, healthy=one.healthy, cause=one.cause)
        for name, one in sorted(entries.items())
    ]


def version_problem(seen: State, wanted: str) -> str:
    """Why a spare may not join with the wanted version of etcd; empty if it may. Its minor version must be that of a running member."""
    running = sorted({one.version for one in seen.entries.values() if one.live and one.version})
    if not running or _version.parse(wanted).minor_version in {
        _version.parse(version).minor_version for version in running
    }:
        return ""
    return (
        f"The inventory or cluster_versions.txt says etcd {wanted}, but {', '.join(running)} runs, and healing does not change versions. "
        "Run the playbook upgrade, or set etcd in cluster_versions to the version that runs."
    )


def _is_voter(seen: State, name: str) -> bool:
    return name in seen.entries and seen.entries[name].voter


def _health_summary(seen: State) -> str:
    voters = [name for name, one in sorted(seen.entries.items()) if one.voter]
    words = f"All voters ({', '.join(voters)}) answer"
    return (
        f"{words}, but {_names(seen.unhealthy)} not through the quorum. Check the etcd journal there."
        if seen.unhealthy
        else f"{words}."
    )


def pair(
    dead: Sequence[str], *, candidates: Mapping[str, str], zones: Mapping[str, str], fixed: Mapping[str, str]
) -> tuple[dict[str, str], str]:
    """Choose a spare for each dead member, in the same zone if possible. Returns the pairs, and the error if there are too few spares.

    Args:
        dead: members to replace.
        candidates: the spares that were checked, each with the reason why it cannot be used; empty if it can.
        zones: zone of each host.
        fixed: pairs that an earlier run has chosen. If such a spare has failed too, another one replaces it.
    """
    free = sorted(name for name, problem in candidates.items() if not problem and name not in fixed.values())
    pairs: dict[str, str] = {}
    for name in dead:
        earlier = fixed.get(name, "")
        if earlier and not candidates.get(earlier, "it could not be observed"):
            pairs[name] = earlier
            continue
        chosen = min(free, key=lambda spare: (zones.get(spare, "") != zones.get(name, ""), spare), default="")
        if not chosen:
            unusable = "; ".join(f"{spare}: {problem}" for spare, problem in sorted(candidates.items()) if problem)
            return (
                {},
                f"There is no usable spare for {name}{f' ({unusable})' if unusable else ''}. Repair the hosts of the group etcd_spares, or add one.",
            )
        free.remove(chosen)
        pairs[earlier or name] = chosen
    return pairs, ""


def _pairs(pairs: Mapping[str, str]) -> str:
    return ", ".join(f"{member} is replaced by {spare}" for member, spare in sorted(pairs.items()))


def _names(names: Sequence[str]) -> str:
    return " and ".join(names)
