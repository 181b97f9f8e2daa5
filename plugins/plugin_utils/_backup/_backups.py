# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds snapshots and their keys, on the control node and in the backup storage."""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _keys, _snapshot, _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _remote_state, _state, _uploads

LATEST = "latest"

ARGUMENT_SPEC: dict[str, Any] = {
    "archive_directory": {"type": "path", "required": True},
    "archive_passphrase": {"type": "str", "default": "", "no_log": True},
    "pki_directory": {"type": "path", "required": True},
    "pki_passphrase": {"type": "str", "default": "", "no_log": True},
    "remote_settings": {"type": "dict", "default": {}, "no_log": True},
    "snapshot_directory": {"type": "path", "required": True},
}


@dataclasses.dataclass(frozen=True)
class BackupLocations:
    """The locations to which the playbook backup saves.

    C(directory) is the directory of the cluster, and C(storage) its backup storage, if it has one. C(newer_upload)
    is the path of a member's snapshot there that is newer than all others. The other attributes are the options in
    ARGUMENT_SPEC.
    """

    directory: str
    snapshot_directory: str
    archive_directory: str
    pki_directory: str
    storage: _client.BackupStorage | None
    archive_passphrase: str = dataclasses.field(repr=False)
    pki_passphrase: str = dataclasses.field(repr=False)
    newer_upload: str = ""

    @classmethod
    def from_task(cls, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> BackupLocations:
        topology = _cluster_topology.get_topology(task_vars)
        inventory_sources = task_vars.get("ansible_inventory_sources") or []
        storage = None
        if topology["remote"]:
            storage = _client.BackupStorage(topology["remote"]["path"], arguments["remote_settings"])
        return cls(
            directory=topology["directory"],
            snapshot_directory=_snapshot_files.choose_safe_directory(
                arguments["snapshot_directory"], sources=inventory_sources
            ),
            archive_directory=_snapshot_files.choose_safe_directory(
                arguments["archive_directory"], sources=inventory_sources
            ),
            pki_directory=arguments["pki_directory"],
            storage=storage,
            archive_passphrase=arguments["archive_passphrase"],
            pki_passphrase=arguments["pki_passphrase"],
            newer_upload=_uploads.find_newer_upload(topology["remote"]),
        )

    def find_upload(self, name: str) -> str:
        """Return the path in the backup storage if the name of a snapshot means the upload of a member."""
        if name == LATEST:
            return self.newer_upload
        is_upload = self.storage and _uploads.NAME.fullmatch(name) and not Path(self.directory, name).exists()
        return name if is_upload else ""

    def find_snapshot(self, name: str) -> Path:
        """Return the file of a snapshot. Its checksum is not verified.

        The name is a path, which may be relative to the directory of the cluster, or LATEST. The latest snapshot is
        fetched from the backup storage. Without a backup storage, it is the newest one of the control node.
        A missing C(snapshots/TIME.db) is fetched too, if the backup storage has it. So is the upload of a member.
        """
        upload = self.find_upload(name)
        try:
            if upload and self.storage:
                return fetch_upload(self.storage, upload)
            return self._find_latest_snapshot() if name == LATEST else self._find_named_snapshot(name)
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _snapshot.SnapshotError(str(error)) from error

    def _find_latest_snapshot(self) -> Path:
        if self.storage:
            path, _is_new = fetch_latest(self.storage, self.snapshot_directory, apply=True)
            return path
        newest = self.find_newest_local_snapshot()
        if newest is None:
            raise _snapshot.SnapshotError(f"{self.snapshot_directory} has no snapshot, and cluster_remote is not set.")
        return newest

    def _find_named_snapshot(self, name: str) -> Path:
        path = Path(self.directory, os.path.expanduser(name))
        if path.exists() or name != _remote_state.SNAPSHOTS + path.name or not self.snapshot_directory:
            return path
        path = Path(self.snapshot_directory, path.name)
        if not path.exists() and self.storage and name in self.storage.list_files():
            _download(self.storage, path)
        return path

    def list_snapshots(self) -> list[str]:
        """List the file names of the snapshots on the control node and in the backup storage, the oldest first."""
        names = {path.name for path in list_snapshots(self.snapshot_directory)}
        if self.storage:
            try:
                names.update(_remote_state.select_snapshots(self.storage.list_files()))
            except _client.StorageError as error:
                raise _snapshot.SnapshotError(str(error)) from error
        return sorted(names)

    def list_uploads(self) -> list[str]:
        """List the paths of the snapshots that members have uploaded, the oldest first."""
        try:
            uploads = _uploads.list_uploads(self.storage) if self.storage else []
        except _client.StorageError as error:
            raise _snapshot.SnapshotError(str(error)) from error
        return [upload.name for upload in uploads if not upload.is_misdated]

    def find_newest_local_snapshot(self) -> Path | None:
        return max(list_snapshots(self.snapshot_directory), default=None)

    def find_keys(self, required_keys: Sequence[_snapshot.RequiredKey], *, snapshot: Path) -> _keys.KeySearch:
        """Search pki, then the archives on the control node, and then those in the backup storage."""
        sources = self._iter_key_sources(snapshot)
        return _keys.find_keys(required_keys, sources, passphrases=[self.pki_passphrase, self.archive_passphrase])

    def _iter_key_sources(self, snapshot: Path) -> Iterator[_keys.KeySource]:
        yield from _keys.iter_pki_directory(self.pki_directory)
        replaced_copies = os.path.join(self.directory, _state.REPLACED_DIRECTORY)
        directories = [self.archive_directory, str(snapshot.parent), replaced_copies]
        yield from _keys.iter_local_archives(directories, passphrase=self.archive_passphrase)
        if self.storage:
            yield from _keys.iter_storage_archives(self.storage, passphrase=self.archive_passphrase)


def list_snapshots(directory: str) -> list[Path]:
    return [path for path in Path(directory).glob("*") if _snapshot_plan.SNAPSHOT_NAME.fullmatch(path.name)]


def fetch_latest(storage: _client.BackupStorage, directory: str, *, apply: bool) -> tuple[Path, bool]:
    """Fetch the newest snapshot of the backup storage. Return its path, and whether the directory lacked it."""
    names = _remote_state.select_snapshots(storage.list_files())
    if not names:
        raise _client.StorageError(f"{storage.path} has no snapshot.")
    path = Path(directory, names[-1])
    if path.exists():
        return path, False
    if apply:
        _download(storage, path)
    return path, True


def fetch_upload(storage: _client.BackupStorage, name: str) -> Path:
    """Fetch and verify the snapshot of a member. It is deleted when the run ends.

    Among the snapshots of the control node, it would later pass for one of them, or be read as inventory.
    """
    path = _run_folder.path(name)
    if path.exists():
        return path
    partial = path.with_suffix(_client.PARTIAL_SUFFIX)
    try:
        with _snapshot_files.limit_to_free_space(str(path.parent)):
            storage.download(name, partial)
    except _snapshot_files.SnapshotError as error:
        raise _client.StorageError(str(error)) from error
    # To rclone, a missing file in a bucket is an empty directory.
    if not partial.is_file():
        raise _client.StorageError(f"{storage.path} has no file {name}.")
    problem = _snapshot_files.read_facts(partial)["problem"]
    if problem:
        raise _client.StorageError(
            f"{name} in {storage.path} is damaged. Name another one, as snapshots/TIME.db or members/HOST/TIME.db. "
            + problem.replace(str(partial), name)
        )
    return partial.replace(path)


def _download(storage: _client.BackupStorage, path: Path) -> None:
    """Download a snapshot. It gets its final name only after it was verified."""
    _snapshot_files.make_directory(str(path.parent))
    partial = path.with_name(f".{path.name}.part")
    try:
        storage.download(_remote_state.SNAPSHOTS + path.name, partial)
        problem = _snapshot_files.read_facts(partial)["problem"]
        if problem:
            raise _client.StorageError(
                f"{path.name} in {storage.path} is damaged. Name another one, as snapshots/TIME.db. {problem}"
            )
        _local.set_mode(str(partial), _local.FILE_MODE)
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)
