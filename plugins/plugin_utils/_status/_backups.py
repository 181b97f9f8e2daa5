# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks that the cluster has a recent backup, and that a restore drill has tested one."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._snapshot_plan import UPLOAD_UNIT
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Remote
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import (
    ClusterFacts,
    find_newest_snapshot_time,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BACKUPS,
    DAY,
    WARNING,
    StatusFinding,
    format_days,
    format_playbook,
    format_ssh,
)

UPLOAD_SECONDS = 3600
"""How long a new snapshot may wait for its upload."""


def check_backups(facts: ClusterFacts) -> Iterator[StatusFinding]:
    command = format_playbook(facts, "backup")
    # These problems overlap, so only the first one is reported.
    for find_problem in (_find_storage_problem, _find_snapshot_problem, _find_local_backup_problem):
        what = find_problem(facts)
        if what:
            yield StatusFinding(WARNING, BACKUPS, what, command)
            break
    if facts.backup and not facts.backup_has_keys:
        what = "the last backup has no CAs and keys, so nobody could read its Secrets"
        yield StatusFinding(WARNING, BACKUPS, what, f"With pki_archive_passphrase set: {command}")


def _find_storage_problem(facts: ClusterFacts) -> str:
    storage = facts.topology.get("remote")
    if not storage:
        return ""
    if storage["problem"]:
        return f"the backup storage cannot be read: {storage['problem'].rstrip('.')}"
    stored_at = _find_last_stored_time(storage)
    if not stored_at:
        return f"there is no backup in {storage['path']}"
    age = facts.now - stored_at
    if age > facts.settings.backup_days * DAY:
        return f"the last backup in {storage['path']} is {format_days(age)} old"
    return ""


def _find_last_stored_time(storage: Remote) -> float:
    return find_newest_snapshot_time([storage.get("snapshot"), *storage.get("uploads", {}).values()])


def _find_snapshot_problem(facts: ClusterFacts) -> str:
    snapshot_time = find_last_snapshot_time(facts)
    if not snapshot_time:
        return "there is no etcd snapshot"
    age = facts.now - snapshot_time
    if age > facts.settings.backup_days * DAY:
        return f"the last etcd snapshot is {format_days(age)} old"
    return ""


def _find_local_backup_problem(facts: ClusterFacts) -> str:
    """Without a backup storage, check that a control node has fetched a recent snapshot."""
    backup_time = max(facts.backup, facts.snapshot)
    age = facts.now - backup_time
    if facts.topology.get("remote") or age <= facts.settings.backup_days * DAY:
        return ""
    what = f"the last backup is {format_days(age)} old" if backup_time else "there is no backup"
    return f"{what}; the snapshots on the etcd members would be lost with their hosts"


def find_last_snapshot_time(facts: ClusterFacts) -> float:
    """Return the time of the newest snapshot on the control node, the members or the backup storage; 0 for none."""
    times = [facts.snapshot, facts.backup]
    storage = facts.topology.get("remote")
    if storage:
        times.append(_find_last_stored_time(storage))
    times.extend(host.snapshot for host in facts.hosts.values())
    return max(times)


def check_uploads(facts: ClusterFacts) -> Iterator[StatusFinding]:
    """Report members whose snapshots do not reach the backup storage, and files there with a wrong time."""
    storage = facts.topology.get("remote") or {}
    failed = tuple(sorted(name for name, host in facts.hosts.items() if host.units.get(UPLOAD_UNIT) == "failed"))
    if failed:
        what = f"the upload of snapshots has failed on {show_hosts(failed)}"
        yield StatusFinding(WARNING, BACKUPS, what, format_ssh(facts, failed, f"journalctl -u {UPLOAD_UNIT}"), failed)

    late = tuple(name for name in _list_late_members(facts, storage) if name not in failed)
    if late:
        what = f"the newest snapshot of {show_hosts(late)} is not in {storage['path']}"
        command = format_ssh(facts, late, f"systemctl status {UPLOAD_UNIT}.timer {UPLOAD_UNIT}")
        yield StatusFinding(WARNING, BACKUPS, what, command, late)

    if storage.get("misdated_uploads"):
        what = f"uploads in {storage['path']} are named after a later time, and are ignored: {', '.join(storage['misdated_uploads'])}"
        remedy = (
            "Delete them. Unless the clock of that member was wrong, replace the key in cluster_remote_member_settings"
        )
        yield StatusFinding(WARNING, BACKUPS, what, remedy)


def _list_late_members(facts: ClusterFacts, storage: Remote) -> Iterator[str]:
    """Yield the members whose newest snapshot should be in the storage by now. The storage decides, not their word."""
    if "uploads" not in storage or storage["problem"]:
        return
    for name, host in sorted(facts.hosts.items()):
        uploaded = find_newest_snapshot_time([storage["uploads"].get(name)])
        # With frequent snapshots, the newest one is never old.
        is_due = host.snapshot < facts.now - UPLOAD_SECONDS or 0 < uploaded < facts.now - 2 * DAY
        if name in facts.topology["etcd"] and uploaded < host.snapshot and is_due:
            yield name


def check_drill(facts: ClusterFacts) -> Iterator[StatusFinding]:
    """Report a failed or overdue drill. A cluster without any has no finding: the report says that none is known."""
    drill = facts.drill
    age = facts.now - drill.time
    command = format_playbook(facts, "drill")
    if drill.begun > drill.time:
        yield StatusFinding(WARNING, BACKUPS, "the last drill has failed, or has not ended", command, since=drill.begun)
    elif drill.time and 0 < facts.settings.drill_days * DAY < age:
        yield StatusFinding(WARNING, BACKUPS, f"no drill has passed for {format_days(age)}", command)
