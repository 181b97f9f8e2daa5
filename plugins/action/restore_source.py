# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module restore_source. It reads a snapshot and pki on the control node. No host is contacted."""

from __future__ import annotations

import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any, ClassVar

from ..module_utils._etcd import _snapshot_plan
from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._run_files import _run_folder
from ..plugin_utils._operations._backup import (
    _backups,
    _newer_snapshots,
    _preparation,
    _previewed,
    _snapshot,
    _snapshot_files,
    _snapshot_origin,
)
from ..plugin_utils._operations._copy import _copy_preparation, _source
from ..plugin_utils._state._pki import _folder_owners
from ..plugin_utils._state._remote import _uploads

# Files of the run. Ansible deletes them at its end.
COPY_FILE = "restore.db"
RESULT_FILE = "restore.json"

NO_KEYS = (
    "This snapshot is not encrypted, so whoever can write to the backup storage could have planted it. "
    "If this cluster has already had encrypted snapshots, somebody has deleted them: do not confirm."
)


class ActionModule(_base.LocalAction):
    """Check that a snapshot can be restored with the current keys, and write the copy that fits them."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        **_preparation.ARGUMENT_SPEC,
        "confirmed": {"type": "bool", "default": False},
        "copy_addresses": {"type": "list", "elements": "str", "default": []},
        "copy_keeps": {"type": "list", "elements": "str", "default": []},
        "copy_of": {"type": "str", "default": ""},
        "copy_passphrase": {"type": "str", "default": "", "no_log": True},
        "copy_pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "copy_starts": {"type": "list", "elements": "str", "default": []},
        "lost_keys": {"type": "list", "elements": "str", "default": [], "no_log": False},
        "older_keys": {"type": "bool", "default": False, "no_log": False},
        "previews": {"type": "bool", "default": False},
        "sha256": {"type": "str", "default": ""},
        "skip_damaged": {"type": "bool", "default": False},
        "snapshot": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["checked", "prepared"], "default": "checked"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        backups = _backups.BackupLocations.from_task(arguments, task_vars)
        overrides = _preparation.Overrides(
            lost_keys=arguments["lost_keys"], older_keys=arguments["older_keys"], skip_damaged=arguments["skip_damaged"]
        )
        topology = _cluster_topology.get_topology(task_vars)
        name = arguments["snapshot"]
        will_restore = arguments["state"] == "prepared"
        preparer: _preparation.SnapshotPreparer
        if arguments["copy_of"]:
            source, name = _find_original(arguments["copy_of"], name, directory=topology["directory"])
            preparer = _copy_preparation.CopyPreparer(
                backups, arguments, topology, self._display, overrides, source=source
            )
        else:
            if name == _backups.LATEST:
                _require_newest(backups)
            preparer = _preparation.SnapshotPreparer(backups, arguments, topology, self._display, overrides)
            # A copy may get its keys only later in the run.
            will_restore = will_restore or arguments["confirmed"]
        upload = backups.find_upload(name)
        origin = _describe_upload(upload, topology["remote"]) if upload else ""
        path, facts = _find_valid_snapshot(backups, name, sha256=arguments["sha256"])
        names = {arguments["snapshot"], upload or str(path.resolve())}
        _check_content(arguments, directory=topology["directory"], names=names, sha256=facts["sha256"])
        try:
            path_to_restore, notes = _prepare_once(
                preparer, path, sha256=facts["sha256"], writes_copy=will_restore and not self._task.check_mode
            )
            written = _snapshot_origin.read_last_write(path)
        except _preparation.ERRORS as error:
            verb = "changed" if arguments["state"] == "checked" else "stopped"
            raise _base.Refused(f"Nothing was {verb}. {error} {origin}".rstrip()) from None

        if not self._task.check_mode:
            _update_preview(arguments, directory=topology["directory"], names=names, sha256=facts["sha256"])

        if upload:
            notes.insert(0, origin)
        if not arguments["copy_of"] and (owner := _folder_owners.find_other_owner(str(path.parent), task_vars)):
            notes.append(
                f"This snapshot was saved by {owner}. If that is ANOTHER CLUSTER, this one would run its workloads "
                f"with its volumes and addresses. For a copy, add -e restore_copy_of={path.parent}"
            )
        if name == _backups.LATEST:
            store = backups.open_store()
            if store and not store.generations:
                notes.append(NO_KEYS)
        return {
            "size": facts["size"],
            "sha256": facts["sha256"],
            "modified": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(written)) if written else facts["modified"],
            "path": path_to_restore,
            "notes": notes,
            "snapshot": str(path),
            "upload": upload,
            "minimum_revision": _snapshot_plan.compute_minimum_revision(time.time()),
        }


def _require_newest(backups: _backups.BackupLocations) -> None:
    try:
        _newer_snapshots.require_newest(backups, playbook="restore", options=[], now=time.time())
    except _snapshot.SnapshotError as error:
        raise _base.Refused(str(error)) from None


def _check_content(arguments: Mapping[str, Any], *, directory: str, names: set[str], sha256: str) -> None:
    """Refuse a snapshot with another content than the user has confirmed."""
    expected = arguments["sha256"].lower()
    if not expected and arguments["state"] == "checked" and arguments["confirmed"]:
        expected = _previewed.find_checksum(directory, names=names, now=time.time())
    if expected and expected != sha256:
        verb = "changed" if arguments["state"] == "checked" else "stopped"
        raise _base.Refused(
            f"Nothing was {verb}, because {arguments['snapshot']} is not the snapshot that the preview has shown. "
            f"Its SHA-256 is {sha256}, and not {expected}. A backup may have run since, or somebody has replaced the file. "
            "Name the right snapshot, or preview this one without restore_confirmed and restore_sha256."
        )


def _update_preview(arguments: Mapping[str, Any], *, directory: str, names: set[str], sha256: str) -> None:
    """Remember what a preview shows, until a restore begins."""
    if arguments["previews"]:
        _previewed.remember(directory, names=names, sha256=sha256, now=time.time())
    elif arguments["state"] == "prepared":
        _previewed.forget(directory)


def _describe_upload(upload: str, remote: _cluster_topology.Remote) -> str:
    origin = _uploads.describe_origin(upload)
    if not remote.get("snapshot"):
        return origin
    return f"{origin} The newest snapshot from a control node is snapshots/{remote['snapshot']}."


def _prepare_once(
    preparer: _preparation.SnapshotPreparer, path: Path, *, sha256: str, writes_copy: bool
) -> tuple[str, list[str]]:
    """Return the file to restore and the notes. Take those of an earlier task, unless an input has changed since."""
    inputs = [str(path), sha256, writes_copy, preparer.hash_inputs()]
    earlier = _run_folder.read(RESULT_FILE)
    if earlier and earlier["inputs"] == inputs:
        return earlier["path"], earlier["notes"]

    # The copy is overwritten even if this snapshot is then refused.
    _run_folder.path(RESULT_FILE).unlink(missing_ok=True)
    prepared = preparer.prepare(path, copy=_run_folder.path(COPY_FILE) if writes_copy else None)
    _run_folder.write(RESULT_FILE, {"inputs": inputs, "path": str(prepared.path), "notes": prepared.notes})
    return str(prepared.path), prepared.notes


def _find_original(backups: str, snapshot: str, *, directory: str) -> tuple[_source.Source, str]:
    """Return the cluster that is copied, and the path of its snapshot."""
    try:
        source = _source.read_source(backups, relative_to=directory)
        return source, str(source.find_latest_snapshot()) if snapshot == _backups.LATEST else snapshot
    except _snapshot.SnapshotError as error:
        raise _base.Refused(f"Nothing was changed. {error}") from None


def _find_valid_snapshot(
    backups: _backups.BackupLocations, name: str, *, sha256: str
) -> tuple[Path, _snapshot_files.SnapshotFacts]:
    try:
        path = backups.find_snapshot(name, sha256=sha256)
        facts = _snapshot_files.read_facts(path)
        if facts["problem"]:
            raise _snapshot.SnapshotError(facts["problem"])
    except _snapshot.SnapshotError as error:
        usage = (
            f"Name a snapshot with -e restore_snapshot=PATH. The playbooks save them in {backups.snapshot_directory}."
        )
        raise _base.Refused(f"Nothing was changed. {error} {usage}") from None
    return path, facts
