# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module etcd_snapshot.

It copies a saved snapshot to the control node.
"""

from __future__ import annotations

import os
import shlex
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils._problem import to_one_line
from ..._action import _host_action
from ..._common import _inventory_sources, _local
from ..._common._run_files import _journal, _run_folder
from ..._state._pki import _folder_owners
from ..._state._remote import _uploads
from . import _newer_snapshots, _snapshot_files

MODULE = "etcd_snapshot"


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module, and copy the snapshot to the control node if the task asks for it.

    The task sets its file name there, never the host.
    """
    arguments = dict(task.arguments)
    if arguments.get("state") == "listed":
        return _ask_member(task, str(arguments["path"]), str(arguments.get("wanted") or ""))
    directory = str(arguments.pop("destination", None) or "")
    keep = int(arguments.pop("destination_keep", None) or 0)
    sources = task.variables.get("ansible_inventory_sources") or []
    directory = _snapshot_files.choose_safe_directory(directory, sources=sources)
    if directory and _inventory_sources.is_read_as_inventory(directory, sources=sources):
        return {"failed": True, "msg": _snapshot_files.explain_unsafe_directory(directory)}

    should_fetch = bool(directory) and not task.check_mode
    if should_fetch and task.connection.become:
        # The user that Ansible logs in as cannot read the snapshot itself.
        arguments["readable_copy"] = task.remote_path("snapshot.db")
    result = task.run_module(MODULE, arguments)
    if should_fetch and not result.get("failed"):
        result.update(_fetch(task, arguments, result, directory=directory, keep=keep))

    is_save = arguments.get("state", "present") == "present"
    if is_save and result.get("changed") and not result.get("failed"):
        _note_snapshot(task, str(arguments["path"]), directory=directory)
    return result


def _ask_member(task: _host_action.HostAction, directory: str, wanted: str) -> dict[str, Any]:
    """Note the newest snapshot of a member, or fetch the wanted one. A lost member must not stop a restore."""
    member = task.contacted_host
    named = _uploads.NAME.fullmatch(wanted)
    try:
        if not named:
            _newer_snapshots.remember_member_snapshot(member, _find_newest(task, {"path": directory}))
        elif named["member"] == member:
            _fetch_for_run(task, f"{directory}/{named['file']}", wanted)
    except (_snapshot_files.SnapshotError, _local.LocalError, AnsibleError, OSError) as error:
        task.display.warning(f"The snapshots on {member} cannot be read: {to_one_line(str(error))}")
    return {"changed": False}


def _find_newest(task: _host_action.HostAction, arguments: dict[str, Any]) -> str:
    result = task.run_module(MODULE, {**arguments, "state": "listed"})
    if result.get("failed") or result.get("unreachable"):
        raise _snapshot_files.SnapshotError(str(result.get("msg")))
    return str(result.get("newest") or "")


def _fetch_for_run(task: _host_action.HostAction, path: str, name: str) -> None:
    """Fetch a snapshot, if the host has it. Among those of the control node, it would later pass for a backup."""
    arguments = {"path": path}
    if task.connection.become:
        arguments["readable_copy"] = task.remote_path("snapshot.db")
    if not _find_newest(task, arguments):
        return
    target = _run_folder.path(name)
    partial = target.with_suffix(".part")
    with _snapshot_files.limit_to_free_space(str(target.parent)):
        task.connection.fetch_file(arguments.get("readable_copy", path), str(partial))
    partial.replace(target)


def _note_snapshot(task: _host_action.HostAction, path: str, *, directory: str) -> None:
    """Write into the journal of the run where the new snapshot is, or would be in check mode."""
    if directory:
        location = os.path.join(directory, os.path.basename(path))
    else:
        host = task.contacted_host
        location = f"on {host} only, as {path}"
    task.notes.add(kind="snapshot", name=location, action="save", host=_journal.CONTROL_NODE)


def _fetch(
    task: _host_action.HostAction, arguments: dict[str, Any], saved: dict[str, Any], *, directory: str, keep: int
) -> dict[str, Any]:
    """Copy the snapshot to the control node. Return what to add to the result of the task."""
    source = str(arguments.get("readable_copy") or arguments["path"])
    name = os.path.basename(str(arguments["path"]))
    facts = saved.get("snapshot") or {}
    sha256 = str(facts.get("sha256", ""))
    try:
        sharing_warnings = _folder_owners.claim_backups(directory, task.variables, apply=True)
        path, removed = _snapshot_files.receive(
            directory,
            name,
            fetch=lambda target: task.connection.fetch_file(source, target),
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
