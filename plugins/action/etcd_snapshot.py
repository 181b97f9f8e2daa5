# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_snapshot. It copies a saved snapshot to the control node."""

from __future__ import annotations

import os
import shlex
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _host_action, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _folder_owners


class ActionModule(_host_action.HostAction):
    """Run the module, and copy the snapshot to the control node if the task asks for it. The task sets its file name there, never the host."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        folder, keep = str(arguments.pop("destination", None) or ""), int(arguments.pop("destination_keep", None) or 0)
        sources = task_vars.get("ansible_inventory_sources") or []
        folder = _snapshot_files.safe_folder(folder, sources=sources)
        if folder and _snapshot_files.is_read_as_inventory(folder, sources=sources):
            return {"failed": True, "msg": _inventory_folder_error(folder)}
        fetches = bool(folder) and not self._task.check_mode
        if fetches and self._connection.become:
            # The user that Ansible logs in as cannot read the snapshot itself.
            arguments["readable_copy"] = self.remote_path("snapshot.db")
        result = self._execute_module("quorate.kubernetes.etcd_snapshot", module_args=arguments, task_vars=task_vars)
        if fetches and not result.get("failed"):
            result.update(self._fetch(arguments, result, task_vars, folder=folder, keep=keep))
        if result.get("changed") and not result.get("failed") and arguments.get("state", "present") == "present":
            path = (result.get("fetched") or {}).get(
                "path"
            ) or f"{arguments['path']} on {self._task.delegate_to or self.notes.task.host}"
            self.notes.add(kind="snapshot", name=path, action="save", host=_journal.CONTROL_NODE)
        return result

    def _fetch(
        self, arguments: dict[str, Any], saved: dict[str, Any], task_vars: dict[str, Any], *, folder: str, keep: int
    ) -> dict[str, Any]:
        source = str(arguments.get("readable_copy") or arguments["path"])
        name, sha256 = os.path.basename(str(arguments["path"])), str((saved.get("snapshot") or {}).get("sha256", ""))
        try:
            shared = _folder_owners.claim_backups(folder, task_vars, apply=True)
            path, removed = _snapshot_files.receive(
                folder,
                name,
                fetch=lambda target: self._connection.fetch_file(source, target),
                sha256=sha256,
                keep=0 if shared else keep,
            )
        except (_snapshot_files.SnapshotError, _local.LocalError, AnsibleError, OSError) as error:
            return {
                "failed": True,
                "msg": f"Copying the snapshot {shlex.quote(source)} to {folder} on the control node failed: {error}",
            }
        return {"fetched": {"path": path, "removed": removed}, **({"warnings": shared} if shared else {})}


def _inventory_folder_error(folder: str) -> str:
    return (
        f"Nothing was saved. Ansible reads the files in {folder} as inventory, and a snapshot comes from a host: its content could run commands on the control "
        "node. Name the inventory by its file, as in -i inventory/hosts.yml, or set etcd_snapshot_destination to a directory outside of the inventory."
    )
