# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the playbook backup, the uploads of the members, and the drills.

Each is judged on its own. Only the playbook backup saves the keys and checks the snapshot, and a member can forge uploads.
"""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._etcd._snapshot_plan import SNAPSHOT_UNIT, UPLOAD_UNIT
from ....module_utils._problem import WARNING, Finding, show_hosts
from ._model import ClusterFacts, find_newest_snapshot_time
from ._terms import BACKUPS, DAY, format_days, format_on_host, format_playbook

UPLOAD_SECONDS = 3600
"""How long a new snapshot may wait for its upload."""
BACKUP_SECONDS = 3600
"""How long a backup may take from its snapshot to its record."""


def check_backups(facts: ClusterFacts) -> Iterator[Finding]:
    command = format_playbook(facts, "backup")
    # These problems overlap, so only the first one is reported.
    finders = [_find_storage_problem, _find_snapshot_problem, _find_record_problem]
    if not facts.has_records and not facts.topology.get("remote"):
        finders = [_find_local_problem]
    for find_problem in finders:
        what = find_problem(facts)
        if what:
            yield Finding(WARNING, what, command, category=BACKUPS)
            break
    if facts.backup and not facts.backup_has_keys:
        what = "the last backup has no CAs and keys, so nobody could read its Secrets. First set pki_archive_passphrase"
        yield Finding(WARNING, what, command, category=BACKUPS)


def _find_local_problem(facts: ClusterFacts) -> str:
    """Judge the files of this control node, which say nothing about the backups of others."""
    others = "Another control node may have one, but the records of the cluster could not be read"
    if not facts.snapshot_with_keys:
        return f"this control node has no backup. {others}"
    age = facts.now - facts.snapshot_with_keys
    if age > facts.settings.backup_days * DAY:
        return f"this control node has no backup of the last {format_days(age)}. {others}"
    return ""


def list_unchecked(facts: ClusterFacts) -> Iterator[tuple[str, str]]:
    """Name what only the records tell, or only the files of another control node."""
    if not facts.has_records:
        yield BACKUPS, "drills (the records of the cluster could not be read)"
    elif not facts.topology.get("remote") and facts.backup > facts.snapshot + BACKUP_SECONDS:
        yield BACKUPS, "the files of the last backup (the cluster has recorded it, but it is not on this control node)"


def _find_storage_problem(facts: ClusterFacts) -> str:
    storage = facts.topology.get("remote")
    if not storage:
        return ""
    if storage["problem"]:
        return f"the backup storage cannot be read: {storage['problem'].rstrip('.')}"
    stored_at = find_newest_snapshot_time([storage.get("snapshot")])
    if not stored_at:
        return f"there is no backup in {storage['path']}"
    age = facts.now - stored_at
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


def _find_record_problem(facts: ClusterFacts) -> str:
    """Check what the playbook backup has recorded. A file on the control node may be from reboot or upgrade."""
    # The record may be missing, as on new hosts after a restore. Then the storage or the files have to tell.
    if facts.topology.get("remote") and not facts.backup:
        return ""
    backup_time = facts.backup or facts.snapshot_with_keys
    if backup_time:
        age = facts.now - backup_time
        return f"the last backup is {format_days(age)} old" if age > facts.settings.backup_days * DAY else ""
    if facts.snapshot:
        return "there is no backup; the snapshots on the control node were saved without the CAs and keys"
    return "there is no backup; the snapshots on the etcd members would be lost with their hosts"


def find_last_snapshot_time(facts: ClusterFacts) -> float:
    """Return the time of the newest snapshot on the control node, the members or the backup storage; 0 for none."""
    times = [facts.snapshot, facts.backup]
    storage = facts.topology.get("remote")
    if storage:
        times.append(find_newest_snapshot_time([storage.get("snapshot"), *storage.get("uploads", {}).values()]))
    times.extend(host.snapshot for host in facts.hosts.values())
    return max(times)


def check_snapshot_timers(facts: ClusterFacts) -> Iterator[Finding]:
    failed = tuple(sorted(name for name, host in facts.hosts.items() if host.units.get(SNAPSHOT_UNIT) == "failed"))
    if failed:
        what = (
            f"{SNAPSHOT_UNIT} has failed on {show_hosts(failed)}. "
            "It saves no snapshot if the disk has too little room, or if the member is not healthy"
        )
        yield Finding(
            WARNING,
            what,
            format_on_host(facts, failed, f"journalctl -u {SNAPSHOT_UNIT} -n 50"),
            failed,
            category=BACKUPS,
        )


def check_uploads(facts: ClusterFacts) -> Iterator[Finding]:
    """Report members whose snapshots do not reach the backup storage, and files there with a wrong time."""
    storage = facts.topology.get("remote") or {}
    failed = tuple(sorted(name for name, host in facts.hosts.items() if host.units.get(UPLOAD_UNIT) == "failed"))
    if failed:
        what = f"the upload of snapshots has failed on {show_hosts(failed)}"
        yield Finding(
            WARNING, what, format_on_host(facts, failed, f"journalctl -u {UPLOAD_UNIT} -n 50"), failed, category=BACKUPS
        )

    late = tuple(name for name in _list_late_members(facts) if name not in failed)
    if late:
        what = f"the newest snapshot of {show_hosts(late)} is not in {storage['path']}"
        command = format_on_host(facts, late, f"systemctl status {UPLOAD_UNIT}.timer {UPLOAD_UNIT}")
        yield Finding(WARNING, what, command, late, category=BACKUPS)

    upload_times = _find_upload_times(facts)
    oldest_allowed = facts.now - facts.settings.backup_days * DAY
    old = tuple(name for name, time in upload_times.items() if 0 < time < oldest_allowed and name not in failed + late)
    if old:
        age = facts.now - max(upload_times[name] for name in old)
        what = f"the last upload of {show_hosts(old)} is {format_days(age)} old"
        command = format_on_host(facts, old, "systemctl status etcd-snapshot.timer etcd-snapshot")
        yield Finding(WARNING, what, command, old, category=BACKUPS)

    if storage.get("misdated_uploads"):
        what = f"uploads in {storage['path']} are named after a later time, and are ignored: {', '.join(storage['misdated_uploads'])}"
        remedy = (
            "Delete them. Unless the clock of that member was wrong, replace the key in cluster_remote_member_settings"
        )
        yield Finding(WARNING, what, remedy, category=BACKUPS)


def _find_upload_times(facts: ClusterFacts) -> dict[str, float]:
    """Return the time of the newest upload of each member; 0 for none. The storage decides, not their word."""
    storage = facts.topology.get("remote") or {}
    if "uploads" not in storage or storage["problem"]:
        return {}
    return {name: find_newest_snapshot_time([storage["uploads"].get(name)]) for name in sorted(facts.topology["etcd"])}


def _list_late_members(facts: ClusterFacts) -> Iterator[str]:
    """Yield the members whose newest snapshot should be in the storage by now."""
    for name, uploaded in _find_upload_times(facts).items():
        saved = facts.hosts[name].snapshot if name in facts.hosts else 0
        # With frequent snapshots, the newest one is never old.
        is_due = saved < facts.now - UPLOAD_SECONDS or 0 < uploaded < facts.now - 2 * DAY
        if uploaded < saved and is_due:
            yield name


def build_notes(facts: ClusterFacts) -> Iterator[dict[str, str]]:
    """Name the members without any upload. It is no warning, because a new member waits for its first snapshot."""
    names = [name for name, time in _find_upload_times(facts).items() if not time]
    if names:
        yield {"category": BACKUPS, "what": f"the backup storage has no upload of {show_hosts(names)} yet"}


def check_drill(facts: ClusterFacts) -> Iterator[Finding]:
    """Report a failed or overdue drill. A cluster without any has no finding: the report says that none is known."""
    drill = facts.drill
    age = facts.now - drill.time
    command = format_playbook(facts, "drill")
    if drill.begun > drill.time:
        yield Finding(
            WARNING, "the last drill has failed, or has not ended", command, category=BACKUPS, since=drill.begun
        )
    elif drill.time and 0 < facts.settings.drill_days * DAY < age:
        yield Finding(WARNING, f"no drill has passed for {format_days(age)}", command, category=BACKUPS)
