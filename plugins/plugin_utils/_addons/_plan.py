# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what leaves the cluster, and what the records of the add-ons say at each moment of a run.

A record lists an object before it is applied, and until it is deleted. So no interruption leaves one behind.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons._model import KEPT, Record
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import Identity
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _rows
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._addon_table import BUILT_IN, Addon

SHOWN = 5


@dataclasses.dataclass(frozen=True)
class Removal:
    """What an add-on no longer has. C(record) is its record afterwards; None if the add-on has left."""

    name: str
    objects: tuple[Identity, ...]
    releases: tuple[str, ...]
    record: Record | None
    origin: str = ""

    @property
    def is_early(self) -> bool:
        """What replaces an add-on or a release may need its names and ports. Single objects are deleted once their successors run."""
        return not self.record or bool(self.releases or self.record.releases)

    def __str__(self) -> str:
        things = [*(f"the release {one}" for one in self.releases), *map(str, self.objects)]
        more = f" and {len(things) - SHOWN} more" if len(things) > SHOWN else ""
        origin = f" (applied from {one_line(self.origin)})" if self.origin else ""
        return f"{show_name(self.name)}{origin}: {one_line(', '.join(things[:SHOWN]))}{more}"


@dataclasses.dataclass(frozen=True)
class Plan:
    """The C(records) are written first. The C(removals) are in their order. The C(withheld) ones are not allowed, and stay recorded."""

    records: Mapping[str, Record]
    removals: Sequence[Removal]
    withheld: Sequence[Removal]


def record_of(row: Addon, objects: Iterable[Identity], *, origin: str) -> Record:
    deletable = _sorted(one for one in objects if one.kind not in KEPT)
    return Record(deletable, _rows.releases(row), row.health, row.needs, row.prune, origin)


def _sorted(objects: Iterable[Identity]) -> tuple[Identity, ...]:
    return tuple(sorted(objects, key=lambda one: one.key))


def plan(wanted: Mapping[str, Record], recorded: Mapping[str, Record], *, applied: Iterable[Identity], allowed: Collection[str]) -> Plan:
    """C(applied) are all objects of the inventory, because one may have moved. C(allowed) are the add-ons of which something may be deleted."""
    objects, releases = {one.key for one in applied}, {one for record in wanted.values() for one in record.releases}
    records, removals, withheld = dict(wanted), list[Removal](), list[Removal]()
    charts = {name for name, record in recorded.items() if record.releases}
    for name in reversed(_rows.order({name: record.needs for name, record in recorded.items()}, charts=charts)):
        old, new = recorded[name], wanted.get(name)
        prunes = (new or old).prune
        removal = Removal(
            name,
            objects=tuple(one for one in old.objects if prunes and one.key not in objects),
            releases=tuple(one for one in old.releases if prunes and one not in releases),
            record=new,
            origin=old.origin,
        )
        deletes = bool(removal.objects or removal.releases)
        if name in allowed and (deletes or not new):
            removals.append(removal)
        elif deletes:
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
            f"If this checkout is outdated, update it. To delete them, run site with -e addons_remove={names}; --check --diff previews that.",
        ]
    )
