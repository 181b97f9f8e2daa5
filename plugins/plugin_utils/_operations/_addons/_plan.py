# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what leaves the cluster, and what the records of the add-ons say at each
moment of a run.

A record lists an object before it is applied, and until it is deleted. So no interruption leaves one behind.
"""

from __future__ import annotations

import dataclasses
import re
import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ....module_utils._addons._model import KEPT_KINDS, AddonRecord
from ....module_utils._kubernetes._manifests_plan import ObjectIdentity
from ....module_utils._problem import show_name, to_one_line
from ..._common import _command
from ..._common._facts._cluster_topology import Network
from ..._settings._addon_table import BUILT_IN, Addon
from . import _rows

MAX_SHOWN_PARTS = 5


@dataclasses.dataclass(frozen=True)
class AddonRemoval:
    """What an add-on no longer has.

    Attributes:
        name: the add-on.
        objects: the objects to delete.
        releases: the Helm releases to uninstall.
        record: its record afterwards; None if the add-on has left.
        origin: the checkout that has written its record.
        version: the installed version of its chart, if the inventory has a lower one.
        is_early: whether it comes before all that the run applies. Otherwise it comes last.
        needs: the add-ons that it has needed so far.
    """

    name: str
    objects: tuple[ObjectIdentity, ...]
    releases: tuple[str, ...]
    record: AddonRecord | None
    origin: str = ""
    version: str = ""
    is_early: bool = False
    needs: tuple[str, ...] = ()

    def __str__(self) -> str:
        parts = []
        if self.version:
            parts.append(f"the newer version {self.version} of its chart")
        parts += [f"the release {release}" for release in self.releases]
        parts += [str(identity) for identity in self.objects]
        more = f" and {len(parts) - MAX_SHOWN_PARTS} more" if len(parts) > MAX_SHOWN_PARTS else ""
        origin = f" (applied from {to_one_line(self.origin)})" if self.origin else ""
        return f"{show_name(self.name)}{origin}: {to_one_line(', '.join(parts[:MAX_SHOWN_PARTS]))}{more}"


@dataclasses.dataclass(frozen=True)
class AddonPlan:
    """How a run changes the records, and what it deletes.

    Attributes:
        records: the records that differ. They are written first.
        removals: what is deleted, in this order.
        withheld: the removals that need a confirmation. Their objects stay recorded.
        left_alone: the add-ons that differ, but that this playbook does not change.
    """

    records: Mapping[str, AddonRecord]
    removals: Sequence[AddonRemoval]
    withheld: Sequence[AddonRemoval]
    left_alone: Sequence[str] = ()


def build_record(addon: Addon, objects: Iterable[ObjectIdentity], *, origin: str) -> AddonRecord:
    """Build the record of an add-on with these objects."""
    deletable = _sort_by_key(identity for identity in objects if identity.kind not in KEPT_KINDS)
    return AddonRecord(
        objects=deletable,
        releases=_rows.list_releases(addon),
        health=addon.health,
        needs=addon.needs,
        prune=addon.prune,
        origin=origin,
        version=str(addon.chart.get("version", "")),
    )


def _sort_by_key(objects: Iterable[ObjectIdentity]) -> tuple[ObjectIdentity, ...]:
    return tuple(sorted(objects, key=lambda identity: identity.key))


def plan_addons(
    wanted: Mapping[str, AddonRecord],
    recorded: Mapping[str, AddonRecord],
    *,
    applied: Iterable[ObjectIdentity],
    allowed: Collection[str],
) -> AddonPlan:
    """Compare the records of the inventory with those of the cluster.

    C(applied) are all objects of the inventory, because one may have moved. C(allowed) are the add-ons of which
    something may be deleted.
    """
    records = dict(wanted)
    removals: list[AddonRemoval] = []
    withheld: list[AddonRemoval] = []
    for removal in _find_removals(wanted, recorded, applied=applied):
        old = recorded[removal.name]
        new = removal.record
        is_allowed = removal.name in allowed
        deletes = bool(removal.objects or removal.releases)
        if is_allowed:
            if deletes or not new:
                removals.append(removal)
        elif deletes or removal.version:
            withheld.append(removal)
        elif not new and old.prune:
            # All that it had belongs to others now.
            removals.append(removal)
        if new and deletes:
            # If each checkout has something that the other lacks, neither may delete without a confirmation.
            origin = new.origin if is_allowed or old.origin == new.origin else ""
            records[removal.name] = dataclasses.replace(
                new,
                objects=_sort_by_key((*new.objects, *removal.objects)),
                releases=tuple(sorted((*new.releases, *removal.releases))),
                origin=origin,
            )
    changed_records = {name: record for name, record in records.items() if record != recorded.get(name)}
    return AddonPlan(changed_records, removals, withheld)


def _find_removals(
    wanted: Mapping[str, AddonRecord], recorded: Mapping[str, AddonRecord], *, applied: Iterable[ObjectIdentity]
) -> Iterator[AddonRemoval]:
    """Yield what each recorded add-on loses, which may be nothing. An add-on comes before those that it needs."""
    wanted_objects = {identity.key for identity in applied}
    wanted_releases: set[str] = set()
    for record in wanted.values():
        wanted_releases.update(record.releases)
    leaving = {
        name for name, old in recorded.items() if name not in wanted or not wanted_releases.issuperset(old.releases)
    }
    needs = {name: record.needs for name, record in recorded.items()}
    charts = {name for name, record in recorded.items() if record.releases}
    for name in reversed(_rows.sort_names(needs, charts=charts)):
        old = recorded[name]
        new = wanted.get(name)
        prunes = new.prune if new else old.prune
        objects = tuple(identity for identity in old.objects if identity.key not in wanted_objects)
        releases = tuple(release for release in old.releases if release not in wanted_releases)
        # A successor may need its names and ports, and a finalizer its controller.
        # Other objects serve until their successors run.
        is_early = not new or bool(new.releases) or not leaving.isdisjoint((name, *old.needs))
        yield AddonRemoval(
            name,
            objects=objects if prunes else (),
            releases=releases if prunes else (),
            record=new,
            origin=old.origin,
            version=old.version if new and _is_downgrade(old, new) else "",
            is_early=is_early,
            needs=old.needs,
        )


def _is_downgrade(old: AddonRecord, new: AddonRecord) -> bool:
    new_version = _parse_version(new.version)
    return bool(new_version) and new_version < _parse_version(old.version)


def _parse_version(version: str) -> list[int]:
    numbers = re.findall(r"\d{1,20}", version)
    return [int(number) for number in numbers[:3]]


def plan_built_in_addons(
    wanted: Mapping[str, AddonRecord], recorded: Mapping[str, AddonRecord], *, applied: Iterable[ObjectIdentity]
) -> AddonPlan:
    """Plan only the add-ons of the collection, for playbooks without a preview.

    They delete nothing, and no application may hold up a restore or a rotation.
    """
    full_plan = plan_addons(wanted, recorded, applied=applied, allowed=())
    records = {name: record for name, record in full_plan.records.items() if name in BUILT_IN}
    others = full_plan.records.keys() - records.keys()
    others.update(removal.name for removal in full_plan.removals)
    others.update(removal.name for removal in full_plan.withheld)
    return AddonPlan(records, (), (), left_alone=sorted(others))


def find_own_addons(recorded: Mapping[str, AddonRecord], *, origin: str) -> set[str]:
    """Return the add-ons that this checkout has applied in full.

    What it lacks of them was removed from its inventory, and not added by a colleague.
    """
    return {name for name, record in recorded.items() if record.origin == origin}


def find_possible_networks(wanted: Collection[str], recorded: Collection[str], network: Network) -> set[str]:
    """Return the add-ons that have left the inventory and may be the CNI, because none of the others is."""
    if not network["is_own"] or network["addons"]:
        return set()
    return {name for name in recorded if name not in wanted and name not in BUILT_IN}


def is_blocking(removal: AddonRemoval) -> bool:
    """Return whether a withheld removal fails the run.

    Turning off an add-on that predates the records has never failed a run.
    """
    return not (removal.name in BUILT_IN and BUILT_IN[removal.name].predates_records)


def explain_withheld(withheld: Sequence[AddonRemoval]) -> str:
    """Tell the user which removals need a confirmation, and how to give it."""
    names = ",".join(sorted(show_name(removal.name) for removal in withheld))
    command = _command.format_playbook("site", "-e", shlex.quote(f"addons_remove={names}"))
    return "\n".join(
        [
            "The cluster has add-ons, or parts of them, that this inventory lacks:",
            *(f"  {removal}" for removal in withheld),
            "If this checkout is outdated, update it. To remove them, run this command. --check --diff previews it:",
            f"  {command}",
        ]
    )
