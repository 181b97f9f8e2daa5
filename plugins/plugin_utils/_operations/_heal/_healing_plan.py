# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which members of etcd are replaced by spares, and when.

Each member is queried on its own host for its view of the cluster. A member is dead if its process answers none of the
others. It does not matter whether the control node can reach it.
"""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Optional

from ....module_utils import _version
from ....module_utils._etcd import _quorum
from ....module_utils._problem import to_one_line

# The actions of a decision.
NOTHING = "nothing"
WAIT = "wait"
HEAL = "heal"
REFUSE = "refuse"
CANCEL = "cancel"

DAY = 86400.0
# Ansible puts this before the message of a connection error.
_ANSIBLE_ERROR_PREFIX = "Task failed: "


@dataclasses.dataclass(frozen=True)
class MemberEntry:
    """A member of etcd, as another member sees it."""

    identity: str
    voter: bool
    live: bool
    healthy: bool
    cause: str = ""
    version: str = ""


@dataclasses.dataclass(frozen=True)
class MemberView:
    """The cluster as one member sees it.

    Attributes:
        cluster: the ID of the cluster.
        entries: the members by name; None if this member gave no answer.
        cause: why it gave no answer.
        is_host_reachable: whether its host has answered.
        damage: the evidence on that host that its data is damaged.
    """

    cluster: str = ""
    entries: Optional[Mapping[str, MemberEntry]] = None
    cause: str = ""
    is_host_reachable: bool = dataclasses.field(default=False, compare=False)
    damage: str = ""


@dataclasses.dataclass(frozen=True)
class MajorityView:
    """The cluster as a majority of the voters sees it.

    Attributes:
        problem: why the state is unknown. All other attributes are empty then.
        transient: whether the problem goes away by itself.
        entries: the members by name. One is live if any view says so, and healthy only if all views say so.
        dead: voters whose process answers no other member.
        unhealthy: voters that answer, but do not serve linearizable reads.
        answered: voters that the control node has asked on their own hosts.
        cluster: the ID of the cluster.
        in_maintenance: members that are out for maintenance. They count as neither dead nor unhealthy.
    """

    problem: str = ""
    transient: bool = False
    entries: Mapping[str, MemberEntry] = dataclasses.field(default_factory=dict)
    dead: tuple[str, ...] = ()
    unhealthy: tuple[str, ...] = ()
    answered: tuple[str, ...] = ()
    cluster: str = ""
    in_maintenance: tuple[str, ...] = ()

    def compute_machine_key(self, name: str) -> str:
        """Compute the key that identifies the machine which replaces a member.

        Every run on every control node has to compute the same key, so the formula must never change.
        """
        member = f"{self.cluster} {self.entries[name].identity}"
        return hashlib.sha256(member.encode()).hexdigest()[:16]


@dataclasses.dataclass(frozen=True)
class HealingLimits:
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
class HealingMemory:
    """What is stored from one check to the next. Times are seconds since the epoch.

    Attributes:
        looked: when a majority was last reachable.
        since: for each dead member, since when every check has found it dead.
        attempts: when healings were started.
        unfinished: spares whose healing was started, and has not come to its last step.
        provided: machine keys of the dead members for which the hook new_spare has run to its end.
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

    def to_dict(self) -> dict[str, Any]:
        return {
            "looked": self.looked,
            "since": dict(self.since),
            "attempts": list(self.attempts),
            "unfinished": list(self.unfinished),
            "provided": list(self.provided),
            "rejoins": {key: list(times) for key, times in self.rejoins.items()},
            "rejoining": list(self.rejoining),
        }

    @staticmethod
    def from_dict(data: Any) -> HealingMemory:
        """Read stored data. If it is damaged, the memory is empty, and the waiting time starts again."""
        try:
            return HealingMemory(
                looked=float(data["looked"]),
                since={str(name): float(time) for name, time in data["since"].items()},
                attempts=tuple(sorted(float(time) for time in data["attempts"])),
                unfinished=tuple(str(name) for name in data.get("unfinished", ())),
                provided=tuple(str(key) for key in data.get("provided", ())),
                rejoins={str(key): tuple(map(float, times)) for key, times in data.get("rejoins", {}).items()},
                rejoining=tuple(str(key) for key in data.get("rejoining", ())),
            )
        except (AttributeError, KeyError, TypeError, ValueError):
            return HealingMemory()


