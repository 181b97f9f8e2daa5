# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks snapshots of etcd, and decides how they are saved and restored."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional, TypedDict

from .. import _disk_space
from . import _model

SNAPSHOT_NAME = _disk_space.SNAPSHOT_NAME

SNAPSHOT_UNIT = "etcd-snapshot"

# The unit that uploads snapshots to the backup storage, and the kind of the members that have it.
UPLOAD_UNIT = "etcd-upload"
UPLOAD_KIND = "etcd_upload"

# A snapshot is a database, which consists of whole pages, and its SHA-256 digest, which etcdctl appends.
DIGEST_BYTES = _disk_space.DIGEST_BYTES
PAGE_BYTES = 512

# Revisions to skip in a restore, so that every new revision is higher than any that a client has seen.
# Clients then notice the restore, and list again.
BUMP_REVISION = 1_000_000_000
# More than etcd can write.
MAX_REVISIONS_PER_SECOND = 100_000

# Free space that a restore needs besides the size of the snapshot, also for the first writes after it.
SPARE_BYTES = _disk_space.SPARE_BYTES

# A restore writes to this directory in the data directory, and puts its record beside the database.
STAGING_DIRECTORY = ".restoring"
RECORD_FILE = "restored.json"
# A restored log that belongs into another directory has this name until it is there.
STAGED_LOG = "wal.restored"


class SnapshotError(Exception):
    """The snapshot is damaged, or cannot be saved or restored."""


@dataclasses.dataclass(frozen=True)
class SnapshotInfo:
    """Properties of a snapshot."""

    revision: int
    keys: int
    size: int
    version: str
    digest: int


class RestoredMember(TypedDict):
    """The member that a restore creates. Each value has the format of its flag of C(etcdutl snapshot restore)."""

    name: str
    initial_cluster: str
    token: str
    peer_urls: str


class RestoreRecord(RestoredMember):
    """Identifies a restore by its member and the digest of its snapshot. It is stored with the restored data."""

    sha256: str


def parse_info(text: str) -> SnapshotInfo:
    """Parse the JSON output of C(etcdutl snapshot status)."""
    try:
        status = json.loads(text)
        return SnapshotInfo(
            revision=int(status["revision"]),
            keys=int(status["totalKey"]),
            size=int(status["totalSize"]),
            version=str(status.get("version", "")),
            digest=int(status["hash"]),
        )
    except (ValueError, KeyError, TypeError):
        raise SnapshotError(f"The output of etcdutl cannot be read: {text[:200]!r}") from None


def choose_source_member(cluster: _model.EtcdCluster, *, preferred: Optional[int]) -> _model.Member:
    """Choose the member to save a snapshot from: a healthy voter. A member with a CORRUPT alarm is not healthy.

    Args:
        cluster: the state of the cluster.
        preferred: ID of the member to use if it is healthy, or None.
    """
    if any(alarm.kind == _model.CORRUPT and alarm.member == _model.UNKNOWN_MEMBER for alarm in cluster.alarms):
        raise SnapshotError(
            "The data of the members differ, and etcd cannot tell whose is right (alarm CORRUPT). Nothing was saved."
        )
    healthy = [member for member in cluster.list_voters() if cluster.is_healthy(member)]
    if not healthy:
        causes = "; ".join(f"{member.label}: {cluster.get_health(member).cause}" for member in cluster.list_voters())
        raise SnapshotError(f"There is no healthy member to save from ({causes}). Nothing was saved.")
    for member in healthy:
        if member.identity == preferred:
            return member
    return healthy[0]


def list_expired(names: Iterable[str], keep: int, *, new: str = "") -> list[str]:
    """List the snapshots to delete, so that only the newest are kept.

    Args:
        names: the files of a directory. Those whose name is not a UTC time are ignored.
        keep: number of snapshots to keep. 0 keeps all.
        new: the snapshot that was just saved. It is the newest, also if the clock is behind.
    """
    if not keep:
        return []
    snapshots = [name for name in names if SNAPSHOT_NAME.fullmatch(name)]
    snapshots.sort(key=lambda name: (name == new, name))
    return snapshots[:-keep]


def find_data_space_problem(directory: str, *, size: int, free: int) -> str:
    """Explain why a data directory has no room for a new database of this size. Return an empty string if it has.

    The former data stays beside it, and etcd needs room for a second copy to receive or to defragment the database.
    """
    needed = 2 * size + SPARE_BYTES
    if free >= needed:
        return ""
    return (
        f"{directory} has {free >> 20} MiB left, and the new data needs {needed >> 20} MiB beside the former data. "
        "Make room first, for example by moving the copies member.backup-* to another disk."
    )


