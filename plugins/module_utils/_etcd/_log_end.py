# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the end of a write-ahead log of etcd, and marks its entries as committed.

A follower stores a write before the leader acknowledges it, but stores the new commit index only later. With
--force-new-cluster, etcd drops all entries after the stored commit index, and so may drop acknowledged writes.
A member that wins an election commits its whole log instead. The records of L(build_commit) have that effect.
"""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from .. import _protobuf
from . import _log

# Types of records.
_ENTRY = 2
_STATE = 3
_SNAPSHOT = 5

# Numbers of protobuf fields.
_CHECKSUM_FIELD = 2
_ENTRY_TYPE, _ENTRY_TERM, _ENTRY_INDEX, _ENTRY_DATA = 1, 2, 3, 4
_STATE_TERM, _STATE_COMMIT = 1, 3
_SNAPSHOT_INDEX, _SNAPSHOT_TERM = 1, 2
_CHANGE_TYPE, _CHANGE_MEMBER, _CHANGE_CONTEXT = 2, 3, 4

_MEMBERSHIP_CHANGE = 1
_ADD_VOTER = 0

_SECTOR_BYTES = 512
_CASTAGNOLI = 0x82F63B78


class DamageError(Exception):
    """The data of a member is damaged."""


class Position(NamedTuple):
    """An entry of the log. Of two logs of one cluster, the one that ends at the greater position is newer."""

    term: int = 0
    entry: int = 0


@dataclasses.dataclass(frozen=True)
class LogEnd:
    """The position of the last entry. C(offset) and C(checksum) are those after the last record of the last file."""

    position: Position
    offset: int
    checksum: int


class _Record(NamedTuple):
    kind: int
    data: bytes
    checksum: int
    end: int


def find_end(files: Iterable[bytes]) -> LogEnd:
    """Find the end of a log from its files, the newest first. etcd verifies the checksums when it reads them."""
    records: list[_Record] = []
    for content in files:
        earlier_records = list(_parse_records(content))
        if not earlier_records:
            raise DamageError("a file of its write-ahead log is empty")
        records = earlier_records + records
        if any(record.kind == _ENTRY for record in earlier_records):
            break
    if not records:
        raise DamageError("its write-ahead log is missing")

    entry = _parse_last(records, _ENTRY)
    position = Position(entry.get(_ENTRY_TERM, 0), entry.get(_ENTRY_INDEX, 0))
    # A member that lags far behind gets a snapshot in place of entries.
    snapshot = _parse_last(records, _SNAPSHOT)
    received = Position(snapshot.get(_SNAPSHOT_TERM, 0), snapshot.get(_SNAPSHOT_INDEX, 0))
    if received.entry <= _parse_last(records, _STATE).get(_STATE_COMMIT, 0):
        position = max(position, received)
    return LogEnd(position, offset=records[-1].end, checksum=records[-1].checksum)


def build_commit(end: LogEnd, *, member: int) -> bytes:
    """Build the records that promote the member and commit the whole log. They belong at the offset of its end.

    A learner cannot run alone. etcd ignores the promotion of a voter.
    """
    term = end.position.term
    index = end.position.entry + 1
    context = json.dumps({"id": member, "isPromote": True}).encode()
    promotion = _encode({_CHANGE_TYPE: _ADD_VOTER, _CHANGE_MEMBER: member, _CHANGE_CONTEXT: context})
    entry = _encode({_ENTRY_TYPE: _MEMBERSHIP_CHANGE, _ENTRY_TERM: term, _ENTRY_INDEX: index, _ENTRY_DATA: promotion})
    state = _encode({_STATE_TERM: term, _STATE_COMMIT: index})

    records = b""
    checksum = end.checksum
    for kind, data in ((_ENTRY, entry), (_STATE, state)):
        checksum = _update_checksum(checksum, data)
        records += _frame(_encode({_log.TYPE_FIELD: kind, _CHECKSUM_FIELD: checksum, _log.DATA_FIELD: data}))
    return records


def _parse_records(content: bytes) -> Iterator[_Record]:
    """Yield the records of a file. A loss of power may have torn the last one, which was never acknowledged then."""
    offset = 0
    checksum = 0
    while offset + _log.LENGTH_BYTES <= len(content):
        start = offset + _log.LENGTH_BYTES
        length, padding = _log.parse_length_field(content[offset:start])
        offset = start + length + padding
        if not length or offset > len(content):
            return
        fields = _log.parse_protobuf(content[start : start + length]) or {}
        data: Any = fields.get(_log.DATA_FIELD, b"")
        is_parsed = _log.TYPE_FIELD in fields and isinstance(data, bytes)
        if _has_empty_sector(content, start=start, end=offset):
            is_whole = is_parsed and _update_checksum(checksum, data) == fields.get(_CHECKSUM_FIELD)
            if not is_whole:
                return
        checksum = fields.get(_CHECKSUM_FIELD, 0)
        if not is_parsed or not isinstance(checksum, int):
            raise DamageError("a record of its write-ahead log cannot be read")
        yield _Record(fields[_log.TYPE_FIELD], data, checksum, offset)


def _has_empty_sector(content: bytes, *, start: int, end: int) -> bool:
    """Return whether a part of a record may not have reached the disk. etcd fills new files with zeros."""
    sectors = range(start - start % _SECTOR_BYTES, end, _SECTOR_BYTES)
    parts = (content[max(sector, start) : min(sector + _SECTOR_BYTES, end)] for sector in sectors)
    return not all(any(part) for part in parts)


def _parse_last(records: list[_Record], kind: int) -> dict[int, int]:
    """Return the integer fields of the last record of a kind."""
    data = next((record.data for record in reversed(records) if record.kind == kind), b"")
    fields = _log.parse_protobuf(data) or {}
    return {number: value for number, value in fields.items() if isinstance(value, int)}


def _update_checksum(checksum: int, data: bytes) -> int:
    """Continue a CRC-32C, which the standard library lacks."""
    value = checksum ^ 0xFFFFFFFF
    for byte in data:
        value ^= byte
        for _bit in range(8):
            value = (value >> 1) ^ _CASTAGNOLI if value & 1 else value >> 1
    return value ^ 0xFFFFFFFF


def _frame(message: bytes) -> bytes:
    padding = -len(message) % _log.LENGTH_BYTES
    upper_byte = 0x80 | padding if padding else 0
    length = len(message).to_bytes(_log.LENGTH_BYTES - 1, "little")
    return length + bytes([upper_byte]) + message + bytes(padding)


def _encode(fields: Mapping[int, int | bytes]) -> bytes:
    return _protobuf.encode_message(fields.items())
