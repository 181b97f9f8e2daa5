# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which members the playbook heal lets rejoin.

A member whose host is fine, but whose data is damaged, needs no spare. It is removed from etcd, and joins again on
the same host with an empty data directory.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence

from ..._plan._etcd import _damage_plan
from ._healing_plan import (
    DAY,
    HEAL,
    NOTHING,
    REFUSE,
    WAIT,
    HealingDecision,
    HealingMemory,
    MajorityView,
    MemberEntry,
    MemberView,
)

# After so many attempts in so many days the disk is suspect, and the member counts as dead.
MAX_ATTEMPTS = 3
ATTEMPT_WINDOW_DAYS = 7


@dataclasses.dataclass(frozen=True)
class Triage:
    """The members of one etcd cluster that are down, by what helps them.

    Attributes:
        component: the component name of the cluster.
        cluster: its state. Only members that need another host are dead in it, also if an attempt has removed them.
        rejoin: the members that join again, each with the reason.
        out_of_attempts: the dead members that have rejoined too often.
    """

    component: str
    cluster: MajorityView
    rejoin: Mapping[str, str] = dataclasses.field(default_factory=dict)
    out_of_attempts: tuple[str, ...] = ()


def make_memory_key(component: str, name: str) -> str:
    """Return the key under which the memory stores a member."""
    return f"{component} {name}"


def list_memory_keys(triages: Sequence[Triage]) -> list[str]:
    """List the keys of all members that are to rejoin."""
    keys: list[str] = []
    for triage in triages:
        keys.extend(make_memory_key(triage.component, name) for name in triage.rejoin)
    return keys


def triage_members(
    component: str,
    cluster: MajorityView,
    views: Mapping[str, MemberView],
    *,
    memory: HealingMemory,
    members: Sequence[str],
    now: float,
) -> Triage:
    """Sort the members that are down into those that rejoin, and those that need another host.

    A host is believed only about its own data, and only if the others find its member dead.
    """
    if cluster.problem:
        return Triage(component, cluster)

    rejoin = {}
    failure_causes = {}
    out_of_attempts = []
    for name in members:
        view = views.get(name, MemberView())
        memory_key = make_memory_key(component, name)
        attempts = len(_list_recent_attempts(memory, memory_key, now))
        has_begun = attempts > 0 and memory_key in memory.rejoining
        is_damaged = bool(view.damage) and name in cluster.dead
        if not has_begun and not is_damaged:
            continue

        if view.is_host_reachable and attempts < MAX_ATTEMPTS:
            rejoin[name] = _explain_rejoin(component, name, view)
        elif _is_live_voter(cluster, name):
            continue
        elif view.is_host_reachable:
            history = f"it was given new data {attempts} times in {ATTEMPT_WINDOW_DAYS} days, so check its disk; "
            failure_causes[name] = history + view.cause
            out_of_attempts.append(name)
        else:
            failure_causes[name] = view.cause

    cluster = _update_dead_members(cluster, failure_causes, rejoin)
    return Triage(component, cluster, rejoin, tuple(out_of_attempts))


def _explain_rejoin(component: str, name: str, view: MemberView) -> str:
    if view.damage:
        return _damage_plan.describe_damage(component, name, view.damage)
    return f"an earlier run has not finished the join of {component} on {name}"


def _is_live_voter(cluster: MajorityView, name: str) -> bool:
    entry = cluster.entries.get(name)
    return entry is not None and entry.voter and entry.live


def _update_dead_members(
    cluster: MajorityView, failure_causes: Mapping[str, str], rejoin: Collection[str]
) -> MajorityView:
    """Return the state in which the members that cannot rejoin are dead, and those that rejoin are not."""
    entries = dict(cluster.entries)
    for name, cause in failure_causes.items():
        if name in entries:
            entries[name] = dataclasses.replace(entries[name], cause=cause)
        else:
            entries[name] = MemberEntry(f"removed {name}", voter=False, live=False, healthy=False, cause=cause)
    dead = {*cluster.dead, *failure_causes} - set(rejoin)
    return dataclasses.replace(cluster, entries=entries, dead=tuple(sorted(dead)))


