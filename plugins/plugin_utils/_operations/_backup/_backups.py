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

from ....module_utils._etcd import _snapshot_plan
from ..._common import _local
from ..._common._arguments import LocalPath, Secret, SecretSettings
from ..._common._facts import _cluster_topology
from ..._common._run_files import _run_folder
from ..._state._pki import _authority, _snapshot_keys
from ..._state._remote import _client, _snapshots, _state, _uploads
from . import _keys, _snapshot, _snapshot_files

LATEST = "latest"
NOT_ENCRYPTED = (
    "{name} in {remote} is not encrypted, so whoever can write there could have planted it. Its SHA-256 is {sha256}. "
    "If you trust this file, add -e restore_sha256={sha256}"
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Settings:
    """The arguments of all steps that read backups. C(remote_settings) are the options of rclone for the backup storage."""

    archive_directory: LocalPath
    pki_directory: LocalPath
    snapshot_directory: LocalPath
    archive_passphrase: Secret = ""
    pki_passphrase: Secret = ""
    remote_settings: SecretSettings = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class BackupLocations:
    """The locations to which the playbook backup saves.

    C(directory) is the directory of the cluster, and C(storage) its backup storage, if it has one. C(newer_upload)
    is the path of a member's snapshot there that is newer than all others. The other attributes are those of
    L(Settings).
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
    def from_task(cls, arguments: Settings, task_vars: Mapping[str, Any]) -> BackupLocations:
        topology = _cluster_topology.get_topology(task_vars)
        inventory_sources = task_vars.get("ansible_inventory_sources") or []
        storage = None
        if topology["remote"]:
            storage = _client.BackupStorage(topology["remote"]["path"], arguments.remote_settings)
        return cls(
            directory=topology["directory"],
            snapshot_directory=_snapshot_files.choose_safe_directory(
                arguments.snapshot_directory, sources=inventory_sources
            ),
            archive_directory=_snapshot_files.choose_safe_directory(
                arguments.archive_directory, sources=inventory_sources
            ),
            pki_directory=arguments.pki_directory,
            storage=storage,
            archive_passphrase=arguments.archive_passphrase,
            pki_passphrase=arguments.pki_passphrase,
            newer_upload=_uploads.find_newer_upload(topology["remote"]),
        )

    def open_store(self) -> _snapshots.SnapshotStore | None:
        """Return the snapshots of the backup storage, if there is one."""
        if self.storage is None:
            return None
        return open_store(self.storage, self.pki_directory, self.pki_passphrase)

    def find_upload(self, name: str) -> str:
        """Return members/HOST/TIME.db if the name of a snapshot means one of a member."""
        if name == LATEST:
            return self.newer_upload
        is_upload = _uploads.NAME.fullmatch(name) and not Path(self.directory, name).exists()
        return name if is_upload else ""

    def find_snapshot(self, name: str, *, sha256: str | None = "") -> Path:
        """Return the file of a snapshot. Its checksum is not verified.

        The name is a path, which may be relative to the directory of the cluster, or LATEST. The latest snapshot is
        fetched from the backup storage. Without a backup storage, it is the newest one of the control node.
        A missing C(snapshots/TIME.db) is fetched too, if the backup storage has it. So is the upload of a member,
        unless the run has fetched that snapshot from the member itself.

        A snapshot of the backup storage that is not trusted needs its C(sha256). None accepts any, for a drill.
        """
        try:
            name = self.find_upload(name) or name
            return self._find_latest_snapshot() if name == LATEST else self._find_named_snapshot(name, sha256)
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _snapshot.SnapshotError(str(error)) from error

    def _find_latest_snapshot(self) -> Path:
        store = self.open_store()
        if store:
            return _fetch_to_directory(store, store.require_latest(), self.snapshot_directory)
        newest = self.find_newest_local_snapshot()
        if newest is None:
            raise _snapshot.SnapshotError(f"{self.snapshot_directory} has no snapshot, and cluster_remote is not set.")
        return newest

    def _find_named_snapshot(self, name: str, sha256: str | None) -> Path:
        path = Path(self.directory, os.path.expanduser(name))
        is_upload = bool(self.find_upload(name))
        if is_upload and _run_folder.path(name).exists():
            return _run_folder.path(name)
        if name == f"{_snapshots.DIRECTORY}/{path.name}" and self.snapshot_directory and not path.exists():
            path = Path(self.snapshot_directory, path.name)
        elif not is_upload:
            return path
        store = None if path.exists() else self.open_store()
        if store is None:
            return path

        snapshot = store.require(name)
        if snapshot.is_trusted and not is_upload:
            return _fetch_to_directory(store, snapshot, self.snapshot_directory)
        path = fetch_for_run(store, snapshot)
        if not snapshot.is_trusted and sha256 is not None:
            actual = _snapshot_files.read_facts(path)["sha256"]
            if sha256.lower() != actual:
                raise _client.StorageError(NOT_ENCRYPTED.format(name=name, remote=store.storage.path, sha256=actual))
        return path

    def list_snapshots(self) -> list[str]:
        """List the file names of the snapshots on the control node and in the backup storage, the oldest first."""
        names = {path.name for path in list_snapshots(self.snapshot_directory)}
        try:
            store = self.open_store()
            stored = store.list_snapshots() if store else []
        except _client.StorageError as error:
            raise _snapshot.SnapshotError(str(error)) from error
        return sorted(names.union(snapshot.base_name for snapshot in stored))

    def list_uploads(self) -> list[str]:
        """List the paths of the snapshots that members have uploaded, the oldest first."""
        try:
            store = self.open_store()
            uploads = _uploads.list_uploads(store) if store else []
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


def open_store(storage: _client.BackupStorage, pki_directory: str, pki_passphrase: str) -> _snapshots.SnapshotStore:
    try:
        return _snapshots.SnapshotStore(storage, _snapshot_keys.read(pki_directory, pki_passphrase))
    except (_authority.AuthorityError, _local.LocalError) as error:
        raise _client.StorageError(str(error)) from error


def fetch_for_run(store: _snapshots.SnapshotStore, snapshot: _snapshots.StoredSnapshot) -> Path:
    """Fetch a snapshot to a file that is deleted when the run ends.

    Among the snapshots of the control node, an upload or a plain one would later pass for one of them.
    """
    path = _run_folder.path(snapshot.name)
    if not path.exists():
        _download(store, snapshot, path)
    return path


def _fetch_to_directory(store: _snapshots.SnapshotStore, snapshot: _snapshots.StoredSnapshot, directory: str) -> Path:
    path = Path(directory, snapshot.base_name)
    if not path.exists():
        _snapshot_files.make_directory(directory)
        _download(store, snapshot, path)
    return path


def _download(store: _snapshots.SnapshotStore, snapshot: _snapshots.StoredSnapshot, path: Path) -> None:
    """Download a snapshot. It gets its final name only after it was verified."""
    partial = path.with_name(f".{path.name}{_client.PARTIAL_SUFFIX}")
    advice = "Name another one, as snapshots/TIME.db or members/HOST/TIME.db."
    try:
        with _snapshot_files.limit_to_free_space(str(path.parent)):
            store.download(snapshot, partial)
        problem = _snapshot_files.read_facts(partial)["problem"].replace(str(partial), snapshot.name)
        if problem:
            raise _client.StorageError(f"{snapshot.name} in {store.storage.path} is damaged. {advice} {problem}")
        _local.set_mode(str(partial), _local.FILE_MODE)
        partial.replace(path)
    except (_client.Unavailable, _snapshot_files.SnapshotError) as error:
        raise _client.StorageError(f"{snapshot.name} cannot be fetched. {error} {advice}") from error
    finally:
        partial.unlink(missing_ok=True)
