# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads from a snapshot which members its cluster had, and how new it is."""

from __future__ import annotations

import contextlib
import dataclasses
from collections.abc import Iterable
from pathlib import Path

from ....module_utils import _protobuf, _timestamp
from . import _objects, _snapshot

_ALARM_MEMBER_FIELD = 1
_ALARM_KIND_FIELD = 2
_CORRUPT = 2

_FIRST_NAMESPACE = b"/registry/namespaces/kube-system"
"""The API server creates it with the cluster. It cannot be deleted, and a restore keeps it."""

_LEASES = b"/registry/leases/kube-system/"
_LEASES_OF_MASTERS = (_LEASES + b"apiserver-", _LEASES + b"kube-controller-manager", _LEASES + b"kube-scheduler")
"""They are renewed every few seconds. Other Leases have the time of a worker, which is not trusted."""


@dataclasses.dataclass(frozen=True)
class SnapshotOrigin:
    """The index of the last applied entry, the IDs of all members, and of those with the alarm CORRUPT."""

    index: int
    members: frozenset[str]
    corrupt: frozenset[str]


def read_origin(path: Path) -> SnapshotOrigin:
    with _snapshot.open_database(path) as database:
        index = dict(database.read_items(b"meta")).get(b"consistent_index", b"")
        members = [name.decode(errors="replace") for name, _member in database.read_items(b"members")]
        alarms = [dict(_protobuf.parse_fields(alarm)) for alarm, _empty in database.read_items(b"alarm")]
    corrupt = [alarm.get(_ALARM_MEMBER_FIELD, 0) for alarm in alarms if alarm.get(_ALARM_KIND_FIELD) == _CORRUPT]
    return SnapshotOrigin(
        index=int.from_bytes(index, "big"),
        members=frozenset(members),
        corrupt=frozenset(f"{member:x}" for member in corrupt if isinstance(member, int)),
    )


def read_origin_before_replay(path: Path) -> SnapshotOrigin:
    """Read what is known of the cluster from a snapshot that was made from the data of a member.

    The etcd that has applied the log has added entries, so the index tells nothing. It has also removed all other
    members. They cannot be told from those that had left before, so the cluster may have been smaller.
    """
    origin = read_origin(path)
    with _snapshot.open_database(path) as database:
        removed = {name.decode(errors="replace") for name, _mark in database.read_items(b"members_removed")}
    return dataclasses.replace(origin, index=0, members=origin.members | removed)


def read_revision(path: Path) -> int:
    """Read the revision of the last write. It is 0 if nothing was ever written."""
    with _snapshot.open_database(path) as database:
        last = max((revision for revision, _record in database.read_items(_snapshot.RECORDS_BUCKET)), default=b"")
    return int.from_bytes(last[:8], "big")


def read_last_write(path: Path) -> int | None:
    """Read when the masters last wrote to this data, in seconds since 1970. Return None if no Lease tells.

    The times of files do not tell: each copy sets them, and so does each start of a member.
    """
    lease = b""
    with _snapshot.open_database(path) as database:
        for _revision, record in database.read_items(_snapshot.RECORDS_BUCKET):
            # Parsing each record would take much longer.
            if _LEASES in record and _protobuf.read_field(record, _snapshot.PATH_FIELD).startswith(_LEASES_OF_MASTERS):
                # The record of a deletion has no content.
                lease = _protobuf.read_field(record, _snapshot.CONTENT_FIELD) or lease
    return _objects.parse_renew_time(lease)


def read_build_time(path: Path) -> int | None:
    """Read when the cluster was built, in seconds since 1970. Return None if the snapshot does not tell."""
    with contextlib.suppress(_snapshot.SnapshotError), _snapshot.open_database(path) as database:
        for _revision, record in database.read_items(_snapshot.RECORDS_BUCKET):
            if _FIRST_NAMESPACE in record and _protobuf.read_field(record, _snapshot.PATH_FIELD) == _FIRST_NAMESPACE:
                return _objects.parse_creation_time(_protobuf.read_field(record, _snapshot.CONTENT_FIELD))
    return None


def exclude_former_clusters(names: Iterable[str], *, snapshot: Path) -> list[str]:
    """Leave out the backups that are older than the cluster of a snapshot. Their names begin with their time."""
    built_at = read_build_time(snapshot)
    first_name = _timestamp.format_timestamp(built_at) if built_at else ""
    return [name for name in names if name >= first_name]
