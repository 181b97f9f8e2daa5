# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_snapshot. It copies a saved snapshot to the control node."""

from __future__ import annotations

import os
import shlex
from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._action import _host_action
from ..plugin_utils._common import _inventory_sources, _local
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._backup import _snapshot_files
from ..plugin_utils._state._pki import _folder_owners


class ActionModule(_host_action.HostAction):
    """Run the module, and copy the snapshot to the control node if the task asks for it.

    The task sets its file name there, never the host.
    """

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        directory = str(arguments.pop("destination", None) or "")
        keep = int(arguments.pop("destination_keep", None) or 0)
        sources = task_vars.get("ansible_inventory_sources") or []
        directory = _snapshot_files.choose_safe_directory(directory, sources=sources)
        if directory and _inventory_sources.is_read_as_inventory(directory, sources=sources):
            return {"failed": True, "msg": _snapshot_files.explain_unsafe_directory(directory)}

        should_fetch = bool(directory) and not self._task.check_mode
        if should_fetch and self._connection.become:
            # The user that Ansible logs in as cannot read the snapshot itself.
            arguments["readable_copy"] = self.remote_path("snapshot.db")
        result = self._execute_module("quorate.kubernetes.etcd_snapshot", module_args=arguments, task_vars=task_vars)
        if should_fetch and not result.get("failed"):
            result.update(self._fetch(arguments, result, task_vars, directory=directory, keep=keep))

        is_save = arguments.get("state", "present") == "present"
        if is_save and result.get("changed") and not result.get("failed"):
            self._note_snapshot(str(arguments["path"]), directory=directory)
        return result

    def _note_snapshot(self, path: str, *, directory: str) -> None:
        """Write into the journal of the run where the new snapshot is, or would be in check mode."""
        if directory:
            location = os.path.join(directory, os.path.basename(path))
        else:
            host = self._task.delegate_to or self.notes.task.host
            location = f"on {host} only, as {path}"
        self.notes.add(kind="snapshot", name=location, action="save", host=_journal.CONTROL_NODE)

    def _fetch(
        self, arguments: dict[str, Any], saved: dict[str, Any], task_vars: dict[str, Any], *, directory: str, keep: int
    ) -> dict[str, Any]:
        """Copy the snapshot to the control node. Return what to add to the result of the task."""
        source = str(arguments.get("readable_copy") or arguments["path"])
        name = os.path.basename(str(arguments["path"]))
        facts = saved.get("snapshot") or {}
        sha256 = str(facts.get("sha256", ""))
        try:
            sharing_warnings = _folder_owners.claim_backups(directory, task_vars, apply=True)
            path, removed = _snapshot_files.receive(
                directory,
                name,
                fetch=lambda target: self._connection.fetch_file(source, target),
                sha256=sha256,
                keep=0 if sharing_warnings else keep,
            )
        except (_snapshot_files.SnapshotError, _local.LocalError, AnsibleError, OSError) as error:
            return {
                "failed": True,
                "msg": f"Copying the snapshot {shlex.quote(source)} to {directory} on the control node failed: {error}",
            }
        result: dict[str, Any] = {"fetched": {"path": path, "removed": removed}}
        if sharing_warnings:
            result["warnings"] = sharing_warnings
        return result