@dataclasses.dataclass(frozen=True)
class HealingDecision:
    """What to do now, with which members, and why.

    C(need_machine) are those for which the hook new_spare has to make a spare first.
    """

    action: str
    reason: str
    members: tuple[str, ...] = ()
    need_machine: tuple[str, ...] = ()


def parse_view(answer: Any) -> MemberView:
    """Parse a result of the module etcd_info. A host that could not be asked gives a view without members."""
    if not isinstance(answer, Mapping):
        return _parse_failure({})
    if not answer.get("reachable"):
        return _parse_failure(answer)

    entries = {}
    for member in answer["members"]:
        name = str(member["name"] or member["id"])
        entries[name] = MemberEntry(
            identity=str(member["id"]),
            voter=not member["learner"],
            live=bool(member["live"]),
            healthy=bool(member["healthy"]),
            cause=str(member["cause"]),
            version=member.get("version") or "",
        )
    return MemberView(cluster=str(answer["cluster_id"]), entries=entries, is_host_reachable=True)


def _parse_failure(answer: Mapping[str, Any]) -> MemberView:
    damage = to_one_line(str(answer.get("damage") or ""))
    if damage:
        cause = f"its data is damaged: {damage}"
    else:
        message = str(answer.get("cause") or answer.get("msg") or "it could not be asked")
        cause = message.removeprefix(_ANSIBLE_ERROR_PREFIX)
    return MemberView(cause=cause, is_host_reachable="reachable" in answer, damage=damage)


def merge_views(views: Mapping[str, MemberView]) -> MajorityView:
    """Combine the views of all members. The result has a problem unless a majority answers, and all answers agree."""
    answers = {name: view.entries for name, view in views.items() if view.entries is not None}
    failures = "; ".join(f"{name}: {view.cause}" for name, view in sorted(views.items()) if view.entries is None)
    if not answers:
        problem = (
            "No etcd member answers through the quorum. Without quorum no member is replaced. "
            "Start the hosts that are down, and run site. "
            "If the data of most members is lost, run the playbook restore with -e restore_from=members. "
            f"Causes: {failures}"
        )
        return MajorityView(problem=problem)

    cluster_ids = {views[name].cluster for name in answers}
    memberships = {_get_membership(entries) for entries in answers.values()}
    if len(cluster_ids) > 1 or len(memberships) > 1:
        problem = f"The members {', '.join(sorted(answers))} do not agree on the member list, which is changing now."
        return MajorityView(problem=problem, transient=True)

    entries = _merge_entries(list(answers.values()))
    voters = sorted(name for name, entry in entries.items() if entry.voter)
    answered = tuple(name for name in voters if name in answers)
    majority = _quorum.compute_quorum(len(voters))
    if len(answered) < majority:
        problem = (
            f"Of {len(voters)} voters ({', '.join(voters)}) only {', '.join(answered) or 'none'} could be asked, "
            f"and {majority} are a majority ({failures}). Nothing is replaced without a majority."
        )
        return MajorityView(problem=problem)

    dead = tuple(name for name in voters if not entries[name].live)
    unhealthy = tuple(name for name in voters if entries[name].live and not entries[name].healthy)
    return MajorityView(entries=entries, dead=dead, unhealthy=unhealthy, answered=answered, cluster=cluster_ids.pop())


def _get_membership(entries: Mapping[str, MemberEntry]) -> frozenset[tuple[str, bool]]:
    """Return the part of a member list on which all views have to agree: the IDs, and which of them vote.

    Names are left out. A new member has none until it has started, and a view may be older or newer than that.
    """
    return frozenset((entry.identity, entry.voter) for entry in entries.values())


