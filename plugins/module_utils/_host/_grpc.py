# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a minimal gRPC client, because a node may have neither crictl nor etcdctl.

It makes one unary call on each HTTP/2 connection, and encodes and decodes the fields of protocol buffers.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import urllib.parse
from collections.abc import Iterator
from typing import Any, BinaryIO

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._varint import encode_varint

# From RFC 9113.
_PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
_FRAME_HEADER_SIZE = 9
_MAX_FRAME_SIZE = 1 << 14

# Frame types.
_DATA = 0
_HEADERS = 1
_RST_STREAM = 3
_SETTINGS = 4
_GOAWAY = 7
_WINDOW_UPDATE = 8

# Frame flags.
_END_STREAM = 0x1
_ACK = 0x1
_END_HEADERS = 0x4

_SETTINGS_INITIAL_WINDOW_SIZE = 4
_WINDOW_SIZE = 1 << 26
_LENGTH_PREFIX_SIZE = 5

# Wire types of protocol buffers. They are the lowest three bits of the tag of a field.
_VARINT = 0
_FIXED_64 = 1
_LENGTH_DELIMITED = 2


def call(
    endpoint: str, method: str, request: bytes = b"", *, context: ssl.SSLContext | None = None, timeout: float = 5.0
) -> bytes:
    """Send a message of less than 64 KiB, and return the answer.

    The scheme of the endpoint is C(unix), C(http) or C(https).
    """
    try:
        url = urllib.parse.urlsplit(endpoint)
        with _connect(url, context, timeout) as connection, connection.makefile("rb") as incoming:
            connection.sendall(_encode_request(url, method, request))
            response = _read_response(connection, incoming)
    except (OSError, ValueError) as error:
        raise _host.HostError(f"The call {method} to {endpoint} failed: {error}.") from error
    prefix = response[:_LENGTH_PREFIX_SIZE]
    message = response[_LENGTH_PREFIX_SIZE:]
    # A server sends a message only if the call has succeeded.
    # So the status, whose header is compressed, need not be read.
    if prefix != _encode_length_prefix(message):
        raise _host.HostError(f"{endpoint} has refused the call {method}.")
    return message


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


def _encode_request(url: urllib.parse.SplitResult, method: str, request: bytes) -> bytes:
    headers = {
        ":method": "POST",
        ":scheme": "https" if url.scheme == "https" else "http",
        ":path": f"/{method}",
        ":authority": url.netloc or "localhost",
        "content-type": "application/grpc",
        "te": "trailers",
    }
    header_block = b""
    for name, value in headers.items():
        # In HPACK, a zero announces a literal name and value.
        header_block += b"\0" + _encode_hpack_string(name) + _encode_hpack_string(value)

    frames = [
        _encode_frame(_SETTINGS, struct.pack("!HI", _SETTINGS_INITIAL_WINDOW_SIZE, _WINDOW_SIZE), stream=0),
        _encode_frame(_WINDOW_UPDATE, struct.pack("!I", _WINDOW_SIZE), stream=0),
        _encode_frame(_HEADERS, header_block, flags=_END_HEADERS),
    ]
    body = _encode_length_prefix(request) + request
    for offset in range(0, len(body), _MAX_FRAME_SIZE):
        chunk = body[offset : offset + _MAX_FRAME_SIZE]
        frames.append(_encode_frame(_DATA, chunk))
    frames.append(_encode_frame(_DATA, b"", flags=_END_STREAM))
    return _PREFACE + b"".join(frames)


def _read_response(connection: socket.socket, incoming: BinaryIO) -> bytes:
    """Read frames until the stream ends, and return the content of the DATA frames."""
    chunks = []
    while True:
        header = incoming.read(_FRAME_HEADER_SIZE)
        if len(header) != _FRAME_HEADER_SIZE:
            break
        length = int.from_bytes(header[:3], "big")
        frame_type = header[3]
        flags = header[4]
        payload = incoming.read(length)

        if frame_type == _DATA:
            chunks.append(payload)
        elif frame_type == _SETTINGS and not flags & _ACK:
            connection.sendall(_encode_frame(_SETTINGS, b"", flags=_ACK, stream=0))
        if frame_type in (_RST_STREAM, _GOAWAY):
            break
        if frame_type in (_DATA, _HEADERS) and flags & _END_STREAM:
            break
    return b"".join(chunks)


def _encode_frame(frame_type: int, payload: bytes, *, flags: int = 0, stream: int = 1) -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack("!BBI", frame_type, flags, stream) + payload


def _encode_hpack_string(text: str) -> bytes:
    """Encode a string for a header block. Its length has a prefix of 7 bits."""
    raw = text.encode()
    if len(raw) < 127:
        return bytes([len(raw)]) + raw
    return b"\x7f" + encode_varint(len(raw) - 127) + raw


def _encode_length_prefix(message: bytes) -> bytes:
    return struct.pack("!BI", 0, len(message))


# --- protocol buffers -------------------------------------------------------------------------------------------------


def encode(*fields: tuple[int, int | bytes]) -> bytes:
    """Encode a message from the number and the value of each field."""
    message = b""
    for number, value in fields:
        if isinstance(value, int):
            message += encode_varint(number << 3 | _VARINT)
            message += encode_varint(value)
        else:
            message += encode_varint(number << 3 | _LENGTH_DELIMITED)
            message += encode_varint(len(value)) + value
    return message


def decode_values(message: bytes, number: int) -> list[Any]:
    """Return all values of the field with this number, as integers or bytes."""
    decoded = []
    offset = 0
    while offset < len(message):
        tag, offset = _read_varint(message, offset)
        value, offset = _read_value(message, offset, wire_type=tag & 0b111)
        if tag >> 3 == number:
            decoded.append(value)
    return decoded


def decode_bytes(message: bytes, number: int) -> bytes:
    """Return the first value of a field that holds bytes, a string or a message. Empty if it is absent."""
    decoded = decode_values(message, number)
    return bytes(decoded[0]) if decoded else b""


def decode_integer(message: bytes, number: int) -> int:
    """Return the first value of an integer field, or 0 if it is absent."""
    decoded = decode_values(message, number)
    return int(decoded[0]) if decoded else 0


def _read_value(message: bytes, offset: int, *, wire_type: int) -> tuple[int | bytes, int]:
    """Return the value at an offset, and the offset after it."""
    if wire_type == _VARINT:
        return _read_varint(message, offset)
    if wire_type == _LENGTH_DELIMITED:
        length, offset = _read_varint(message, offset)
    elif wire_type == _FIXED_64:
        length = 8
    else:
        length = 4
    end = offset + length
    return message[offset:end], end


def _read_varint(message: bytes, start: int) -> tuple[int, int]:
    """Return the integer at an offset, and the offset after it."""
    number = 0
    for offset in range(start, len(message)):
        number |= (message[offset] & 0x7F) << 7 * (offset - start)
        if message[offset] < 0x80:
            return number, offset + 1
    raise _host.HostError("An answer of gRPC ends within a number.")
