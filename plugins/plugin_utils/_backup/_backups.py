# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the latest snapshot of a cluster and its keys, on the control node and on the remote."""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _keys, _snapshot, _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _remote_state, _state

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
class Backups:
    """Where the playbook backup saves. The attributes are the options in ARGUMENT_SPEC, the remote, and the folder of the cluster."""

    directory: str
    snapshot_directory: str
    archive_directory: str
    pki_directory: str
    remote: _client.BackupStorage | None
    archive_passphrase: str = dataclasses.field(repr=False)
    pki_passphrase: str = dataclasses.field(repr=False)

    @classmethod
    def of(cls, arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> Backups:
        topology, sources = _cluster_topology.of(task_vars), task_vars.get("ansible_inventory_sources") or []
        return cls(
            directory=topology["directory"],
            remote=_client.BackupStorage(topology["remote"]["path"], arguments["remote_settings"])
            if topology["remote"]
            else None,
            **{
                name: _snapshot_files.safe_folder(arguments[name], sources=sources)
                for name in ("snapshot_directory", "archive_directory")
            },
            **{name: arguments[name] for name in ("pki_directory", "archive_passphrase", "pki_passphrase")},
        )

    def snapshot(self, name: str) -> Path:
        """The file for a path, which may be relative to the folder of the cluster, or for LATEST. Its checksum is not verified.

        The latest snapshot is the newest one of the remote, which is fetched. Without a remote it is the newest one of the control node.
        """
        if name != LATEST:
            return Path(self.directory, os.path.expanduser(name))
        if self.remote is None:
            if not (newest := self.newest_local()):
                raise _snapshot.SnapshotError(
                    f"{self.snapshot_directory} has no snapshot, and cluster_remote is not set."
                )
            return newest
        try:
            return fetch_latest(self.remote, self.snapshot_directory, apply=True)[0]
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _snapshot.SnapshotError(str(error)) from error

    def newest_local(self) -> Path | None:
        return max(
            (path for path in Path(self.snapshot_directory).glob("*") if _snapshot_plan.NAME.fullmatch(path.name)),
            default=None,
        )

    def keys(self, needs: Sequence[_snapshot.Need], *, snapshot: Path) -> _keys.Search:
        """Search pki, then the archives of the control node, also those beside the snapshot and of replaced copies, then those of the remote."""
        return _keys.find(needs, self._places(snapshot), passphrases=[self.pki_passphrase, self.archive_passphrase])

    def _places(self, snapshot: Path) -> Iterator[_keys.Place]:
        yield from _keys.in_directory(self.pki_directory)
        folders = [
            self.archive_directory,
            str(snapshot.parent),
            os.path.join(self.directory, _state.REPLACED_DIRECTORY),
        ]
        yield from _keys.in_archives(folders, passphrase=self.archive_passphrase)
        if self.remote:
            yield from _keys.in_remote(self.remote, passphrase=self.archive_passphrase)


def fetch_latest(remote: _client.BackupStorage, folder: str, *, apply: bool) -> tuple[Path, bool]:
    """The path of the newest snapshot of a remote in a folder, and whether it had to be fetched. It gets this name after it was verified."""
    names = _remote_state.select_snapshots(remote.list_files())
    if not names:
        raise _client.StorageError(f"{remote.path} has no snapshot.")
    path = Path(folder, names[-1])
    if path.exists():
        return path, False
    if apply:
        _local.make_private_directory(folder)
        new = path.with_name(f".{path.name}.part")
        try:
            remote.download(_remote_state.SNAPSHOTS + path.name, new)
            if problem := _snapshot_files.facts(new)["problem"]:
                raise _client.StorageError(
                    f"The latest snapshot in {remote.path} is damaged. Download an older one, and name it. {problem}"
                )
            _local.set_mode(str(new), _local.FILE_MODE)
            new.replace(path)
        finally:
            new.unlink(missing_ok=True)
    return path, True
