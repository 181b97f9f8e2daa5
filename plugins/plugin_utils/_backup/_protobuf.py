# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes messages of Protocol Buffers without their schema. etcd and Kubernetes store them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

Field = tuple[int, int | bytes]
"""The number of a field, and its value. Text and nested messages are bytes."""

_INTEGER, _BYTES = 0, 2


class ProtobufError(Exception):
    """The message is damaged, or has a field of a fixed width. Those of etcd have none."""


def fields(message: bytes) -> Iterator[Field]:
    position = 0
    while position < len(message):
        tag, position = _read_integer(message, position)
        value, position = _read_integer(message, position)
        if tag & 7 == _INTEGER:
            yield tag >> 3, value
        elif tag & 7 == _BYTES and position + value <= len(message):
            yield tag >> 3, message[position : position + value]
            position += value
        else:
            raise ProtobufError("a field of a record is wrong")


def all_of(message: bytes, number: int) -> list[bytes]:
    """The values of a repeated field that has bytes."""
    return [value for own, value in fields(message) if own == number and isinstance(value, bytes)]


def one_of(message: bytes, number: int) -> bytes:
    """The value of a field that has bytes. Empty if the message lacks it."""
    return next(reversed(all_of(message, number)), b"")


def message_of(entries: Iterable[Field]) -> bytes:
    return b"".join(
        _integer(number << 3 | _BYTES) + _integer(len(value)) + value
        if isinstance(value, bytes)
        else _integer(number << 3) + _integer(value)
        for number, value in entries
    )


def _read_integer(message: bytes, position: int) -> tuple[int, int]:
    value = 0
    for index, byte in enumerate(message[position : position + 10]):
        value |= (byte & 0x7F) << 7 * index
        if byte < 0x80:
            return value, position + index + 1
    raise ProtobufError("a record was cut off")


def _integer(value: int) -> bytes:
    result = bytearray()
    while value >= 0x80:
        result.append(value & 0x7F | 0x80)
        value >>= 7
    return bytes([*result, value])
