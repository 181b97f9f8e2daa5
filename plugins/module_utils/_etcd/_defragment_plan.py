# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the maintenance of etcd: compact, defragment, and disarm alarms."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from .. import _version
from . import _model, _version_plan
from ._model import CORRUPT, NOSPACE, UNKNOWN_MEMBER, EtcdCluster, Member

NEEDED = "needed"
ALWAYS = "always"
NEVER = "never"

# The verbs of a MaintenanceStep.
DISARM_REMOVED = "disarm_removed"
CANCEL = "cancel"
COMPACT = "compact"
DEFRAGMENT = "defragment"
DISARM = "disarm"


# If a NOSPACE alarm is disarmed while the database is fuller than this, the next writes raise it again.
FULL_PERCENT = 80

# Move leadership away before a leader with a database of this size is defragmented, since that blocks its clients for
# seconds. A smaller leader keeps leading. A move would cost more: etcd then drops writes that followers are just
# forwarding, without an answer.
TRANSFER_LEADERSHIP_BYTES = 256 << 20

# Defragmentation needs space for a copy of the database, and for a new segment of the log (64 MB).
SPARE_BYTES = 64 << 20


class MaintenanceRefused(Exception):
    """Maintenance would cause damage now."""


@dataclasses.dataclass(frozen=True)
class MaintenanceOptions:
    """Conditions for each kind of maintenance.

    Attributes:
        compact: when to compact old revisions. V(needed) means if the database is full.
        defragment: when to defragment members. V(needed) means if the database is full, or more of it is free than the
            threshold.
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
    """One action. C(member) is a member ID, or 0 for the whole cluster. C(revision) is the one to compact to."""

    verb: str
    description: str
    member: int = 0
    revision: int = 0

    def __str__(self) -> str:
        return self.description


def plan_maintenance(
    cluster: EtcdCluster, options: MaintenanceOptions, free: Mapping[str, int]
) -> list[MaintenanceStep]:
    """Plan all necessary steps in their order. Raise an error if maintenance would cause damage now.

    C(free) has the free bytes on the data disk of each member, by name. Members with unknown disks are left out.
    """
    refuse_corruption(cluster)
    compaction = _plan_compaction(cluster, options)
    defragmentation = _plan_defragmentation(cluster, options)
    if compaction or defragmentation:
        _refuse_during_upgrade(cluster)
    # A compaction reduces the space that is needed. Then each member is checked right before its defragmentation.
    if not compaction:
        check_disk_space(cluster, [step.member for step in defragmentation], free)

    member_ids = {member.identity for member in cluster.members}
    stale_alarms = [cluster.describe_alarm(alarm) for alarm in cluster.alarms if alarm.member not in member_ids]
    member_alarms = [cluster.describe_alarm(alarm) for alarm in cluster.alarms if alarm.member in member_ids]
    downgrade = _find_unused_downgrade(cluster)

    steps = []
    # This comes first. While there is a CORRUPT alarm, etcd does not compact, and no member is confirmed as healthy.
    if stale_alarms:
        description = f"Disarm the alarms of removed members: {', '.join(stale_alarms)}."
        steps.append(MaintenanceStep(DISARM_REMOVED, description))
    if downgrade:
        steps.append(MaintenanceStep(CANCEL, f"Cancel the downgrade to {downgrade}, which no member has started."))
    steps.extend(compaction)
    steps.extend(defragmentation)
    if member_alarms:
        steps.append(MaintenanceStep(DISARM, f"Disarm the alarms: {', '.join(member_alarms)}."))
    return steps


def _find_unused_downgrade(cluster: EtcdCluster) -> str:
    """Return the target version of a downgrade that is enabled, but that no member has started, or an empty string.

    A run changes the first member right after it enables a downgrade. So such a downgrade comes from a run that failed.
    """
    target = next((status.downgrade for status in cluster.statuses if status.downgrade), "")
    if not target:
        return ""
    for status in cluster.statuses:
        if _version.parse(status.version).minor_version == _version.parse(target).minor_version:
            return ""
    return target


def _is_fragmented(cluster: EtcdCluster, member: Member, options: MaintenanceOptions) -> bool:
    """Return whether the unused part of a member's database has reached the threshold."""
    status = cluster.get_health(member).status
    if status is None or status.size < options.minimum:
        return False
    unused_bytes = status.size - status.used
    return 100 * unused_bytes >= options.threshold * status.size


