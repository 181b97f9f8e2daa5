# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes messages of Protocol Buffers without their schema.

etcd and Kubernetes store them. The client of gRPC has its own codec, because it is a part of the agent of pools:
a change of its code gives each pool a new revision.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Union

from ansible_collections.quorate.kubernetes.plugins.module_utils._varint import encode_varint

Field = tuple[int, Union[int, bytes]]
"""The number of a field, and its value. Text and nested messages are bytes."""

# Wire types. A tag has the wire type in its lowest three bits, and the number of the field above them.
_VARINT = 0
_BYTES = 2


class ProtobufError(Exception):
    """The message is damaged, or has a field of a fixed width. Those of etcd have none."""


def parse_fields(message: bytes) -> Iterator[Field]:
    """Yield the fields of a message in their order."""
    position = 0
    while position < len(message):
        tag, position = _read_varint(message, position)
        value, position = _read_varint(message, position)
        number = tag >> 3
        wire_type = tag & 7
        if wire_type == _VARINT:
            yield number, value
        elif wire_type == _BYTES and position + value <= len(message):
            yield number, message[position : position + value]
            position += value
        else:
            raise ProtobufError("a field of a record is wrong")


def read_repeated_field(message: bytes, field_number: int) -> list[bytes]:
    """Return the values of a repeated field that has bytes."""
    return [value for number, value in parse_fields(message) if number == field_number and isinstance(value, bytes)]


def read_field(message: bytes, field_number: int) -> bytes:
    """Return the last value of a field that has bytes. It is empty if the message lacks the field."""
    values = read_repeated_field(message, field_number)
    return values[-1] if values else b""


def encode_message(entries: Iterable[Field]) -> bytes:
    """Encode fields as a message."""
    parts = []
    for number, value in entries:
        if isinstance(value, bytes):
            tag = number << 3 | _BYTES
            parts.append(encode_varint(tag) + encode_varint(len(value)) + value)
        else:
            tag = number << 3 | _VARINT
            parts.append(encode_varint(tag) + encode_varint(value))
    return b"".join(parts)


def _read_varint(message: bytes, position: int) -> tuple[int, int]:
    """Return the integer at a position, and the position after it."""
    # Most integers have one byte, and a large snapshot has millions of them.
    if position < len(message) and message[position] < 0x80:
        return message[position], position + 1
    value = 0
    for index, byte in enumerate(message[position : position + 10]):
        value |= (byte & 0x7F) << 7 * index
        if byte < 0x80:
            return value, position + index + 1
    raise ProtobufError("a record was cut off")
