# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the maintenance of etcd: compaction, defragmentation, and disarming of alarms."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model, _version_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    CORRUPT,
    NOSPACE,
    UNKNOWN_MEMBER,
    Cluster,
    Member,
)

NEEDED, ALWAYS, NEVER = "needed", "always", "never"
DISARM_REMOVED, CANCEL, COMPACT, DEFRAGMENT, DISARM = "disarm_removed", "cancel", "compact", "defragment", "disarm"

# If a NOSPACE alarm is disarmed while the database is fuller than this, the next writes raise it again.
FULL_PERCENT = 80

# Move leadership away before a leader with a database of this size is defragmented, since that blocks its clients for seconds.
# A smaller leader keeps leading. A move would cost more: etcd then drops writes that followers are just forwarding, without an answer.
TRANSFER_LEADERSHIP_BYTES = 256 << 20

# Defragmentation needs space for a copy of the database, and for a new segment of the log (64 MB).
SPARE_BYTES = 64 << 20


class MaintenanceRefused(Exception):
    """Maintenance would cause damage now."""


@dataclasses.dataclass(frozen=True)
class Options:
    """Conditions for each kind of maintenance.

    Attributes:
        compact: when to compact old revisions. V(needed) means if the database is full.
        defragment: when to defragment members. V(needed) means if the database is full, or more of it is free than the threshold.
        threshold: percentage of a database that may be free.
        minimum: databases smaller than this number of bytes are not defragmented.
        retain: number of revisions to keep in a compaction.
    """

    compact: str = NEEDED
    defragment: str = NEEDED
    threshold: int = 45
    minimum: int = 100 << 20
    retain: int = 1000


@dataclasses.dataclass(frozen=True)
class MaintenanceStep:
    """One action: its verb, its description, the member ID (0 for the whole cluster), and the revision to compact to."""

    verb: str
    sentence: str
    member: int = 0
    revision: int = 0

    def __str__(self) -> str:
        return self.sentence


def plan(cluster: Cluster, options: Options, free: Mapping[str, int]) -> list[MaintenanceStep]:
    """All necessary steps in their order. Raises an error if maintenance would cause damage now.

    Args:
        cluster: the state of the cluster.
        options: conditions for each kind of maintenance.
        free: free bytes on the disk of each member's data, by the name of the member. Members with unknown disks are left out.
    """
    refuse_corruption(cluster)
    compaction, defragmentation = _compaction(cluster, options), _defragmentation(cluster, options)
    if compaction or defragmentation:
        _refuse_during_upgrade(cluster)
    # A compaction reduces the space that is needed. In that case each member is checked right before its defragmentation.
    if not compaction:
        refuse_without_room(cluster, [step.member for step in defragmentation], free)
    removed, remaining = _alarms(cluster, removed=True), _alarms(cluster, removed=False)
    # Disarm alarms of removed members first. While there is a CORRUPT alarm, etcd does not compact, and no member is confirmed as healthy.
    disarming_removed = (
        [MaintenanceStep(DISARM_REMOVED, f"Disarm the alarms of removed members: {removed}.")] if removed else []
    )
    disarming = [MaintenanceStep(DISARM, f"Disarm the alarms: {remaining}.")] if remaining else []
    downgrade = _unused_downgrade(cluster)
    cancelling = (
        [MaintenanceStep(CANCEL, f"Cancel the downgrade to {downgrade}, which no member has started.")]
        if downgrade
        else []
    )
    return [*disarming_removed, *cancelling, *compaction, *defragmentation, *disarming]


def _unused_downgrade(cluster: Cluster) -> str:
    """Target version of a downgrade that was enabled, but that no member has started; empty if there is none.

    A run changes the first member right after it enables a downgrade. So such a downgrade comes from a run that failed.
    """
    statuses = [status for status in (health.status for health in cluster.health.values()) if status]
    target = next((status.downgrade for status in statuses if status.downgrade), "")
    if not target or any(
        _version.parse(status.version).minor_version == _version.parse(target).minor_version for status in statuses
    ):
        return ""
    return target


def fragmented(cluster: Cluster, member: Member, options: Options) -> bool:
    """Whether the free part of a member's database is larger than the threshold."""
    status = cluster.of(member).status
    return (
        status is not None
        and status.size >= options.minimum
        and 100 * (status.size - status.used) >= options.threshold * status.size
    )


