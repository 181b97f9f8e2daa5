# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a minimal gRPC client, because a node may have neither crictl nor etcdctl.

It makes one unary call on each HTTP/2 connection. L(_protobuf) writes and reads the messages.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import urllib.parse
from collections.abc import Iterator
from typing import BinaryIO

from .. import _protobuf
from . import _host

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
def parsing_answers() -> Iterator[None]:
    """Treat a damaged answer like a call that has failed."""
    try:
        yield
    except _protobuf.ProtobufError as error:
        raise _host.HostError(f"An answer of gRPC is damaged: {error}.") from error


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
    return b"\x7f" + _protobuf.encode_varint(len(raw) - 127) + raw


def _encode_length_prefix(message: bytes) -> bytes:
    return struct.pack("!BI", 0, len(message))
