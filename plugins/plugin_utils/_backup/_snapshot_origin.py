# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads from a snapshot which members its cluster had, and how new it is."""

from __future__ import annotations

import dataclasses
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _objects, _snapshot

_ALARM_MEMBER_FIELD = 1
_ALARM_KIND_FIELD = 2
_CORRUPT = 2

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
