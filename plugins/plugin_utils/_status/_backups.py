# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks that the cluster has a recent backup, and that a restore drill has tested one."""

from __future__ import annotations

from collections.abc import Iterator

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
)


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
    if not storage["snapshot"]:
        return f"there is no backup in {storage['path']}"
    age = facts.now - find_newest_snapshot_time([storage["snapshot"]])
    if age > facts.settings.backup_days * DAY:
        return f"the last backup in {storage['path']} is {format_days(age)} old"
    return ""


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
        times.append(find_newest_snapshot_time([storage.get("snapshot")]))
    times.extend(host.snapshot for host in facts.hosts.values())
    return max(times)


def check_drill(facts: ClusterFacts) -> Iterator[StatusFinding]:
    """Report a failed or overdue drill. A cluster without any has no finding: the report says that none is known."""
    drill = facts.drill
    age = facts.now - drill.time
    command = format_playbook(facts, "drill")
    if drill.begun > drill.time:
        yield StatusFinding(WARNING, BACKUPS, "the last drill has failed, or has not ended", command, since=drill.begun)
    elif drill.time and 0 < facts.settings.drill_days * DAY < age:
        yield StatusFinding(WARNING, BACKUPS, f"no drill has passed for {format_days(age)}", command)
