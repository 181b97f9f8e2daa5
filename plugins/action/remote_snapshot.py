# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module remote_snapshot. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _backups, _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _remote_state


class ActionModule(_base.LocalAction):
    """Send a snapshot, or fetch the latest one."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "keep": {"type": "int", "default": 0},
        "path": {"type": "path", "required": True},
        "remote": {"type": "str", "required": True},
        "settings": {"type": "dict", "default": {}, "no_log": True},
        "state": {"type": "str", "choices": ["fetched", "sent"], "default": "sent"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        storage = _client.BackupStorage(arguments["remote"], arguments["settings"])
        path = Path(arguments["path"])
        try:
            if arguments["state"] == "sent":
                plan = self._send(storage, path, keep=arguments["keep"])
            else:
                inventory_sources = task_vars.get("ansible_inventory_sources") or []
                directory = _snapshot_files.choose_safe_directory(str(path), sources=inventory_sources)
                path, is_new = _backups.fetch_latest(storage, directory, apply=not self._task.check_mode)
                plan = [f"fetch {path.name} from {storage.path}"] if is_new else []
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _base.Refused(str(error)) from error
        return {"changed": bool(plan), "path": str(path), "plan": plan, "diff": _diff.format_plan(plan)}

    def _send(self, storage: _client.BackupStorage, path: Path, *, keep: int) -> list[str]:
        """Upload a snapshot unless the storage has it, and then delete the expired ones. Return the plan."""
        stored = _remote_state.select_snapshots(storage.list_files())
        expired = _snapshot_plan.list_expired({*stored, path.name}, keep, new=path.name)
        plan = []
        if path.name not in stored:
            plan.append(f"send {path.name} to {storage.path}")
            if not self._task.check_mode:
                _upload(storage, path)
        for name in expired:
            plan.append(f"delete {name} there")
            if not self._task.check_mode:
                storage.delete(_remote_state.SNAPSHOTS + name)
        return plan


def _upload(storage: _client.BackupStorage, path: Path) -> None:
    try:
        storage.upload(path, _remote_state.SNAPSHOTS + path.name)
    except _client.StorageError as error:
        message = f"The snapshot {path} is only on the control node. {error} Nothing was deleted there."
        raise _client.StorageError(message) from error
