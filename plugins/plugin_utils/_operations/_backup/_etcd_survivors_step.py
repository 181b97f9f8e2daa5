# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to compare the data of the etcd members, and choose the newest.

It reads what the module etcd_data has found in this run, and the latest backup.
"""

from __future__ import annotations

import dataclasses
import shutil
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Literal

from ....module_utils._host import _files
from ....module_utils._timestamp import format_timestamp
from ..._action import _base
from ..._common import _inventory_sources, _local
from ..._common._arguments import LocalPath, Secret, SecretSettings
from ..._common._facts import _cluster_topology
from ..._common._run_files import _journal
from ..._state._etcd_data import _recovery_plan
from ..._state._etcd_data._recovery_plan import Backup, MemberData
from ..._state._pki import _folder_owners
from ..._state._remote import _client, _uploads
from . import _backups, _snapshot, _snapshot_files, _snapshot_origin, _survivors

ERRORS = (_client.StorageError, _snapshot.SnapshotError, _snapshot_files.SnapshotError, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(chosen) finds the newest data, and C(saved) also saves it in C(snapshot_directory). C(compared) only
            says which hosts have newer data than C(snapshot).
        keep: with C(state=saved), how many snapshots to keep in C(snapshot_directory). C(0) keeps all.
        members: the hosts to choose from, even if other data is newer. Empty for all.
    """

    state: Literal["chosen", "saved", "compared"]
    keep: int = 0
    members: Sequence[str] = ()
    pki_directory: LocalPath = ""
    pki_passphrase: Secret = ""
    remote_settings: SecretSettings = dataclasses.field(default_factory=dict)
    snapshot: LocalPath = ""
    snapshot_directory: LocalPath = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    hosts = sorted({*topology["etcd"], *topology["masters"]})
    members = [member for member in map(_survivors.load, hosts) if member]
    keeps_data = arguments.state != "compared"
    replaced = _recovery_plan.list_replaced(members, keeps_data=keeps_data)
    result: dict[str, Any] = {"replaces": {cluster: list(position) for cluster, position in replaced.items()}}
    if not keeps_data:
        origin = _snapshot_origin.read_origin(Path(arguments.snapshot))
        notes = _recovery_plan.compare_with_snapshot(members, saved_members=origin.members, index=origin.index)
        return {**result, "notes": notes}

    sources = task.variables.get("ansible_inventory_sources") or []
    directory = _snapshot_files.choose_safe_directory(arguments.snapshot_directory, sources=sources)
    members = [_survivors.add_revision(member, _survivors.get_snapshot_path(member.host)) for member in members]
    notes = [_recovery_plan.describe_member(member) for member in members]
    for host in sorted(set(topology["etcd"]).difference(member.host for member in members)):
        notes.append(f"{host}: {'no data' if host in task.variables['ansible_play_hosts'] else 'not reached'}")
    backups, backup_notes = _read_backups(directory, topology, arguments)
    notes += backup_notes
    try:
        newest = _choose(members, backups, named=arguments.members)
    except _recovery_plan.RecoveryError as error:
        raise _base.Refused("\n".join([f"No data was changed. {error}", *notes])) from None

    path = str(_survivors.get_snapshot_path(newest.host))
    if arguments.state == "saved":
        if _inventory_sources.is_read_as_inventory(directory, sources=sources):
            raise _base.Refused(_snapshot_files.explain_unsafe_directory(directory))
        path = _save(task, path, directory, keep=arguments.keep)
        result.update(changed=True, fetched={} if task.check_mode else {"path": path})
    notes.append(_recovery_plan.describe_loss(newest, members))
    return {**result, "host": newest.host, "path": path, "notes": notes}


def _save(task: _base.Action, path: str, directory: str, *, keep: int) -> str:
    """Put the snapshot beside the others. Return its path, which check mode leaves as it is."""
    name = f"{format_timestamp()}.db"
    task.notes.add(kind="snapshot", name=f"{directory}/{name}", action="save", host=_journal.CONTROL_NODE)
    if task.check_mode:
        return path
    is_shared = _folder_owners.claim_backups(directory, task.variables, apply=True)
    saved, _removed = _snapshot_files.receive(
        directory,
        name,
        fetch=lambda target: shutil.copyfile(path, target),
        sha256=_files.hash_file(path),
        keep=0 if is_shared else keep,
    )
    return saved


def _choose(members: Sequence[MemberData], backups: Sequence[Backup], *, named: Sequence[str]) -> MemberData:
    if named:
        return _recovery_plan.choose_newest([member for member in members if member.host in named])
    newest = _recovery_plan.choose_newest(members)
    _recovery_plan.check_backups(newest, backups)
    return newest


def _read_backups(
    directory: str, topology: _cluster_topology.Topology, arguments: Arguments
) -> tuple[list[Backup], list[str]]:
    """Return the latest backups of the control node and the backup storage, and a line about each.

    A backup that cannot be read must not hold up a recovery.
    """
    backups = []
    notes = []
    local = max(_backups.list_snapshots(directory), default=None)
    paths = {str(local): local} if local else {}
    if topology["remote"]:
        storage = _client.BackupStorage(topology["remote"]["path"], arguments.remote_settings)
        store = _backups.open_store(storage, arguments.pki_directory, arguments.pki_passphrase)
        upload = _uploads.find_newer_upload(topology["remote"])
        try:
            if upload:
                paths[upload] = _backups.fetch_for_run(store, store.require(upload))
        except (_client.StorageError, _local.LocalError, OSError) as error:
            notes.append(f"backup {upload}: not compared: {error}")
        try:
            latest = store.require_latest()
            if not local or latest.base_name > local.name:
                paths[latest.name if upload else _backups.LATEST] = _backups.fetch_for_run(store, latest)
        except (_client.StorageError, _local.LocalError, OSError) as error:
            notes.append(f"backup storage: not compared: {error}")
    for name, path in paths.items():
        try:
            revision = _snapshot_origin.read_revision(path)
            backups.append(Backup(name, path.stem, revision, _snapshot_origin.read_origin(path).members))
            notes.append(f"backup {path.name}: revision {revision}")
        except _snapshot.SnapshotError as error:
            notes.append(f"backup {path.name}: not compared: {error}")
    return backups, notes or ["backup: none was found"]
