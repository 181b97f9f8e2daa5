# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: single calls of gRPC. A node may have neither crictl nor etcdctl."""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import urllib.parse
from collections.abc import Iterator
from typing import Any, BinaryIO

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host

# From RFC 9113.
_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_DATA, _HEADERS, _RESET, _SETTINGS, _GO_AWAY, _WINDOW_UPDATE = 0, 1, 3, 4, 7, 8
_END_STREAM, _ACKNOWLEDGE, _END_HEADERS = 0x1, 0x1, 0x4
_INITIAL_WINDOW_SIZE, _WINDOW, _LARGEST_FRAME = 4, 1 << 26, 1 << 14


def call(
    endpoint: str, method: str, request: bytes = b"", *, context: ssl.SSLContext | None = None, timeout: float = 5.0
) -> bytes:
    """Send a message of less than 64 KiB, and return the answer. The scheme of the endpoint is C(unix), C(http) or C(https)."""
    try:
        url = urllib.parse.urlsplit(endpoint)
        with _connect(url, context, timeout) as connection, connection.makefile("rb") as incoming:
            connection.sendall(_request(url, method, request))
            answer = _answer(connection, incoming)
    except (OSError, ValueError) as error:
        raise _host.HostError(f"The call {method} to {endpoint} failed: {error}.") from error
    # A server sends a message only if the call has succeeded. So the status, whose header is compressed, need not be read.
    if answer[:5] != _prefix(answer[5:]):
        raise _host.HostError(f"{endpoint} has refused the call {method}.")
    return answer[5:]


@contextlib.contextmanager
def _connect(url: urllib.parse.SplitResult, context: ssl.SSLContext | None, timeout: float) -> Iterator[socket.socket]:
    if url.scheme == "unix":
        with socket.socket(socket.AF_UNIX) as local:
            local.settimeout(timeout)
            local.connect(url.path)
            yield local
        return
    with socket.create_connection((url.hostname, url.port or 0), timeout) as plain:
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if context is None or url.scheme == "http":
            yield plain
            return
        context.set_alpn_protocols(["h2"])
        with context.wrap_socket(plain, server_hostname=url.hostname) as secured:
            yield secured


def _request(url: urllib.parse.SplitResult, method: str, request: bytes) -> bytes:
    headers = {
        ":method": "POST",
        ":scheme": "https" if url.scheme == "https" else "http",
        ":path": f"/{method}",
        ":authority": url.netloc or "localhost",
        "content-type": "application/grpc",
        "te": "trailers",
    }
    block = b"".join(b"\0" + _literal(name) + _literal(value) for name, value in headers.items())
    body = _prefix(request) + request
    return b"".join(
        [
            _PREFACE,
            _frame(_SETTINGS, struct.pack("!HI", _INITIAL_WINDOW_SIZE, _WINDOW), stream=0),
            _frame(_WINDOW_UPDATE, struct.pack("!I", _WINDOW), stream=0),
            _frame(_HEADERS, block, flags=_END_HEADERS),
            *(_frame(_DATA, body[at : at + _LARGEST_FRAME]) for at in range(0, len(body), _LARGEST_FRAME)),
            _frame(_DATA, b"", flags=_END_STREAM),
        ]
    )


def _answer(connection: socket.socket, incoming: BinaryIO) -> bytes:
    parts = []
    while len(head := incoming.read(9)) == 9:
        kind, flags, payload = head[3], head[4], incoming.read(int.from_bytes(head[:3], "big"))
        if kind == _DATA:
            parts.append(payload)
        elif kind == _SETTINGS and not flags & _ACKNOWLEDGE:
            connection.sendall(_frame(_SETTINGS, b"", flags=_ACKNOWLEDGE, stream=0))
        if kind in (_RESET, _GO_AWAY) or (kind in (_DATA, _HEADERS) and flags & _END_STREAM):
            break
    return b"".join(parts)


def _frame(kind: int, payload: bytes, *, flags: int = 0, stream: int = 1) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack("!BBI", kind, flags, stream) + payload


def _literal(text: str) -> bytes:
    """A string of HPACK. Its length has a prefix of 7 bits."""
    raw = text.encode()
    return (bytes([len(raw)]) if len(raw) < 127 else b"\x7f" + _varint(len(raw) - 127)) + raw


def _prefix(message: bytes) -> bytes:
    return struct.pack("!BI", 0, len(message))


# --- protocol buffers --------------------------------------------------------------------------------------------------


def encode(*fields: tuple[int, int | bytes]) -> bytes:
    """A message, from the number and the value of each field."""
    return b"".join(
        _varint(number << 3) + _varint(value)
        if isinstance(value, int)
        else _varint(number << 3 | 2) + _varint(len(value)) + value
        for number, value in fields
    )


def values(message: bytes, number: int) -> list[Any]:
    """All values of a field: numbers or bytes."""
    found, at = [], 0
    value: int | bytes
    while at < len(message):
        key, at = _read_varint(message, at)
        if key & 7 == 0:
            value, at = _read_varint(message, at)
        else:
            length, at = _read_varint(message, at) if key & 7 == 2 else (8 if key & 7 == 1 else 4, at)
            value, at = message[at : at + length], at + length
        if key >> 3 == number:
            found.append(value)
    return found


def data(message: bytes, number: int) -> bytes:
    return bytes(next(iter(values(message, number)), b""))


def integer(message: bytes, number: int) -> int:
    return int(next(iter(values(message, number)), 0))


def _varint(number: int) -> bytes:
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + _varint(number >> 7)


def _read_varint(message: bytes, start: int) -> tuple[int, int]:
    number = 0
    for at in range(start, len(message)):
        number |= (message[at] & 0x7F) << 7 * (at - start)
        if message[at] < 0x80:
            return number, at + 1
    raise _host.HostError("An answer of gRPC ends within a number.")
