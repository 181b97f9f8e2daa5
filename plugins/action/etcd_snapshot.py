# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_snapshot. It copies a saved snapshot to the control node."""

from __future__ import annotations

import os
import shlex
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils._problem import to_one_line
from ..plugin_utils._action import _host_action
from ..plugin_utils._common import _inventory_sources, _local
from ..plugin_utils._common._run_files import _journal, _run_folder
from ..plugin_utils._operations._backup import _newer_snapshots, _snapshot_files
from ..plugin_utils._state._pki import _folder_owners
from ..plugin_utils._state._remote import _uploads

MODULE = "quorate.kubernetes.etcd_snapshot"


class ActionModule(_host_action.HostAction):
    """Run the module, and copy the snapshot to the control node if the task asks for it.

    The task sets its file name there, never the host.
    """

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        if arguments.get("state") == "listed":
            return self._ask_member(str(arguments["path"]), str(arguments.get("wanted") or ""), task_vars)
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
        result = self._execute_module(MODULE, module_args=arguments, task_vars=task_vars)
        if should_fetch and not result.get("failed"):
            result.update(self._fetch(arguments, result, task_vars, directory=directory, keep=keep))

        is_save = arguments.get("state", "present") == "present"
        if is_save and result.get("changed") and not result.get("failed"):
            self._note_snapshot(str(arguments["path"]), directory=directory)
        return result

    def _ask_member(self, directory: str, wanted: str, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Note the newest snapshot of a member, or fetch the wanted one. A lost member must not stop a restore."""
        member = str(self._task.delegate_to or self.notes.task.host)
        named = _uploads.NAME.fullmatch(wanted)
        try:
            if not named:
                _newer_snapshots.remember_member_snapshot(member, self._find_newest({"path": directory}, task_vars))
            elif named["member"] == member:
                self._fetch_for_run(f"{directory}/{named['file']}", wanted, task_vars)
        except (_snapshot_files.SnapshotError, _local.LocalError, AnsibleError, OSError) as error:
            self._display.warning(f"The snapshots on {member} cannot be read: {to_one_line(str(error))}")
        return {"changed": False}

    def _find_newest(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> str:
        result = self._execute_module(MODULE, module_args={**arguments, "state": "listed"}, task_vars=task_vars)
        if result.get("failed") or result.get("unreachable"):
            raise _snapshot_files.SnapshotError(str(result.get("msg")))
        return str(result.get("newest") or "")

    def _fetch_for_run(self, path: str, name: str, task_vars: dict[str, Any]) -> None:
        """Fetch a snapshot, if the host has it. Among those of the control node, it would later pass for a backup."""
        arguments = {"path": path}
        if self._connection.become:
            arguments["readable_copy"] = self.remote_path("snapshot.db")
        if not self._find_newest(arguments, task_vars):
            return
        target = _run_folder.path(name)
        partial = target.with_suffix(".part")
        with _snapshot_files.limit_to_free_space(str(target.parent)):
            self._connection.fetch_file(arguments.get("readable_copy", path), str(partial))
        partial.replace(target)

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
