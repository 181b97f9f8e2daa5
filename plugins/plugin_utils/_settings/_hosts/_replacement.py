# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of members of etcd that healing has replaced by spares.

It is a file beside the inventory.

Healing does not change the inventory, because that belongs to the user. Instead the record overrides it: the spare
counts as a member, and the replaced host does not. Once the user has updated the inventory, the entry has no effect.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from ....module_utils._problem import Problem
from .. import _record

FILE = "etcd_replaced.txt"
HEADING = (
    "# Members of etcd that the playbook heal replaced by spares: member, spare, time. The playbooks read this file, so keep it with the inventory.\n"
    "# A line has no effect once the spare is in the group etcd of the inventory, and the member is not.\n"
)
SETTLED_PREFIX = "# The inventory has it: "
"""Begins the line of a replacement that has no effect any more.

Control nodes with an older inventory then keep theirs.
"""
LINE = re.compile(rf"(\S+) replaced by (\S+) at ({_record.TIME})")


@dataclasses.dataclass(frozen=True)
class Replacement:
    """A replaced member, its spare, and the time of the replacement (UTC)."""

    member: str
    spare: str
    time: str

    def __str__(self) -> str:
        return f"{self.member} replaced by {self.spare} at {self.time}"


@dataclasses.dataclass(frozen=True)
class EtcdMembership:
    """Members and spares of etcd after all replacements.

    Attributes:
        members: names of the members.
        spares: names of the unused spares.
        replaced: for each replaced host, its spare. That spare may have been replaced too.
    """

    members: tuple[str, ...]
    spares: tuple[str, ...]
    replaced: Mapping[str, str]


def parse(text: str) -> list[Replacement]:
    """Parse the record."""
    example = str(Replacement("MEMBER", "SPARE", "2026-11-21T12:00:00Z"))
    rows = _record.parse(text, LINE, file=FILE, example=example)
    return [Replacement(member, spare, _record.read_time(time, file=FILE)) for member, spare, time in rows]


def render(replacements: Iterable[Replacement], *, settled: Iterable[Replacement] = ()) -> str:
    """Format the record. The C(settled) replacements, which the inventory has already, become comments."""
    comments = [f"{SETTLED_PREFIX}{entry}\n" for entry in settled]
    lines = [f"{entry}\n" for entry in replacements]
    return HEADING + "".join(comments + lines)


def list_settled(text: str) -> list[str]:
    """Return the settled replacements of a record, without those whose member has come back as a spare."""
    matches = [LINE.fullmatch(line.removeprefix(SETTLED_PREFIX)) for line in text.splitlines()]
    entries = [Replacement(*match.groups()) for match in matches if match]
    lines = []
    for entry in entries:
        has_come_back = any(later.spare == entry.member and later.time > entry.time for later in entries)
        if not has_come_back and f"{SETTLED_PREFIX}{entry}" in text:
            lines.append(str(entry))
    return lines


def apply_replacements(
    *, members: Iterable[str], spares: Iterable[str], replacements: Iterable[Replacement]
) -> EtcdMembership:
    """Apply the replacements that are not in the inventory yet, in their order."""
    current_members = set(members)
    unused_spares = set(spares)
    replaced = {}
    for entry in replacements:
        if entry.member in current_members and entry.spare in unused_spares:
            current_members.remove(entry.member)
            current_members.add(entry.spare)
            unused_spares.remove(entry.spare)
            replaced[entry.member] = entry.spare
    return EtcdMembership(
        members=tuple(sorted(current_members)), spares=tuple(sorted(unused_spares)), replaced=replaced
    )


def select_pending(*, members: Collection[str], replacements: Sequence[Replacement]) -> list[Replacement]:
    """Return the replacements that are not in the inventory yet.

    The others have to be deleted from the record. They would take effect again if the inventory ever named the same
    hosts as before.
    """
    spare_by_member = {entry.member: entry.spare for entry in replacements}

    def find_final_spare(spare: str) -> str:
        seen: set[str] = set()
        while spare in spare_by_member and spare not in members and spare not in seen:
            seen.add(spare)
            spare = spare_by_member[spare]
        return spare

    return [entry for entry in replacements if entry.member in members or find_final_spare(entry.spare) not in members]


def find_problems(
    *, members: Collection[str], spares: Collection[str], replacements: Sequence[Replacement]
) -> Iterator[Problem]:
    """Report an inventory that contains only a part of a replacement."""
    membership = apply_replacements(members=members, spares=spares, replacements=replacements)
    for entry in replacements:
        if entry.member in membership.replaced or any(later.member == entry.spare for later in replacements):
            continue
        if entry.member in members and entry.spare in members:
            yield Problem(
                hosts=(entry.member,),
                what=f"it is an etcd member in the inventory, but {entry.spare}, which is one too, has taken its place on {entry.time}",
                remedy=f"Take it out of the group etcd; or, if it is to be a member again, remove its line from {FILE}",
            )
        if entry.member not in members and entry.spare in spares:
            yield Problem(
                hosts=(entry.spare,),
                what=f"it has taken the place of {entry.member} in etcd on {entry.time}, but is still in the group etcd_spares",
                remedy=f"Put it into the group etcd instead; or, if it is not a member any more, remove its line from {FILE}",
            )


def describe_inventory_changes(membership: EtcdMembership, *, own_group: bool) -> list[str]:
    """Return the changes that the user should make in the inventory, a line each."""
    gone = [name for name in membership.replaced if name not in membership.replaced.values()]
    joined = [name for name in membership.replaced.values() if name in membership.members]
    if not joined:
        return []
    spares_change = f"in the group etcd_spares: remove {', '.join(sorted(membership.replaced.values()))}"
    if own_group:
        return [f"in the group etcd: remove {', '.join(gone)}, add {', '.join(joined)}", spares_change]
    return [f"make a group etcd of {', '.join(membership.members)}", spares_change]
