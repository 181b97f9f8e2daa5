# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to prove that a backup restores.

It checks a snapshot and the newest archive of the keys as a restore would. The host then restores the snapshot into a
throwaway etcd, which has to serve the same values. No key goes to the host, and no value comes from it. Check mode
sends nothing.
"""

from __future__ import annotations

import dataclasses
import math
import shlex
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ....module_utils._etcd import _drill_plan
from ....module_utils._problem import format_count, to_one_line
from ..._action import _host_action
from ..._common import _local
from ..._common._arguments import SecretSettings
from ..._common._facts import _cluster_topology
from ..._common._run_files import _run_folder
from ..._report._status._model import find_newest_snapshot_time
from ..._state._pki import _authority
from ..._state._remote import _client, _snapshots, _uploads
from .._backup import _backups, _keys, _newer_snapshots, _preparation, _progress, _snapshot, _snapshot_files
from . import _proof
from ._proof import DrillError

MODULE = "etcd_drill"
KEY_READS_ARCHIVES = (
    "The key in cluster_remote_member_settings can read the archives of pki, and may be able to delete them. "
    "Restrict it: see docs/backup.md#let-etcd-members-upload-their-snapshots."
)
PART_BYTES = 32 << 20
"""The host syncs after each part, so that its member never waits for gigabytes of dirty pages."""
ERRORS = (
    DrillError,
    _snapshot.SnapshotError,
    _snapshot_files.SnapshotError,
    _authority.AuthorityError,
    _client.StorageError,
    _local.LocalError,
    OSError,
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_preparation.Settings):
    """The arguments of the task.

    Attributes:
        etcd: further options of the module etcd_drill, such as C(timeout).
        member_settings: options of the rclone backend with which members upload. The drill warns if they can read an
            archive.
        snapshot: path of a file on the control node. A relative one starts at the cluster directory. C(latest) is the
            newest snapshot of the backup storage. Without backup storage it is the newest one in C(snapshot_directory).
    """

    etcd: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    member_settings: SecretSettings = dataclasses.field(default_factory=dict)
    snapshot: str = _backups.LATEST


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    result: dict[str, Any] = {"changed": False}
    backups = _backups.BackupLocations.from_task(arguments, task.variables)
    preparer = _preparation.SnapshotPreparer(
        backups, arguments, _cluster_topology.get_topology(task.variables), task.display
    )
    try:
        task.display.display("Reading the snapshot and the keys")
        with tempfile.TemporaryDirectory(dir=_run_folder.path("drill").parent) as scratch:
            path, source = find_snapshot(backups, arguments.snapshot, scratch=Path(scratch))
            result.update(snapshot=path.name, source=source)
            outcome = _drill(task, arguments, path, source=source, preparer=preparer, scratch=Path(scratch))
            result.update(outcome)
    except ERRORS as error:
        subject = f" of {result['snapshot']} from {result['source']}" if "snapshot" in result else ""
        return {**result, "failed": True, "msg": f"The drill{subject} has failed. {error}"}
    return result


def _drill(
    task: _host_action.HostAction,
    arguments: Arguments,
    path: Path,
    *,
    source: str,
    preparer: _preparation.SnapshotPreparer,
    scratch: Path,
) -> dict[str, Any]:
    facts, content = _read_snapshot(task, path)
    try:
        prepared = preparer.prepare(path, copy=None if task.check_mode else scratch / "prepared.db")
    except _preparation.ERRORS as error:
        raise DrillError(f"A restore would refuse it. {error}") from None
    keys = _proof.verify_keys(
        content,
        _iter_archives(preparer.backups),
        current=_authority.AuthorityStore(preparer.backups.pki_directory),
        passphrase=preparer.backups.pki_passphrase,
        own_encryption=preparer.has_own_encryption,
    )

    # The host gets the file that a restore would send.
    sent = content
    if prepared.path != path:
        facts, sent = _read_snapshot(task, prepared.path)
    host = task.contacted_host
    options = arguments.etcd
    preparation = _call_module(task, options, state="prepared", size=facts["size"])
    age = _describe_age(path, source)
    if task.check_mode:
        lines = ["Check mode has restored nothing, so no drill has passed.", age, f"{host} has room to restore it."]
    else:
        _restore_on_host(task, prepared.path, facts=facts, content=sent, host=host, options=options)
        objects = format_count(sent.objects, "object")
        lines = ["The drill has passed.", age, f"A throwaway etcd on {host} has served its {objects}."]
    if prepared.path != path:
        lines.append("It got a copy that fits the current CAs and keys, as in a restore.")
    if prepared.decrypted:
        lines.append(f"Each encrypted object is intact: {prepared.decrypted} in all.")

    result: dict[str, Any] = {name: preparation[name] for name in ("changed", "diff") if name in preparation}
    warnings = _proof.describe_untested_keys(keys)
    storage = preparer.backups.storage
    if storage and _uploads.can_read_archives(arguments.member_settings, storage):
        warnings.append(KEY_READS_ARCHIVES)
    if warnings:
        result["warnings"] = warnings
    result["objects"] = content.objects
    result["statement"] = lines + _proof.build_report(content, keys)
    return result


def _read_snapshot(
    task: _host_action.HostAction, path: Path
) -> tuple[_snapshot_files.SnapshotFacts, _proof.SnapshotSummary]:
    facts = _snapshot_files.read_facts(path)
    if facts["problem"]:
        # A download is gone by the time somebody reads this.
        raise DrillError(facts["problem"].replace(str(path), path.name))
    progress = _progress.Progress(task.display.display, "Counting the objects of the snapshot")
    return facts, _proof.summarize_snapshot(path, progress=progress)


def _restore_on_host(
    task: _host_action.HostAction,
    path: Path,
    *,
    facts: _snapshot_files.SnapshotFacts,
    content: _proof.SnapshotSummary,
    host: str,
    options: Mapping[str, Any],
) -> None:
    """Send the snapshot, restore it into a throwaway etcd, and check what that etcd serves."""
    directory = options.get("directory", _drill_plan.DIRECTORY)
    problem = _send(task, path, directory=directory, size=facts["size"], host=host)
    if problem:
        _call_module(task, options, state="absent")
        raise DrillError(f"Sending the snapshot to {host} failed: {problem}")

    task.display.display(f"Restoring it into a throwaway etcd on {host}")
    answer = _call_module(task, options, state="drilled", sha256=facts["sha256"], names=list(content.digests))
    _proof.check_answer(content, answer, host=host)


def _call_module(task: _host_action.HostAction, options: Mapping[str, Any], **arguments: Any) -> dict[str, Any]:
    answer = task.run_module(MODULE, {**options, **arguments})
    if answer.get("failed"):
        raise DrillError(to_one_line(str(answer.get("msg"))))
    return answer


def _send(task: _host_action.HostAction, path: Path, *, directory: str, size: int, host: str) -> str:
    """Write the snapshot straight into the directory of the drill. Return why that failed, or an empty text.

    A copy in remote_tmp would outlast a killed run, on a disk whose free space nobody has checked.
    """
    target = shlex.quote(f"{directory}/{_drill_plan.SNAPSHOT_FILE}")
    total_mib = math.ceil(size / (1 << 20))
    with path.open("rb") as file:
        for start in range(0, size, PART_BYTES):
            task.display.display(f"Sending the snapshot to {host}: {start >> 20} of {total_mib} MiB")
            # With an offset, because a connection may repeat a command.
            command = f"dd of={target} bs=1M seek={start >> 20} conv=nocreat,notrunc,fsync status=none"
            result = task.run_command(command, data=file.read(PART_BYTES))
            if result["rc"]:
                return to_one_line(result["stderr"]) or "it gave no reason"
    return ""


def find_snapshot(backups: _backups.BackupLocations, name: str, *, scratch: Path) -> tuple[Path, str]:
    """Return the file of a snapshot, and where it is from.

    A file on the control node says nothing about its copy in the backup storage, so that copy is always downloaded.
    """
    upload = backups.find_upload(name)
    if upload and backups.storage:
        return backups.find_snapshot(upload, sha256=None), f"{backups.storage.path}/{Path(upload).parent}"

    if name != _backups.LATEST:
        path = backups.find_snapshot(name, sha256=None)
        return path, str(path.parent)

    store = backups.open_store()
    if store is None:
        if not backups.snapshot_directory:
            raise DrillError(
                "The control node has no snapshots, because etcd_snapshot_destination is empty. "
                "Remove it, and run backup."
            )
        newest = backups.find_newest_local_snapshot()
        if newest is None:
            raise DrillError(f"There is no snapshot in {backups.snapshot_directory}. Run backup.")
        return newest, str(newest.parent)

    latest = _snapshots.find_latest(store.list_snapshots())
    if latest is None:
        raise DrillError(f"There is no snapshot in {store.storage.path}. Run backup.")
    with _snapshot_files.limit_to_free_space(str(scratch)):
        store.download(latest, scratch / latest.base_name)
    return scratch / latest.base_name, store.storage.path


def _iter_archives(backups: _backups.BackupLocations) -> Iterator[_keys.KeySource]:
    """Yield the copies of the keys that a disaster leaves, the newest first. The directory pki is not one of them."""
    if backups.storage:
        return _keys.iter_storage_archives(backups.storage, passphrase=backups.archive_passphrase)
    return _keys.iter_local_archives([backups.archive_directory], passphrase=backups.archive_passphrase)


def _describe_age(path: Path, source: str) -> str:
    time_in_name = find_newest_snapshot_time([path.name])
    saved_at = time_in_name or path.stat().st_mtime
    age = _newer_snapshots.format_age(time.time() - saved_at)
    return f"The snapshot {path.name} from {source} is {age} old."
