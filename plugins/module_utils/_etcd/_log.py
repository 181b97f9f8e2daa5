# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads from a write-ahead log of etcd which member and cluster it belongs to.

Every run sends this file to every host, so keep it small.
"""

from __future__ import annotations

import os
from collections.abc import Iterable
from typing import Any, Optional

from .. import _protobuf
from .._host import _files

# Bytes to read of each file. Both IDs are at its start.
HEAD_BYTES = 4096

LENGTH_BYTES = 8
_METADATA_RECORD = 1

# Protobuf fields of a record, and of the metadata in it.
TYPE_FIELD = 1
DATA_FIELD = 3
_MEMBER_FIELD = 1
_CLUSTER_FIELD = 2


def list_files(directory: str) -> list[str]:
    """List the files of a log, the oldest first. A missing directory has none."""
    if not os.path.isdir(directory):
        return []
    return [os.path.join(directory, name) for name in sorted(os.listdir(directory)) if name.endswith(".wal")]


def read_ids(paths: Iterable[str]) -> Optional[tuple[int, int]]:
    """Read the member ID and the cluster ID from the first readable file of a log. Return None if there is none."""
    for path in paths:
        head = _files.read_file(path, limit=HEAD_BYTES) or b""
        member_and_cluster = parse_ids(head)
        if member_and_cluster:
            return member_and_cluster
    return None


def parse_ids(head: bytes) -> Optional[tuple[int, int]]:
    """Return the member ID and the cluster ID in the first bytes of a log file, or None if they cannot be read.

    A log file starts with a checksum record and a metadata record. A record is a length field of eight bytes, a
    protobuf message and padding. The message has a type, a checksum and data. The data of the metadata record is a
    message with both IDs.
    """
    position = 0
    while position + LENGTH_BYTES <= len(head):
        start = position + LENGTH_BYTES
        length, padding = parse_length_field(head[position:start])
        record = parse_protobuf(head[start : start + length])
        if length == 0 or record is None:
            return None
        if record.get(TYPE_FIELD) == _METADATA_RECORD:
            metadata = parse_protobuf(record.get(DATA_FIELD, b"")) or {}
            member_id = metadata.get(_MEMBER_FIELD)
            cluster_id = metadata.get(_CLUSTER_FIELD)
            if isinstance(member_id, int) and isinstance(cluster_id, int):
                return member_id, cluster_id
            return None
        position = start + length + padding
    return None


def parse_length_field(field: bytes) -> tuple[int, int]:
    """Return the sizes of the message and the padding. The upper byte holds the latter, if its top bit is set."""
    length = int.from_bytes(field[:-1], "little")
    upper_byte = field[-1]
    padding = upper_byte & 7 if upper_byte & 0x80 else 0
    return length, padding


def parse_protobuf(message: Any) -> Optional[dict[int, Any]]:
    """Return the values of a message by field number, or None if it is damaged."""
    if not isinstance(message, bytes):
        return None
    try:
        return dict(_protobuf.parse_fields(message))
    except _protobuf.ProtobufError:
        return None