def _merge_entries(member_lists: Sequence[Mapping[str, MemberEntry]]) -> dict[str, MemberEntry]:
    """Return one entry for each member: dead only if all lists say so, and healthy only if all say so."""
    all_entries: list[MemberEntry] = []
    for member_list in member_lists:
        all_entries.extend(member_list.values())

    merged = {}
    for name, first_entry in member_lists[0].items():
        entries = [entry for entry in all_entries if entry.identity == first_entry.identity]
        merged[name] = dataclasses.replace(
            first_entry,
            live=any(entry.live for entry in entries),
            healthy=all(entry.healthy for entry in entries),
            cause=next((entry.cause for entry in entries if entry.cause), ""),
        )
    return merged


def set_aside(cluster: MajorityView, in_maintenance: Collection[str]) -> MajorityView:
    """Return the state in which nothing is wrong with the members that are out for maintenance."""
    return dataclasses.replace(
        cluster,
        dead=tuple(name for name in cluster.dead if name not in in_maintenance),
        unhealthy=tuple(name for name in cluster.unhealthy if name not in in_maintenance),
        in_maintenance=tuple(sorted(in_maintenance)),
    )


def update_memory(
    memory: HealingMemory, cluster: MajorityView, *, now: float, gap: float, damaged: Collection[str] = ()
) -> HealingMemory:
    """Update the memory after a check.

    Args:
        memory: the memory of the last check.
        cluster: the state that this check found.
        now: the time.
        gap: seconds between two checks after which the waiting time starts again, since a member may have been alive in
            between.
        damaged: keys of members that are not among the dead ones, but have a waiting time too.
    """
    if cluster.problem:
        return memory

    is_continuous = 0 <= now - memory.looked <= gap
    earlier_since = memory.since if is_continuous else {}
    since = {}
    for name in (*cluster.dead, *damaged):
        since[name] = min(earlier_since.get(name, now), now)

    attempts = _list_recent_attempts(memory, now)
    machine_keys = [cluster.compute_machine_key(name) for name in cluster.dead]
    provided = tuple(key for key in machine_keys if key in memory.provided)
    return dataclasses.replace(memory, looked=now, since=since, attempts=attempts, provided=provided)


def _list_recent_attempts(memory: HealingMemory, now: float) -> tuple[float, ...]:
    return tuple(time for time in memory.attempts if 0 <= now - time < DAY)


def decide(
    cluster: MajorityView,
    *,
    memory: HealingMemory,
    limits: HealingLimits,
    now: float,
    members: Sequence[str],
    spares: Sequence[str],
    replaced: Mapping[str, str],
    has_hook: bool = False,
) -> HealingDecision:
    """Decide what to do after a check.

    Args:
        cluster: the state that the check found.
        memory: the memory, already updated with this check.
        limits: the limits for automatic healing.
        now: the time.
        members: members by the inventory and the record of replacements.
        spares: the unused spares.
        replaced: recorded replacements that are not in the inventory yet: the spare of each replaced member. Some may
            be unfinished.
        has_hook: whether the hook new_spare can make spares.
    """
    if cluster.problem:
        action = WAIT if cluster.transient else REFUSE
        return HealingDecision(action, cluster.problem)

    unfinished = {
        member: spare for member, spare in replaced.items() if spare in members and not _is_voter(cluster, spare)
    }
    recovered = tuple(member for member in unfinished if member in cluster.entries and cluster.entries[member].live)
    if recovered:
        reason = f"{_join_names(recovered)} answers again before a spare took its place, so it stays."
        return HealingDecision(CANCEL, reason, recovered)
    if unfinished:
        reason = f"An earlier run was interrupted: {_describe_pairs(unfinished)}."
        healing = HealingDecision(HEAL, reason, tuple(sorted(unfinished)))
        # Do not wait for the cooldown: until this replacement is finished, etcd lacks a member.
        return _apply_limits(healing, dataclasses.replace(limits, cooldown=0), memory, now)

    almost_finished = find_promoted_spares(cluster, memory=memory, replaced=replaced)
    if almost_finished:
        reason = f"An earlier run was interrupted after the promotion: {_describe_pairs(almost_finished)}."
        healing = HealingDecision(HEAL, reason, tuple(sorted(almost_finished)))
        # The interrupted healing does not count against the limit, but a last step that fails is not tried for ever.
        per_day = limits.per_day + 1 if limits.per_day else 0
        return _apply_limits(healing, HealingLimits(per_day=per_day), memory, now)

    if not cluster.dead:
        return HealingDecision(NOTHING, _summarize_health(cluster))
    unknown = [name for name in cluster.dead if name not in members]
    if unknown:
        reason = (
            f"{_join_names(unknown)} does not answer, and is not a member in the inventory. "
            "Remove it from etcd, or add it to the inventory."
        )
        return HealingDecision(REFUSE, reason)
    return _decide_replacement(cluster, memory=memory, limits=limits, now=now, spares=spares, has_hook=has_hook)


