# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module remote_snapshot. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ..module_utils import _diff
from ..module_utils._etcd import _snapshot_plan
from ..plugin_utils._action import _base
from ..plugin_utils._common import _local
from ..plugin_utils._operations._backup import _backups, _snapshot_origin
from ..plugin_utils._state._remote import _client, _snapshots


class ActionModule(_base.LocalAction):
    """Encrypt a snapshot, and send it."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "keep": {"type": "int", "default": 0},
        "path": {"type": "path", "required": True},
        "pki_directory": {"type": "path", "required": True},
        "pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "remote": {"type": "str", "required": True},
        "settings": {"type": "dict", "default": {}, "no_log": True},
    }

    def work(self, arguments: Mapping[str, Any], _task_vars: dict[str, Any]) -> dict[str, Any]:
        storage = _client.BackupStorage(arguments["remote"], arguments["settings"])
        path = Path(arguments["path"])
        try:
            store = _backups.open_store(storage, arguments["pki_directory"], arguments["pki_passphrase"])
            plan = self._send(store, path, keep=arguments["keep"])
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _base.Refused(str(error)) from error
        return {"changed": bool(plan), "path": str(path), "plan": plan, "diff": _diff.format_plan(plan)}

    def _send(self, store: _snapshots.SnapshotStore, path: Path, *, keep: int) -> list[str]:
        """Upload a snapshot unless the storage has it, and then delete the expired ones. Return the plan."""
        # A plain file with a later time may be planted, and must not push out a backup.
        stored = [snapshot for snapshot in store.list_snapshots() if snapshot.key or snapshot.base_name <= path.name]
        names = {snapshot.base_name for snapshot in stored}
        names_of_cluster = _snapshot_origin.exclude_former_clusters(names, snapshot=path)
        expired = _snapshot_plan.list_expired({*names_of_cluster, path.name}, keep, new=path.name)
        plan = []
        if not any(snapshot.key and snapshot.base_name == path.name for snapshot in stored):
            plan.append(f"send {path.name} to {store.storage.path}")
            if not self._task.check_mode:
                _upload(store, path)
        for snapshot in stored:
            if snapshot.base_name in expired:
                plan.append(f"delete {snapshot.base_name} there")
                if not self._task.check_mode:
                    store.storage.delete(snapshot.file)
        return plan


def _upload(store: _snapshots.SnapshotStore, path: Path) -> None:
    try:
        store.upload(path, f"{_snapshots.DIRECTORY}/{path.name}")
    except _client.StorageError as error:
        message = f"The snapshot {path} is only on the control node. {error} Nothing was deleted there."
        raise _client.StorageError(message) from error
