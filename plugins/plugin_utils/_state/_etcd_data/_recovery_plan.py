# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the data that members of etcd still have, and chooses the newest."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ....module_utils._etcd._log_end import Position
from ....module_utils._problem import show_hosts, to_one_line

OPTION = "-e restore_from=members"
CHOICE = "run restore with -e restore_from=members -e restore_members=HOST"


class RecoveryError(Exception):
    """No member is known to have the newest data."""


@dataclasses.dataclass(frozen=True)
class MemberData:
    """The data on one host.

    Attributes:
        cluster: ID of its cluster; empty if the log does not tell.
        member: likewise, its own ID.
        position: the end of its log.
        written: when the masters last wrote to its data, in the format of the names of snapshots; empty if unknown.
        replaces: for restored data, up to where it replaces the log of each former cluster.
        damage: what is damaged. If there is a snapshot all the same, it has the database without the log.
        problem: why data that may be intact could not be read.
        revision: the revision of its snapshot; 0 if there is no usable one.
    """

    host: str
    cluster: str = ""
    member: str = ""
    position: Position = dataclasses.field(default_factory=Position)
    written: str = ""
    replaces: Mapping[str, Position] = dataclasses.field(default_factory=dict)
    damage: str = ""
    problem: str = ""
    revision: int = 0


@dataclasses.dataclass(frozen=True)
class Backup:
    """A snapshot: its value of restore_snapshot, the time in its file name, its revision, and the IDs of its members."""

    name: str
    saved: str
    revision: int
    members: Collection[str]


def parse_member(host: str, facts: Any) -> MemberData:
    """Parse the result of the module etcd_data, which is not trusted."""
    try:
        replaces = facts.get("replaces", {}).items()
        return MemberData(
            host,
            cluster=_parse_id(facts.get("cluster", "")),
            member=_parse_id(facts.get("member", "")),
            position=Position(int(facts.get("term", 0)), int(facts.get("index", 0))),
            replaces={_parse_id(cluster): Position(int(term), int(index)) for cluster, (term, index) in replaces},
            damage=to_one_line(facts.get("damage", "")),
            problem=to_one_line(facts.get("problem", "")),
        )
    except (AttributeError, TypeError, ValueError, OverflowError):
        return MemberData(host, problem="The host has returned invalid data.")


def _parse_id(text: str) -> str:
    if not re.fullmatch(r"[0-9a-f]{0,16}", text):
        raise ValueError(text)
    return text


def choose_newest(members: Sequence[MemberData]) -> MemberData:
    """Choose the member to restore from. Raise an error if another one may have newer data that can be saved."""
    usable = [member for member in members if member.revision or member.problem]
    current = [member for member in usable if not _is_replaced(member, usable)]
    if _may_be_different_clusters(current):
        raise RecoveryError(
            "The hosts have data of different etcd clusters, and each may have writes that the other lacks. "
            f"To keep the data of one host, {CHOICE}"
        )

    # As in an election. An entry with a higher index but an older term was never acknowledged.
    intact = [member for member in current if member.revision and not member.damage]
    candidates = [max(intact, key=lambda member: member.position)] if intact else []
    candidates += [member for member in current if member.revision and member.damage]
    newest = max(candidates, key=lambda member: member.revision, default=None)

    unread = [member.host for member in current if member.problem and _may_be_newer(member, newest)]
    if unread:
        raise RecoveryError(
            f"The newest data may be on {show_hosts(unread)}, where it could not be read. "
            f"Fix the cause, and run again. To use the data of another host instead, {CHOICE}"
        )
    if not newest:
        raise RecoveryError(
            "No member that was read has usable data. If no other has, run restore with -e restore_snapshot=latest"
        )
    return newest


def _is_replaced(member: MemberData, members: Sequence[MemberData]) -> bool:
    """Return whether an interrupted recovery has already put this data, or newer data, on another host."""
    limits = [other.replaces[member.cluster] for other in members if member.cluster in other.replaces]
    return any(limit.entry and member.position <= limit for limit in limits)


def _may_be_different_clusters(members: Sequence[MemberData]) -> bool:
    """A database without a log does not name its cluster. Then the records of the last restore have to agree."""
    clusters = {member.cluster for member in members}
    if len(clusters - {""}) > 1:
        return True
    return "" in clusters and len({frozenset(member.replaces) for member in members}) > 1


def _may_be_newer(member: MemberData, newest: MemberData | None) -> bool:
    return not newest or bool(newest.damage) or not member.position.entry or member.position > newest.position


def check_backups(newest: MemberData, backups: Sequence[Backup]) -> None:
    """Raise an error if a backup is newer.

    The revision of one from an earlier cluster, as before a reset, says nothing. But if the time of the member is
    unknown, each backup may be a later one.
    """
    related = [backup for backup in backups if newest.member in backup.members or backup.saved > newest.written]
    backup = max(related, key=lambda backup: backup.revision, default=None)
    if backup and backup.revision > newest.revision:
        raise RecoveryError(
            f"A backup is newer than the data of all members. Run restore with -e restore_snapshot={backup.name} "
            f"to lose least. To use the data of a member all the same, {CHOICE}"
        )


def list_replaced(members: Sequence[MemberData], *, keeps_data: bool) -> dict[str, Position]:
    """List the clusters that a restore replaces, each with the position up to which its data is no longer needed."""
    replaced: dict[str, Position] = {}
    for member in members:
        for cluster, position in [*member.replaces.items(), (member.cluster, member.position)]:
            if cluster:
                replaced[cluster] = max(position, replaced.get(cluster, position)) if keeps_data else Position()
    return replaced


def describe_member(member: MemberData) -> str:
    details = [f"revision {member.revision}"] if member.revision else []
    if member.position.entry:
        details.append(f"term {member.position.term}, index {member.position.entry}")
    if member.cluster:
        details.append(f"cluster {member.cluster}")
    if member.revision:
        details.append(f"written {member.written or 'at an unknown time'}")
    if member.damage:
        details.append(f"{'only the database is usable' if member.revision else 'damaged'}: {member.damage}")
    if member.problem:
        details.append(f"not read: {member.problem}")
    return f"{member.host}: {', '.join(details)}"


def describe_loss(newest: MemberData, members: Sequence[MemberData]) -> str:
    ahead = [
        member.host
        for member in members
        if member.cluster and (member.cluster != newest.cluster or member.position > newest.position)
        if not _is_replaced(member, [newest])
    ]
    if ahead and not newest.damage:
        return f"The log on {show_hosts(ahead)} has entries that {newest.host} lacks. These writes are lost."
    if newest.damage:
        return f"Writes that {newest.host} had not yet applied to its database are lost."
    return (
        f"All writes that have reached {newest.host} are kept. "
        "A member can lag: if it was down, cut off or slow, writes that only the others had are lost."
    )


def compare_with_snapshot(members: Sequence[MemberData], *, saved_members: Collection[str], index: int) -> list[str]:
    """Say which hosts have data that a snapshot lacks. It has the IDs of its members, and the index of its last entry."""
    saved_clusters = {member.cluster for member in members if member.member in saved_members}
    newer = [member.host for member in members if member.cluster in saved_clusters and member.position.entry > index]
    unknown = [member.host for member in members if member.cluster not in saved_clusters or member.damage]
    advice = f"To keep it, use {OPTION} in place of restore_snapshot."
    if newer:
        return [f"Newer data than this snapshot is on {show_hosts(newer)}. {advice}"]
    if unknown:
        return [f"Newer data than this snapshot may be on {show_hosts(unknown)}. {advice}"]
    return []
