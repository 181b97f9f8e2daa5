# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts the snapshots in the backup storage, and tells them from planted files.

The snapshot snapshots/TIME.db is the file snapshots/TIME.db.TAG.bin. The README of this package explains the format,
which roles/etcd/files/upload_snapshot.py writes too.
"""

from __future__ import annotations

import dataclasses
import hmac
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from ....module_utils import _timestamp
from .._pki._snapshot_keys import SnapshotKeys
from . import _client

DIRECTORY = "snapshots"
TAG_LENGTH = 32
FILE_NAME = re.compile(
    rf"(?P<name>({DIRECTORY}|{_client.MEMBERS_DIRECTORY}/\w[\w.-]*)/(?P<time>{_timestamp.PATTERN})\.db)"
    rf"(\.(?P<tag>[0-9a-f]{{{TAG_LENGTH}}})\.bin)?",
    re.ASCII,
)


@dataclasses.dataclass(frozen=True)
class StoredSnapshot:
    """A snapshot in the backup storage.

    Attributes:
        name: What users call it: snapshots/TIME.db or members/HOST/TIME.db.
        file: Its path in the storage.
        key: The key that encrypts it. Empty for a plain one of an earlier version.
        is_trusted: Whether it may be the latest. A plain one is trusted only until the cluster encrypts its snapshots.
    """

    name: str
    file: str
    key: str = dataclasses.field(repr=False)
    is_trusted: bool

    @property
    def base_name(self) -> str:
        """TIME.db"""
        return self.name.rpartition("/")[2]


def compute_tag(name: str, key: str) -> str:
    return hmac.new(key.encode(), name.encode(), "sha256").hexdigest()[:TAG_LENGTH]


def identify(files: Iterable[str], generations: Sequence[SnapshotKeys]) -> list[StoredSnapshot]:
    """Return the snapshots among files of the storage, by name. Of those with the same name, the best is the last.

    An encrypted file is left out unless a key of the cluster has given it its name.
    """
    matches = [match for match in map(FILE_NAME.fullmatch, files) if match]
    trusts_plain = not generations and not any(match["tag"] for match in matches)
    snapshots = [StoredSnapshot(match["name"], match[0], "", trusts_plain) for match in matches if not match["tag"]]
    for index, keys in enumerate(generations):
        successors = generations[index + 1 :]
        for match in matches:
            # Whoever has kept a former key must not write snapshots of a later time.
            if successors and match["time"] > successors[0].created:
                continue
            key = _choose_key(match["name"], keys)
            if match["tag"] == compute_tag(match["name"], key):
                snapshots.append(StoredSnapshot(match["name"], match[0], key, is_trusted=True))
    return sorted(snapshots, key=lambda snapshot: snapshot.name)


def _choose_key(name: str, keys: SnapshotKeys) -> str:
    return keys.backup if name.startswith(f"{DIRECTORY}/") else keys.members


def find_latest(snapshots: Sequence[StoredSnapshot]) -> StoredSnapshot | None:
    """Return the newest trusted one. The snapshots are in the order of L(identify)."""
    return next((snapshot for snapshot in reversed(snapshots) if snapshot.is_trusted), None)


def find_ignored(files: Iterable[str], *, latest: StoredSnapshot) -> list[str]:
    """Return the files that are named like a later snapshot than the latest one."""
    return [match[0] for match in map(FILE_NAME.fullmatch, files) if match and match["name"] > latest.name]


@dataclasses.dataclass(frozen=True)
class SnapshotStore:
    """The snapshots in a backup storage, with the keys of the cluster."""

    storage: _client.BackupStorage
    generations: Sequence[SnapshotKeys]

    def list_snapshots(self) -> list[StoredSnapshot]:
        """Return those of the playbook backup, in the order of L(identify)."""
        return identify(self.storage.list_files(), self.generations)

    def require(self, name: str) -> StoredSnapshot:
        """Return a snapshot of the playbook backup or of a member, or fail."""
        is_upload = name.startswith(f"{_client.MEMBERS_DIRECTORY}/")
        files = self.storage.list_member_files() if is_upload else self.storage.list_files()
        snapshots = {snapshot.name: snapshot for snapshot in identify(files, self.generations)}
        if name not in snapshots:
            raise _client.StorageError(f"{self.storage.path} has no snapshot {name} that the keys in pki open.")
        return snapshots[name]

    def require_latest(self) -> StoredSnapshot:
        """Return the latest snapshot of the playbook backup, or fail."""
        snapshots = self.list_snapshots()
        latest = find_latest(snapshots)
        if latest:
            return latest
        message = f"{self.storage.path} has no snapshot that the keys in pki have encrypted."
        if snapshots:
            message += f" A plain one is restored only by its name, such as {snapshots[-1].name}."
        raise _client.StorageError(message)

    def download(self, snapshot: StoredSnapshot, path: Path) -> None:
        """Write the plain content to a file. The caller verifies its checksum, because crypt misses a lost end."""
        if not snapshot.key:
            self.storage.download(snapshot.file, path)
            return
        encrypted, name = self._locate(snapshot.name, snapshot.key)
        encrypted.download(name, path)

    def upload(self, path: Path, name: str) -> None:
        """Encrypt a snapshot with the newest key, and store it."""
        if not self.generations:
            raise _client.StorageError("pki has no key that encrypts snapshots. Run backup.")
        encrypted, tagged_name = self._locate(name, _choose_key(name, self.generations[-1]))
        encrypted.upload(path, tagged_name)

    def _locate(self, name: str, key: str) -> tuple[_client.BackupStorage, str]:
        """Return the storage as crypt shows it for one snapshot, and the name of the snapshot there."""
        return self.storage.with_encryption(key, salt=name), f"{name}.{compute_tag(name, key)}"
