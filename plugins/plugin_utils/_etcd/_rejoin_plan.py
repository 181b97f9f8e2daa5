# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which members the playbook heal lets join again on their own hosts, because only their data is damaged."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _damage_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd._healing_plan import (
    DAY,
    HEAL,
    NOTHING,
    REFUSE,
    WAIT,
    Decision,
    Entry,
    Memory,
    State,
    View,
)

MOST_ATTEMPTS, DAYS = 3, 7
"""After so many attempts in so many days the disk is suspect, and the member counts as dead."""


@dataclasses.dataclass(frozen=True)
class Triage:
    """The members of one cluster that are down, by what helps them.

    Attributes:
        component: that of the cluster.
        seen: its state. Only members that need another host are dead in it, also if an attempt has removed them already.
        rejoin: the members that join again, each with the reason.
        given_up: the dead ones that have had their attempts.
    """

    component: str
    seen: State
    rejoin: Mapping[str, str] = dataclasses.field(default_factory=dict)
    given_up: tuple[str, ...] = ()

    @property
    def keys(self) -> list[str]:
        return [key(self.component, name) for name in self.rejoin]


def key(component: str, name: str) -> str:
    """What the memory calls a member."""
    return f"{component} {name}"


def triage(
    component: str, seen: State, views: Mapping[str, View], *, memory: Memory, members: Sequence[str], now: float
) -> Triage:
    """A host is believed only about its own data, and only if the others find its member dead."""
    if seen.problem:
        return Triage(component, seen)
    rejoin, causes, given_up = {}, {}, []
    for name in members:
        view, entry = views.get(name, View()), seen.entries.get(name)
        attempts = len(_recent(memory.rejoins.get(key(component, name), ()), now))
        has_begun = attempts > 0 and key(component, name) in memory.rejoining
        if not has_begun and not (view.damage and name in seen.dead):
            continue
        if view.has_host and attempts < MOST_ATTEMPTS:
            found = _damage_plan.finding(component, name, view.damage)
            rejoin[name] = (
                found if view.damage else f"an earlier run has not finished the join of {component} on {name}"
            )
        elif not (entry and entry.voter and entry.live):
            worn = (
                f"it was given new data {attempts} times in {DAYS} days, so check its disk; " if view.has_host else ""
            )
            causes[name] = worn + view.cause
            given_up += [name] if view.has_host else []
    removed = Entry("", voter=False, live=False, healthy=False)
    changed = {
        name: seen.entries.get(name) or dataclasses.replace(removed, identity=f"removed {name}") for name in causes
    }
    entries = {**seen.entries, **{name: dataclasses.replace(one, cause=causes[name]) for name, one in changed.items()}}
    dead = tuple(sorted({*seen.dead, *causes}.difference(rejoin)))
    return Triage(component, dataclasses.replace(seen, entries=entries, dead=dead), rejoin, tuple(given_up))


def decide(
    replacing: Decision, triages: Sequence[Triage], *, memory: Memory, after: float, now: float
) -> tuple[Decision, list[Triage]]:
    """Add the rejoins to the decision about spares. Also returns the clusters whose members join again now.

    etcd adds a member only while all others are healthy. So if another one is dead, a spare has to replace it first, in the same run.
    """
    found = [one for one in triages if one.rejoin]
    if not found:
        return _with_worn_disks(replacing, triages), []
    reasons = "; ".join(reason for one in found for reason in one.rejoin.values())
    reasons, names = (
        f"{reasons[0].upper()}{reasons[1:]}.",
        tuple(sorted({name for one in found for name in one.rejoin})),
    )
    if replacing.action not in (NOTHING, HEAL):
        return dataclasses.replace(replacing, reason=f"{replacing.reason} {reasons} That has to wait."), []
    ready = [one for one in found if not _in_the_way(one, replacing.members)]
    joins = f"{reasons} The data is kept as a copy, and the member joins again on its host."
    if replacing.action == HEAL:
        return dataclasses.replace(
            replacing, reason=f"{replacing.reason} {joins}" if ready else replacing.reason
        ), ready
    if not ready:
        others = ", ".join(_in_the_way(found[0], ()))
        return Decision(
            REFUSE, f"{reasons} But {others} is not healthy, and etcd adds members only while all others are.", names
        ), []
    waited = max(
        after if one in memory.rejoining else now - memory.since.get(one, now) for each in ready for one in each.keys
    )
    if waited < after:
        return Decision(
            WAIT, f"{reasons} The member joins again after {after:.0f} s, of which {waited:.0f} s are over.", names
        ), []
    return Decision(HEAL, joins, names), ready


def begin(memory: Memory, keys: Collection[str], *, now: float) -> Memory:
    """The memory with another attempt for these members."""
    rejoins = {
        one: (*_recent(memory.rejoins.get(one, ()), now), *([now] if one in keys else []))
        for one in {*memory.rejoins, *keys}
    }
    rejoins = {one: times for one, times in sorted(rejoins.items()) if times}
    return dataclasses.replace(
        memory, rejoins=rejoins, rejoining=tuple(one for one in rejoins if one in {*memory.rejoining, *keys})
    )


def finish(memory: Memory, keys: Collection[str]) -> Memory:
    """The memory after these members have joined, or spares have taken their place."""
    return dataclasses.replace(memory, rejoining=tuple(one for one in memory.rejoining if one not in keys))


def _with_worn_disks(replacing: Decision, triages: Sequence[Triage]) -> Decision:
    """No spare replaces a member only for the etcd for Events, so a user has to."""
    worn = [
        f"The {one.component} member on {name} is down: {one.seen.entries[name].cause}."
        for one in triages
        for name in one.given_up
    ]
    if not worn or replacing.action != NOTHING:
        return replacing
    return Decision(
        REFUSE, f"{' '.join(worn)} With a good disk, run the playbook maintain_etcd with etcd_corrupt_member."
    )


def _in_the_way(found: Triage, replaced: Collection[str]) -> list[str]:
    return [
        name for name in (*found.seen.dead, *found.seen.unhealthy) if name not in replaced and name not in found.rejoin
    ]


def _recent(times: Sequence[float], now: float) -> list[float]:
    return [time for time in times if 0 <= now - time < DAYS * DAY]