def find_promoted_spares(
    cluster: MajorityView, *, memory: HealingMemory, replaced: Mapping[str, str]
) -> dict[str, str]:
    """Find the replacements whose spare votes, but whose further steps are missing.

    These steps may restart the spare, so none is returned until all members are healthy.
    """
    if not all(entry.voter and entry.healthy for entry in cluster.entries.values()):
        return {}
    unfinished_voters = set(memory.unfinished) & set(cluster.answered)
    return {member: spare for member, spare in replaced.items() if spare in unfinished_voters}


def _decide_replacement(
    cluster: MajorityView,
    *,
    memory: HealingMemory,
    limits: HealingLimits,
    now: float,
    spares: Sequence[str],
    has_hook: bool,
) -> HealingDecision:
    """Decide whether the dead members are replaced now."""
    dead = cluster.dead
    seconds_dead = {name: now - memory.since.get(name, now) for name in dead}
    if any(seconds < limits.after for seconds in seconds_dead.values()):
        durations = ", ".join(f"{name} for {seconds_dead[name]:.0f} s" for name in dead)
        return HealingDecision(
            WAIT, f"No answer from {durations}. A member is replaced after {limits.after:.0f} s.", dead
        )
    problem = _find_quorum_problem(cluster)
    if problem:
        return HealingDecision(REFUSE, problem, dead)

    missing_spares = max(0, len(dead) - len(spares))
    provided = [name for name in dead if cluster.compute_machine_key(name) in memory.provided]
    not_provided = [name for name in dead if name not in provided]
    need_machine = tuple(not_provided[:missing_spares]) if has_hook else ()
    if missing_spares and not need_machine:
        return HealingDecision(REFUSE, _explain_missing_spares(cluster, spares, provided), dead)

    reason = f"{_join_names(dead)} is dead ({_describe_causes(cluster)}), and the others keep their quorum."
    if need_machine:
        reason += f" The hook new_spare makes a spare for {_join_names(need_machine)} first."
    return _apply_limits(HealingDecision(HEAL, reason, dead, need_machine), limits, memory, now)


def _explain_missing_spares(cluster: MajorityView, spares: Sequence[str], provided: Sequence[str]) -> str:
    shortage = "the group etcd_spares has no host left"
    if spares:
        shortage = f"the group etcd_spares has {_join_names(spares)} left"
    reason = f"{_join_names(cluster.dead)} would be replaced, but {shortage}."
    if provided:
        reason += (
            f" The hook new_spare has run for {_join_names(provided)}, and does not run again: look for its machine."
        )
    return f"{reason} Add a host to the group. Causes: {_describe_causes(cluster)}."


def _describe_causes(cluster: MajorityView) -> str:
    return "; ".join(f"{name}: {cluster.entries[name].cause or 'no answer'}" for name in cluster.dead)


def _apply_limits(
    healing: HealingDecision, limits: HealingLimits, memory: HealingMemory, now: float
) -> HealingDecision:
    """Return the healing if the limits allow it now, or else the decision to wait or to refuse."""
    attempts = _list_recent_attempts(memory, now)
    if limits.per_day and len(attempts) >= limits.per_day:
        reason = (
            f"{healing.reason} But {len(attempts)} healings were begun in the last 24 h, "
            f"and no more than {limits.per_day} are allowed."
        )
        return HealingDecision(
            REFUSE, f"{reason} Find the cause, then run the playbook heal yourself.", healing.members
        )
    if attempts and now - attempts[-1] < limits.cooldown:
        reason = (
            f"{healing.reason} But the last healing began {now - attempts[-1]:.0f} s ago; "
            f"the cooldown is {limits.cooldown:.0f} s."
        )
        return HealingDecision(WAIT, reason, healing.members)
    return healing


