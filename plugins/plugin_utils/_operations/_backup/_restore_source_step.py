# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check that an etcd snapshot can be restored, and fit it to the current keys.

It refuses a snapshot with a missing key, a damaged object, newer credentials than the control node, or other networks
than the inventory. The snapshot itself is never changed. Check mode fetches it too, to verify it.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Literal

from ....module_utils._etcd import _snapshot_plan
from ..._action import _base
from ..._common._facts import _cluster_topology
from ..._common._run_files import _run_folder
from ..._state._pki import _folder_owners
from ..._state._remote import _uploads
from .._copy import _copy_preparation, _source
from . import _backups, _newer_snapshots, _preparation, _previewed, _snapshot, _snapshot_files, _snapshot_origin

# Files of the run. Ansible deletes them at its end.
COPY_FILE = "restore.db"
RESULT_FILE = "restore.json"

NO_KEYS = (
    "This snapshot is not encrypted, so whoever can write to the backup storage could have planted it. "
    "If this cluster has already had encrypted snapshots, somebody has deleted them: do not confirm."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_copy_preparation.Settings):
    """The arguments of the task.

    Attributes:
        state: C(checked) only checks. C(prepared) also writes a temporary copy, if the snapshot does not fit. Its
            values are encrypted with the current key, and it lacks the CAs and tokens that were dropped.
        snapshot: path of the snapshot, which may be relative to the cluster directory. C(latest) is the newest one of
            the backup storage, or without backup storage the newest one in C(snapshot_directory).
        confirmed: whether a task with C(state=prepared) follows. Then C(checked) writes the copy already, and that task
            reuses it unless the keys have changed.
        copy_of: directory with the backups of another cluster, which may be relative to the cluster directory.
            C(latest) is then its newest snapshot. The file to restore lacks the credentials, Nodes, volumes and
            addresses of that cluster, and has a policy that holds the workloads.
        lost_keys: names of keys whose values are left out if nothing decrypts them.
        older_keys: whether the CAs, keys or tokens of the control node may be older than those of the snapshot.
        previews: whether the run shows the snapshot and asks for confirmation. Its checksum is then kept in the cluster
            directory. For a day, C(confirmed) refuses another content under the same name.
        sha256: the checksum that the snapshot must have. Empty for that of a recent preview, if there is one.
    """

    state: Literal["checked", "prepared"] = "checked"
    snapshot: str
    confirmed: bool = False
    copy_of: str = ""
    lost_keys: Sequence[str] = ()
    older_keys: bool = False
    previews: bool = False
    sha256: str = ""
    skip_damaged: bool = False


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    backups = _backups.BackupLocations.from_task(arguments, task.variables)
    overrides = _preparation.Overrides(
        lost_keys=arguments.lost_keys, older_keys=arguments.older_keys, skip_damaged=arguments.skip_damaged
    )
    topology = _cluster_topology.get_topology(task.variables)
    name = arguments.snapshot
    will_restore = arguments.state == "prepared"
    preparer: _preparation.SnapshotPreparer
    if arguments.copy_of:
        source, name = _find_original(arguments.copy_of, name, directory=topology["directory"])
        preparer = _copy_preparation.CopyPreparer(backups, arguments, topology, task.display, overrides, source=source)
    else:
        if name == _backups.LATEST:
            _require_newest(backups)
        preparer = _preparation.SnapshotPreparer(backups, arguments, topology, task.display, overrides)
        # A copy may get its keys only later in the run.
        will_restore = will_restore or arguments.confirmed
    upload = backups.find_upload(name)
    origin = _describe_upload(upload, topology["remote"]) if upload else ""
    path, facts = _find_valid_snapshot(backups, name, sha256=arguments.sha256)
    names = {arguments.snapshot, upload or str(path.resolve())}
    _check_content(arguments, directory=topology["directory"], names=names, sha256=facts["sha256"])
    try:
        path_to_restore, notes = _prepare_once(
            preparer, path, sha256=facts["sha256"], writes_copy=will_restore and not task.check_mode
        )
        written = _snapshot_origin.read_last_write(path)
    except _preparation.ERRORS as error:
        verb = "changed" if arguments.state == "checked" else "stopped"
        raise _base.Refused(f"Nothing was {verb}. {error} {origin}".rstrip()) from None

    if not task.check_mode:
        _update_preview(arguments, directory=topology["directory"], names=names, sha256=facts["sha256"])

    if upload:
        notes.insert(0, origin)
    if not arguments.copy_of and (owner := _folder_owners.find_other_owner(str(path.parent), task.variables)):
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


def _check_content(arguments: Arguments, *, directory: str, names: set[str], sha256: str) -> None:
    """Refuse a snapshot with another content than the user has confirmed."""
    expected = arguments.sha256.lower()
    if not expected and arguments.state == "checked" and arguments.confirmed:
        expected = _previewed.find_checksum(directory, names=names, now=time.time())
    if expected and expected != sha256:
        verb = "changed" if arguments.state == "checked" else "stopped"
        raise _base.Refused(
            f"Nothing was {verb}, because {arguments.snapshot} is not the snapshot that the preview has shown. "
            f"Its SHA-256 is {sha256}, and not {expected}. A backup may have run since, or somebody has replaced the file. "
            "Name the right snapshot, or preview this one without restore_confirmed and restore_sha256."
        )


def _update_preview(arguments: Arguments, *, directory: str, names: set[str], sha256: str) -> None:
    """Remember what a preview shows, until a restore begins."""
    if arguments.previews:
        _previewed.remember(directory, names=names, sha256=sha256, now=time.time())
    elif arguments.state == "prepared":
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