def check_disk_space(cluster: EtcdCluster, member_ids: Sequence[int], free: Mapping[str, int]) -> None:
    """Raise an error if a member has no space for the second copy of its database that defragmentation writes."""
    shortages = []
    for member, status in cluster.list_members_with_status():
        if member.identity not in member_ids or member.name not in free:
            continue
        needed_bytes = status.used + SPARE_BYTES
        if free[member.name] < needed_bytes:
            shortages.append(f"{member.label} has {free[member.name] >> 20} MiB free and needs {needed_bytes >> 20}")
    if shortages:
        raise MaintenanceRefused(
            f"Defragmentation needs space for a second copy of the database: {'; '.join(shortages)}. "
            "Nothing was defragmented there. Free space on the disk of the data directory, and run again."
        )


def refuse_corruption(cluster: EtcdCluster) -> None:
    """Raise an error if there is a CORRUPT alarm. Alarms of removed members do not count."""
    corrupt_ids = {alarm.member for alarm in cluster.alarms if alarm.kind == CORRUPT}
    corrupt = sorted({member.label for member in cluster.members if member.identity in corrupt_ids})
    if corrupt:
        raise MaintenanceRefused(
            f"The data of {', '.join(corrupt)} differs from that of the others (alarm CORRUPT). Nothing was changed. "
            f"Run the playbook maintain_etcd with -e etcd_corrupt_member={corrupt[0]}, which removes it, "
            "keeps its data as evidence and disarms the alarm. Then run the playbook site: it joins again."
        )
    if UNKNOWN_MEMBER in corrupt_ids:
        raise MaintenanceRefused(
            "The data of the members differ, and etcd cannot tell whose is right (alarm CORRUPT). "
            "Nothing was changed. Keep copies of all data directories as evidence, and restore an older snapshot. "
            "Or, if you know which member is wrong, remove it and disarm the alarm with 'etcdctl alarm disarm'."
        )


def should_transfer_leadership(cluster: EtcdCluster, member: Member) -> bool:
    """Return whether the defragmentation of this member takes so long that it should not lead meanwhile."""
    status = cluster.get_health(member).status
    return status is not None and status.used >= TRANSFER_LEADERSHIP_BYTES


def list_full_members(cluster: EtcdCluster) -> list[str]:
    """List the members whose database is so full that a NOSPACE alarm would return at once."""
    full_members = []
    for member, status in cluster.list_members_with_status():
        if status.quota and 100 * status.size >= FULL_PERCENT * status.quota:
            full_members.append(member.label)
    return full_members


def _is_full(cluster: EtcdCluster) -> bool:
    return any(alarm.kind == NOSPACE for alarm in cluster.alarms)


def _plan_compaction(cluster: EtcdCluster, options: MaintenanceOptions) -> list[MaintenanceStep]:
    if options.compact == NEVER:
        return []
    if options.compact == NEEDED and not _is_full(cluster):
        return []
    # If the database is full, keep only the latest revision, to free as much space as possible.
    revisions_to_keep = 0 if _is_full(cluster) else options.retain
    latest_revision = max((status.revision for status in cluster.statuses), default=0)
    revision = latest_revision - revisions_to_keep
    if revision <= 0:
        return []
    return [MaintenanceStep(COMPACT, f"Compact the revisions before {revision}.", revision=revision)]


def _plan_defragmentation(cluster: EtcdCluster, options: MaintenanceOptions) -> list[MaintenanceStep]:
    if options.defragment == NEVER:
        return []
    members = [member for member in cluster.members if member.clients]
    if options.defragment != ALWAYS and not _is_full(cluster):
        members = [member for member in members if _is_fragmented(cluster, member, options)]
    members = _model.sort_leader_last(members, cluster.leader)
    return [MaintenanceStep(DEFRAGMENT, f"Defragment {member.label}.", member.identity) for member in members]


def _refuse_during_upgrade(cluster: EtcdCluster) -> None:
    versions = {member.label: status.version for member, status in cluster.list_members_with_status()}
    if _version_plan.has_mixed_minors(versions):
        details = ", ".join(f"{name} {version}" for name, version in sorted(versions.items()))
        raise MaintenanceRefused(
            f"The etcd version is being changed ({details}), and defragmentation blocks a member. "
            "Finish the change first."
        )