def _find_quorum_problem(cluster: MajorityView) -> str:
    """Explain why the dead members cannot be removed one after the other. Return an empty string if they can."""
    remaining = dict(cluster.entries)
    for name in cluster.dead:
        decision = _quorum.may_remove(_list_peers(remaining), name)
        if not decision.allowed:
            return decision.explanation
        del remaining[name]
    if cluster.unhealthy:
        return (
            f"{_join_names(cluster.unhealthy)} answers, but not through the quorum, "
            "and etcd adds members only while all others are healthy."
        )
    return ""


def _list_peers(entries: Mapping[str, MemberEntry]) -> list[_quorum.Peer]:
    return [
        _quorum.Peer(name, learner=not entry.voter, healthy=entry.healthy, cause=entry.cause)
        for name, entry in sorted(entries.items())
    ]


def find_version_problem(cluster: MajorityView, wanted: str) -> str:
    """Explain why a spare may not join with the wanted version of etcd. Return an empty string if it may.

    Its minor version must be that of a running member.
    """
    running = sorted({entry.version for entry in cluster.entries.values() if entry.live and entry.version})
    if not running:
        return ""
    wanted_minor = _version.parse(wanted).minor_version
    running_minors = {_version.parse(version).minor_version for version in running}
    if wanted_minor in running_minors:
        return ""
    return (
        f"The inventory or cluster_versions.txt says etcd {wanted}, but {', '.join(running)} runs, "
        "and healing does not change versions. Run the playbook upgrade, "
        "or set etcd in cluster_versions to the version that runs."
    )


def _is_voter(cluster: MajorityView, name: str) -> bool:
    return name in cluster.entries and cluster.entries[name].voter


def _summarize_health(cluster: MajorityView) -> str:
    voters = sorted(name for name, entry in cluster.entries.items() if entry.voter)
    asked = [name for name in voters if name not in cluster.in_maintenance]
    summary = f"{'All' if asked == voters else 'The'} voters ({', '.join(asked)}) answer"
    if cluster.unhealthy:
        return f"{summary}, but {_join_names(cluster.unhealthy)} not through the quorum. Check the etcd journal there."
    return f"{summary}."


def assign_spares(
    dead: Sequence[str], *, candidates: Mapping[str, str], zones: Mapping[str, str], fixed: Mapping[str, str]
) -> tuple[dict[str, str], str]:
    """Choose a spare for each dead member, in the same zone if possible.

    Args:
        dead: members to replace.
        candidates: the spares that were checked, each with the reason why it cannot be used; empty if it can.
        zones: zone of each host.
        fixed: pairs that an earlier run has chosen. If such a spare has failed too, another one replaces it.

    Returns:
        The spare of each member, and an empty string. If there are too few spares, no pairs and the error.
    """
    usable = sorted(name for name, problem in candidates.items() if not problem)
    free = [name for name in usable if name not in fixed.values()]
    pairs: dict[str, str] = {}
    for name in dead:
        earlier_spare = fixed.get(name)
        if earlier_spare and earlier_spare in usable:
            pairs[name] = earlier_spare
            continue
        if not free:
            return {}, _explain_no_usable_spare(name, candidates)

        same_zone = [spare for spare in free if zones.get(spare, "") == zones.get(name, "")]
        spare = same_zone[0] if same_zone else free[0]
        free.remove(spare)
        host_to_replace = earlier_spare or name
        pairs[host_to_replace] = spare
    return pairs, ""


def _explain_no_usable_spare(name: str, candidates: Mapping[str, str]) -> str:
    problems = "; ".join(f"{spare}: {problem}" for spare, problem in sorted(candidates.items()) if problem)
    details = f" ({problems})" if problems else ""
    return f"There is no usable spare for {name}{details}. Repair the hosts of the group etcd_spares, or add one."


def _describe_pairs(pairs: Mapping[str, str]) -> str:
    return ", ".join(f"{member} is replaced by {spare}" for member, spare in sorted(pairs.items()))


def _join_names(names: Sequence[str]) -> str:
    return " and ".join(names)