def refuse_without_room(cluster: Cluster, members: Sequence[int], free: Mapping[str, int]) -> None:
    """Raise an error if a member has no space for the second copy of its database that defragmentation writes."""
    too_small = []
    for member in cluster.members:
        status = cluster.of(member).status
        if (
            member.identity in members
            and status
            and free.get(member.name, status.used + SPARE_BYTES) < status.used + SPARE_BYTES
        ):
            too_small.append(
                f"{member.label} has {free[member.name] >> 20} MiB free and needs {(status.used + SPARE_BYTES) >> 20}"
            )
    if too_small:
        raise MaintenanceRefused(
            f"Defragmentation needs space for a second copy of the database: {'; '.join(too_small)}. Nothing was defragmented "
            "there. Free space on the disk of the data directory, and run again."
        )


def refuse_corruption(cluster: Cluster) -> None:
    """Raise an error if there is a CORRUPT alarm. Alarms of removed members do not count."""
    names = {member.identity: member.label for member in cluster.members}
    corrupt = sorted(
        {names[alarm.member] for alarm in cluster.alarms if alarm.kind == CORRUPT and alarm.member in names}
    )
    if corrupt:
        raise MaintenanceRefused(
            f"The data of {', '.join(corrupt)} differs from that of the others (alarm CORRUPT). Nothing is touched. Run the playbook maintain_etcd with "
            f"-e etcd_corrupt_member={corrupt[0]}, which removes it, keeps its data as evidence and disarms the alarm. "
            "Then run the playbook site: it joins again."
        )
    if any(alarm.kind == CORRUPT and alarm.member == UNKNOWN_MEMBER for alarm in cluster.alarms):
        raise MaintenanceRefused(
            "The data of the members differ, and etcd cannot tell whose is right (alarm CORRUPT). Nothing is touched. Keep copies of all data directories as "
            "evidence, and restore an older snapshot. Or, if you know which member is wrong, remove it and disarm the alarm with 'etcdctl alarm disarm'."
        )


def transfers_leadership(cluster: Cluster, member: Member) -> bool:
    """Whether leadership is transferred before this member is defragmented, since that takes long."""
    status = cluster.of(member).status
    return status is not None and status.used >= TRANSFER_LEADERSHIP_BYTES


def still_full(cluster: Cluster) -> list[str]:
    """Members whose database is so full that a NOSPACE alarm would return at once."""
    known = [(member, cluster.of(member).status) for member in cluster.members]
    return [
        member.label
        for member, status in known
        if status and status.quota and 100 * status.size >= FULL_PERCENT * status.quota
    ]


def _alarms(cluster: Cluster, *, removed: bool) -> str:
    """Describe the alarms of removed members, or of all others."""
    present = {member.identity for member in cluster.members}
    chosen = tuple(alarm for alarm in cluster.alarms if (alarm.member not in present) is removed)
    return ", ".join(dataclasses.replace(cluster, alarms=chosen).alarms_in_words())


def _is_full(cluster: Cluster) -> bool:
    return any(alarm.kind == NOSPACE for alarm in cluster.alarms)


def _compaction(cluster: Cluster, options: Options) -> list[MaintenanceStep]:
    if options.compact == NEVER or (options.compact == NEEDED and not _is_full(cluster)):
        return []
    # If the database is full, keep only the latest revision, to free as much space as possible.
    retain = 0 if _is_full(cluster) else options.retain
    newest = max(
        (status.revision for status in (health.status for health in cluster.health.values()) if status), default=0
    )
    return (
        [MaintenanceStep(COMPACT, f"Compact the revisions before {newest - retain}.", revision=newest - retain)]
        if newest > retain
        else []
    )


def _defragmentation(cluster: Cluster, options: Options) -> list[MaintenanceStep]:
    if options.defragment == NEVER:
        return []
    all_members = options.defragment == ALWAYS or _is_full(cluster)
    chosen = [
        member for member in cluster.members if member.clients and (all_members or fragmented(cluster, member, options))
    ]
    return [
        MaintenanceStep(DEFRAGMENT, f"Defragment {member.label}.", member.identity)
        for member in _model.leader_last(chosen, cluster.leader)
    ]


def _refuse_during_upgrade(cluster: Cluster) -> None:
    versions = {
        member.label: status.version
        for member, status in ((one, cluster.of(one).status) for one in cluster.members)
        if status
    }
    if _version_plan.is_mixed(versions):
        found = ", ".join(f"{name} {version}" for name, version in sorted(versions.items()))
        raise MaintenanceRefused(
            f"The etcd version is being changed ({found}), and defragmentation blocks a member. Finish the change first."
        )
