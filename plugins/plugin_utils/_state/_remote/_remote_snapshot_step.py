# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to encrypt an etcd snapshot, and send it to backup storage.

A snapshot is read back before it gets its name in the backup storage. Only then are older ones deleted.
"""

from __future__ import annotations

import dataclasses
from pathlib import Path
from typing import Any

from ....module_utils import _diff
from ....module_utils._etcd import _snapshot_plan
from ..._action import _base
from ..._common._arguments import LocalPath, Secret, SecretSettings
from ..._operations._backup import _backups, _snapshot_origin
from . import _client, _snapshots

ERRORS = (_client.StorageError, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        keep: number of snapshots to keep in the backup storage. C(0) keeps all.
    """

    path: LocalPath
    pki_directory: LocalPath
    remote: str
    keep: int = 0
    pki_passphrase: Secret = ""
    settings: SecretSettings = dataclasses.field(default_factory=dict)


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    storage = _client.BackupStorage(arguments.remote, arguments.settings)
    path = Path(arguments.path)
    store = _backups.open_store(storage, arguments.pki_directory, arguments.pki_passphrase)
    plan = _send(task, store, path, keep=arguments.keep)
    return {"changed": bool(plan), "path": str(path), "plan": plan, "diff": _diff.format_plan(plan)}


def _send(task: _base.Action, store: _snapshots.SnapshotStore, path: Path, *, keep: int) -> list[str]:
    """Upload a snapshot unless the storage has it, and then delete the expired ones. Return the plan."""
    # A plain file with a later time may be planted, and must not push out a backup.
    stored = [snapshot for snapshot in store.list_snapshots() if snapshot.key or snapshot.base_name <= path.name]
    names = {snapshot.base_name for snapshot in stored}
    names_of_cluster = _snapshot_origin.exclude_former_clusters(names, snapshot=path)
    expired = _snapshot_plan.list_expired({*names_of_cluster, path.name}, keep, new=path.name)
    plan = []
    if not any(snapshot.key and snapshot.base_name == path.name for snapshot in stored):
        plan.append(f"send {path.name} to {store.storage.path}")
        if not task.check_mode:
            _upload(store, path)
    for snapshot in stored:
        if snapshot.base_name in expired:
            plan.append(f"delete {snapshot.base_name} there")
            if not task.check_mode:
                store.storage.delete(snapshot.file)
    return plan


def _upload(store: _snapshots.SnapshotStore, path: Path) -> None:
    try:
        store.upload(path, f"{_snapshots.DIRECTORY}/{path.name}")
    except _client.StorageError as error:
        message = f"The snapshot {path} is only on the control node. {error} Nothing was deleted there."
        raise _client.StorageError(message) from error
