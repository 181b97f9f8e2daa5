# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what leaves the cluster, and what the records of the add-ons say at each moment of a run.

A record lists an object before it is applied, and until it is deleted. So no interruption leaves one behind.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterable, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import KEPT, Record
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, Addon

SHOWN = 5


@dataclasses.dataclass(frozen=True)
class Removal:
    """What an add-on no longer has.

    Attributes:
        name: the add-on.
        objects: those to delete.
        releases: those to uninstall.
        record: its record afterwards; None if the add-on has left.
        origin: that of its record so far.
        version: that of its chart, if the inventory has a lower one.
        is_early: whether it comes before all that the run applies. Otherwise it comes last.
    """

    name: str
    objects: tuple[Identity, ...]
    releases: tuple[str, ...]
    record: Record | None
    origin: str = ""
    version: str = ""
    is_early: bool = False

    def __str__(self) -> str:
        things = [f"the newer version {self.version} of its chart"] * bool(self.version)
        things += [*(f"the release {one}" for one in self.releases), *map(str, self.objects)]
        more = f" and {len(things) - SHOWN} more" if len(things) > SHOWN else ""
        origin = f" (applied from {one_line(self.origin)})" if self.origin else ""
        return f"{show_name(self.name)}{origin}: {one_line(', '.join(things[:SHOWN]))}{more}"


@dataclasses.dataclass(frozen=True)
class Plan:
    """The C(records) are written first. The C(removals) are in their order. The C(withheld) ones are not allowed, and stay recorded."""

    records: Mapping[str, Record]
    removals: Sequence[Removal]
    withheld: Sequence[Removal]
    left_alone: Sequence[str] = ()  # add-ons that differ, but that this playbook does not change


def record_of(row: Addon, objects: Iterable[Identity], *, origin: str) -> Record:
    deletable = _sorted(one for one in objects if one.kind not in KEPT)
    return Record(
        deletable, _rows.releases(row), row.health, row.needs, row.prune, origin, str(row.chart.get("version", ""))
    )


def _sorted(objects: Iterable[Identity]) -> tuple[Identity, ...]:
    return tuple(sorted(objects, key=lambda one: one.key))


def plan(
    wanted: Mapping[str, Record],
    recorded: Mapping[str, Record],
    *,
    applied: Iterable[Identity],
    allowed: Collection[str],
) -> Plan:
    """C(applied) are all objects of the inventory, because one may have moved. C(allowed) are the add-ons of which something may be deleted."""
    objects, releases = {one.key for one in applied}, {one for record in wanted.values() for one in record.releases}
    records, removals, withheld = dict(wanted), list[Removal](), list[Removal]()
    charts = {name for name, record in recorded.items() if record.releases}
    leaving = {name for name, old in recorded.items() if name not in wanted or not releases.issuperset(old.releases)}
    for name in reversed(_rows.order({name: record.needs for name, record in recorded.items()}, charts=charts)):
        old, new = recorded[name], wanted.get(name)
        prunes = (new or old).prune
        removal = Removal(
            name,
            objects=tuple(one for one in old.objects if prunes and one.key not in objects),
            releases=tuple(one for one in old.releases if prunes and one not in releases),
            record=new,
            origin=old.origin,
            version=old.version if new and [] < _numbers(new.version) < _numbers(old.version) else "",
            # A successor may need its names and ports, and a finalizer its controller. Other objects serve until their successors run.
            is_early=not new or bool(new.releases) or not leaving.isdisjoint((name, *old.needs)),
        )
        deletes = bool(removal.objects or removal.releases)
        if name in allowed and (deletes or not new):
            removals.append(removal)
        elif name not in allowed and (deletes or removal.version):
            withheld.append(removal)
        if new and deletes:
            # If each checkout has something that the other lacks, neither may delete without a confirmation.
            records[name] = dataclasses.replace(
                new,
                objects=_sorted((*new.objects, *removal.objects)),
                releases=tuple(sorted((*new.releases, *removal.releases))),
                origin=new.origin if name in allowed or old.origin == new.origin else "",
            )
        elif not new and not deletes and old.prune and name not in allowed:
            # All that it had belongs to others now.
            removals.append(removal)
    return Plan({name: record for name, record in records.items() if record != recorded.get(name)}, removals, withheld)


def _numbers(version: str) -> list[int]:
    return [*map(int, re.findall(r"\d{1,20}", version)[:3])]


def of_built_in(wanted: Mapping[str, Record], recorded: Mapping[str, Record], *, applied: Iterable[Identity]) -> Plan:
    """For playbooks without a preview. They delete nothing, and no application may hold up a restore or a rotation."""
    whole = plan(wanted, recorded, applied=applied, allowed=())
    records = {name: record for name, record in whole.records.items() if name in BUILT_IN}
    others = {*(whole.records.keys() - records.keys()), *(one.name for one in (*whole.removals, *whole.withheld))}
    return Plan(records, (), (), left_alone=sorted(others))


def own(recorded: Mapping[str, Record], *, origin: str) -> set[str]:
    """The add-ons that this checkout has had in full. What it lacks of them has left its inventory, and is not the news of a colleague."""
    return {name for name, record in recorded.items() if record.origin == origin}


def stops_run(removal: Removal) -> bool:
    """Turning off an add-on that predates the records has never failed a run."""
    return not (removal.name in BUILT_IN and BUILT_IN[removal.name].predates_records)


def explanation(withheld: Sequence[Removal]) -> str:
    names = ",".join(sorted(show_name(one.name) for one in withheld))
    return "\n".join(
        [
            "The cluster has add-ons, or parts of them, that this inventory lacks:",
            *(f"  {one}" for one in withheld),
            f"If this checkout is outdated, update it. To give them up, run site with -e addons_remove={names}; --check --diff previews that.",
        ]
    )
