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
        remote, path = _client.Remote(arguments["remote"], arguments["settings"]), Path(arguments["path"])
        try:
            if arguments["state"] == "sent":
                plan = self._send(remote, path, keep=arguments["keep"])
            else:
                folder = _snapshot_files.safe_folder(str(path), sources=task_vars.get("ansible_inventory_sources") or [])
                path, is_new = _backups.fetch_latest(remote, folder, apply=not self._task.check_mode)
                plan = [f"fetch {path.name} from {remote.path}"] * is_new
        except (_client.RemoteError, _local.LocalError, OSError) as error:
            raise _base.Refused(str(error)) from error
        return {"changed": bool(plan), "path": str(path), "plan": plan, "diff": _diff.of_plan(plan)}

    def _send(self, remote: _client.Remote, path: Path, *, keep: int) -> list[str]:
        names = _remote_state.snapshots(remote.names())
        new = path.name not in names
        old = _snapshot_plan.expired({*names, path.name}, keep, new=path.name)
        if not self._task.check_mode:
            try:
                if new:
                    remote.upload(path, _remote_state.SNAPSHOTS + path.name)
            except _client.RemoteError as error:
                raise _client.RemoteError(f"The snapshot {path} is only on the control node. {error} Nothing was deleted there.") from error
            for name in old:
                remote.delete(_remote_state.SNAPSHOTS + name)
        return [*[f"send {path.name} to {remote.path}"] * new, *(f"delete {name} there" for name in old)]
