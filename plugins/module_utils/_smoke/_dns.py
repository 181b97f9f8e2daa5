# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: sends one DNS query over TCP or UDP. See RFC 1035, section 4."""

from __future__ import annotations

import dataclasses
import os
import socket
import struct
from collections.abc import Iterable, Mapping
from typing import Any

A, TXT = 1, 16
PORT = 53
SECONDS = 3.0
CODES = {2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"}


@dataclasses.dataclass(frozen=True)
class Server:
    """A ready endpoint of a Service for DNS, with its UDP port. Its address stands for a pod or node that the endpoint does not name."""

    pod: str
    node: str
    address: str
    port: int


def servers(slices: Iterable[Mapping[str, Any]]) -> list[Server]:
    """The servers in the EndpointSlices of a Service."""
    return [
        Server(
            (endpoint.get("targetRef") or {}).get("name") or address,
            endpoint.get("nodeName") or address,
            address,
            port["port"],
        )
        for one in slices
        for port in one.get("ports") or []
        if port.get("protocol") == "UDP"
        for endpoint in one.get("endpoints") or []
        if (endpoint.get("conditions") or {}).get("ready", True)
        for address in endpoint["addresses"][:1]
    ]


@dataclasses.dataclass(frozen=True)
class Query:
    """A question to a server, and the answer that it should get.

    Attributes:
        address: address of the server.
        port: its port.
        name: the name to look up.
        tcp: whether to use TCP instead of UDP.
        expected: the address, or how the text begins.
        record: type of the record.
    """

    address: str
    port: int
    name: str
    tcp: bool
    expected: str
    record: int = TXT


def problem(query: Query) -> str:
    """Why a query does not get its expected answer; empty if it does."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in query.name.split("."))
    request = os.urandom(2) + struct.pack("!5H", 0x0100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, query.record, 1)
    try:
        response = _exchange(query, request)
        code = response[3] & 0x0F
        if code:
            return CODES.get(code, f"DNS error {code}")
        answer = _first_answer(response, start=len(request))
    except socket.timeout:
        return "no answer"
    except OSError as error:
        return error.strerror or str(error)
    except (IndexError, struct.error):
        return "an incomplete answer"
    is_expected = answer == query.expected if query.record == A else answer.startswith(query.expected)
    return "" if is_expected else f"the answer {answer[:60]!r} instead of {query.expected!r}"


def has_answered(found: str) -> bool:
    """Whether a result of L(problem) comes from the server, and not from the way to it."""
    return found in CODES.values() or found.startswith(("DNS error", "the answer"))


def _exchange(query: Query, request: bytes) -> bytes:
    with socket.socket(
        socket.AF_INET6 if ":" in query.address else socket.AF_INET,
        socket.SOCK_STREAM if query.tcp else socket.SOCK_DGRAM,
    ) as connection:
        connection.settimeout(SECONDS)
        connection.connect((query.address, query.port))
        if not query.tcp:
            connection.send(request)
            return connection.recv(4096)
        connection.sendall(struct.pack("!H", len(request)) + request)
        with connection.makefile("rb") as stream:
            (length,) = struct.unpack("!H", stream.read(2))
            return struct.unpack(f"{length}s", stream.read(length))[0]


def _first_answer(response: bytes, *, start: int) -> str:
    """The address or the first text of the first record. The records start where the request has ended, because a response repeats it."""
    if response[6:8] == b"\0\0":
        return ""
    position = start
    # The name of the record ends with an empty label, or with a pointer of two bytes.
    while 0 < response[position] < 0xC0:
        position += response[position] + 1
    position += 2 if response[position] else 1
    record, _class, _ttl, length = struct.unpack_from("!HHIH", response, position)
    data = response[position + 10 : position + 10 + length]
    return ".".join(map(str, data)) if record == A else data[1 : 1 + data[0]].decode("ascii", "replace")