def has_digest(size: int) -> bool:
    """Return whether the file ends with a digest, by its size.

    A database that was copied from a data directory does not.
    """
    return size > PAGE_BYTES and size % PAGE_BYTES == DIGEST_BYTES


@dataclasses.dataclass(frozen=True)
class SnapshotDigests:
    """SHA-256 of a whole snapshot file, and whether its database matches the digest at the end of the file."""

    whole: str
    matches: bool


def compute_digests(database: Iterable[bytes], tail: bytes) -> SnapshotDigests:
    """Compute the digests from the blocks of the database, and the digest that follows it."""
    database_digest = hashlib.sha256()
    file_digest = hashlib.sha256()
    for block in database:
        database_digest.update(block)
        file_digest.update(block)
    file_digest.update(tail)
    return SnapshotDigests(whole=file_digest.hexdigest(), matches=tail == database_digest.digest())


def find_file_problem(path: str, file_digests: Optional[SnapshotDigests]) -> str:
    """Explain why a file is not a valid snapshot. Return an empty string if it is valid.

    C(file_digests) is None if the size of the file shows that it has no digest.
    """
    if file_digests is None:
        return (
            f"{path} has no checksum at its end: it was cut off, or it is a copy of a data directory and not saved by "
            "etcdctl. Use another snapshot."
        )
    if not file_digests.matches:
        return f"{path} is damaged: its content does not match the checksum at its end. Use another snapshot."
    return ""


def find_version_problem(path: str, *, storage_version: str, binary_version: str) -> str:
    """Explain why this version of etcd cannot read a snapshot. Return an empty string if it can.

    Args:
        path: the snapshot.
        storage_version: the version in the snapshot; empty before etcd 3.6.
        binary_version: the output of C(etcdutl version).
    """
    saved = re.search(r"(\d+)\.(\d+)", storage_version)
    installed = re.search(r"(\d+)\.(\d+)", binary_version)
    if not saved or not installed:
        return ""
    saved_minor = (int(saved[1]), int(saved[2]))
    installed_minor = (int(installed[1]), int(installed[2]))
    if saved_minor <= installed_minor:
        return ""
    return (
        f"{path} was saved by etcd {saved[0]}, and the binaries here are of {installed[0]}, which cannot read it. "
        f"Restore it with etcd {saved[0]} (the variable cluster_versions), or use an older snapshot."
    )


def is_restored(record: Optional[Mapping[str, Any]], wanted: RestoreRecord) -> bool:
    """Return whether an earlier restore already created the wanted member, by its record."""
    return record is not None and all(record.get(name) == value for name, value in wanted.items())


def compute_minimum_revision(seconds: float) -> int:
    """Compute the lowest revision that etcd may have after a restore at this time.

    Clients may have seen the revisions that followed an earlier restore, which no snapshot shows.
    """
    return int(seconds) * MAX_REVISIONS_PER_SECOND


def build_restore_arguments(wanted: RestoredMember, *, path: str, target: str, bump: int = 0) -> Sequence[str]:
    """Build the etcdutl arguments that restore the data of one member. They skip at least C(bump) revisions."""
    return [
        "snapshot",
        "restore",
        path,
        f"--name={wanted['name']}",
        f"--initial-cluster={wanted['initial_cluster']}",
        f"--initial-cluster-token={wanted['token']}",
        f"--initial-advertise-peer-urls={wanted['peer_urls']}",
        f"--data-dir={target}",
        f"--bump-revision={max(bump, BUMP_REVISION)}",
        "--mark-compacted",
    ]


def check_member(wanted: RestoredMember) -> None:
    """Raise an error if the initial cluster does not contain this member with its address."""
    pairs = {f"{wanted['name']}={url}" for url in wanted["peer_urls"].split(",")}
    missing = sorted(pairs - set(wanted["initial_cluster"].split(",")))
    if missing:
        raise SnapshotError(
            f"The initial cluster ({wanted['initial_cluster']}) lacks {', '.join(missing)}: "
            "give the same one to all members."
        )


def check_restored(restored: SnapshotInfo, snapshot: SnapshotInfo) -> None:
    """Raise an error if the restored database has too few keys, or too low a revision."""
    if restored.revision < snapshot.revision + BUMP_REVISION or restored.keys < snapshot.keys:
        raise SnapshotError(
            f"The restored database has revision {restored.revision} and {restored.keys} keys, "
            f"where the snapshot has revision {snapshot.revision} and {snapshot.keys} keys. "
            "Nothing was changed; restore another snapshot."
        )
