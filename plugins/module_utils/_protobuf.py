# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes messages of Protocol Buffers without their schema.

etcd and Kubernetes store them, and gRPC sends them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Union

Field = tuple[int, Union[int, bytes]]
"""The number of a field, and its value. Text and nested messages are bytes."""

# Wire types. A tag has the wire type in its lowest three bits, and the number of the field above them.
_VARINT = 0
_BYTES = 2
_FIXED_WIDTHS = {1: 8, 5: 4}


class ProtobufError(Exception):
    """The message is damaged."""


def parse_fields(message: bytes, *, skip_fixed_width: bool = False) -> Iterator[Field]:
    """Yield the fields of a message in their order.

    A field of a fixed width counts as damage unless it is skipped. The records of etcd have none, and
    L(encode_message) could not write it back.
    """
    position = 0
    while position < len(message):
        tag, position = _read_varint(message, position)
        number = tag >> 3
        wire_type = tag & 7
        if wire_type == _VARINT:
            value, position = _read_varint(message, position)
            yield number, value
            continue
        if wire_type == _BYTES:
            length, position = _read_varint(message, position)
        elif skip_fixed_width and wire_type in _FIXED_WIDTHS:
            length = _FIXED_WIDTHS[wire_type]
        else:
            raise ProtobufError("a field of a record is wrong")
        end = position + length
        if end > len(message):
            raise ProtobufError("a field of a record is wrong")
        if wire_type == _BYTES:
            yield number, message[position:end]
        position = end


def read_repeated_field(message: bytes, field_number: int) -> list[bytes]:
    """Return the values of a repeated field that has bytes."""
    fields = parse_fields(message, skip_fixed_width=True)
    return [value for number, value in fields if number == field_number and isinstance(value, bytes)]


def read_field(message: bytes, field_number: int) -> bytes:
    """Return the last value of a field that has bytes. It is empty if the message lacks the field."""
    values = read_repeated_field(message, field_number)
    return values[-1] if values else b""


def read_integer(message: bytes, field_number: int) -> int:
    """Return the last value of an integer field. It is 0 if the message lacks the field."""
    fields = parse_fields(message, skip_fixed_width=True)
    values = [value for number, value in fields if number == field_number and isinstance(value, int)]
    return values[-1] if values else 0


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


def encode_varint(number: int) -> bytes:
    """Encode seven bits in each byte, the lowest first. The highest bit says that another byte follows."""
    encoded = bytearray()
    while number >= 0x80:
        encoded.append(number & 0x7F | 0x80)
        number >>= 7
    encoded.append(number)
    return bytes(encoded)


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