def decide(
    replacement: HealingDecision, triages: Sequence[Triage], *, memory: HealingMemory, after: float, now: float
) -> tuple[HealingDecision, list[Triage]]:
    """Add the rejoins to the decision about spares. Also return the clusters whose members join again now.

    etcd adds a member only while all others are healthy. So if another one is dead, a spare has to replace it first,
    in the same run.
    """
    pending = [triage for triage in triages if triage.rejoin]
    if not pending:
        return _refuse_if_out_of_attempts(replacement, triages), []

    names, summary = _summarize_rejoins(pending)
    if replacement.action not in (NOTHING, HEAL):
        reason = f"{replacement.reason} {summary} That has to wait."
        return dataclasses.replace(replacement, reason=reason), []

    ready = [triage for triage in pending if not _list_blockers(triage, replaced=replacement.members)]
    rejoin_reason = f"{summary} The data is kept as a copy, and the member joins again on its host."
    if replacement.action == HEAL:
        if ready:
            replacement = dataclasses.replace(replacement, reason=f"{replacement.reason} {rejoin_reason}")
        return replacement, ready

    if not ready:
        blockers = ", ".join(_list_blockers(pending[0], replaced=()))
        reason = f"{summary} But {blockers} is not healthy, and etcd adds members only while all others are."
        return HealingDecision(REFUSE, reason, names), []

    keys = list_memory_keys(ready)
    has_begun = any(memory_key in memory.rejoining for memory_key in keys)
    waited = max(now - memory.since.get(memory_key, now) for memory_key in keys)
    if not has_begun and waited < after:
        reason = f"{summary} The member joins again after {after:.0f} s, of which {waited:.0f} s are over."
        return HealingDecision(WAIT, reason, names), []
    return HealingDecision(HEAL, rejoin_reason, names), ready


def _summarize_rejoins(triages: Sequence[Triage]) -> tuple[tuple[str, ...], str]:
    """Return the names of the members that rejoin, and one sentence with all reasons."""
    names: set[str] = set()
    reasons: list[str] = []
    for triage in triages:
        names.update(triage.rejoin)
        reasons.extend(triage.rejoin.values())
    text = "; ".join(reasons)
    sentence = f"{text[0].upper()}{text[1:]}."
    return tuple(sorted(names)), sentence


def record_start(memory: HealingMemory, keys: Collection[str], *, now: float) -> HealingMemory:
    """Return the memory with another attempt for these members, and without the attempts that no longer count."""
    rejoins = {}
    for memory_key in sorted({*memory.rejoins, *keys}):
        attempts = _list_recent_attempts(memory, memory_key, now)
        if memory_key in keys:
            attempts.append(now)
        if attempts:
            rejoins[memory_key] = tuple(attempts)
    unfinished = {*memory.rejoining, *keys}
    rejoining = tuple(memory_key for memory_key in rejoins if memory_key in unfinished)
    return dataclasses.replace(memory, rejoins=rejoins, rejoining=rejoining)


def record_finish(memory: HealingMemory, keys: Collection[str]) -> HealingMemory:
    """Return the memory after these members have joined, or spares have taken their place."""
    rejoining = tuple(memory_key for memory_key in memory.rejoining if memory_key not in keys)
    return dataclasses.replace(memory, rejoining=rejoining)


def _refuse_if_out_of_attempts(replacement: HealingDecision, triages: Sequence[Triage]) -> HealingDecision:
    """Refuse if a member has rejoined too often, and nothing else is to be done.

    No spare replaces a member only for the etcd for Events, so a user has to repair it.
    """
    problems = []
    for triage in triages:
        for name in triage.out_of_attempts:
            cause = triage.cluster.entries[name].cause
            problems.append(f"The {triage.component} member on {name} is down: {cause}.")
    if not problems or replacement.action != NOTHING:
        return replacement
    reason = f"{' '.join(problems)} With a good disk, run the playbook maintain_etcd with etcd_corrupt_member."
    return HealingDecision(REFUSE, reason)


def _list_blockers(triage: Triage, *, replaced: Collection[str]) -> list[str]:
    """List the members that prevent a rejoin, because they are not healthy and this run does not repair them."""
    not_healthy = triage.cluster.dead + triage.cluster.unhealthy
    return [name for name in not_healthy if name not in replaced and name not in triage.rejoin]


def _list_recent_attempts(memory: HealingMemory, memory_key: str, now: float) -> list[float]:
    times = memory.rejoins.get(memory_key, ())
    return [time for time in times if 0 <= now - time < ATTEMPT_WINDOW_DAYS * DAY]
