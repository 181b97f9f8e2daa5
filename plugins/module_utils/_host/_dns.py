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

A = 1
NS = 2
TXT = 16
PORT = 53
TIMEOUT_SECONDS = 3.0
RESPONSE_CODES = {2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"}


@dataclasses.dataclass(frozen=True)
class DnsServer:
    """A ready endpoint of a Service for DNS, with its UDP port.

    Its address stands for a pod or node that the endpoint does not name.
    """

    pod: str
    node: str
    address: str
    port: int


def list_servers(slices: Iterable[Mapping[str, Any]]) -> list[DnsServer]:
    """Return the servers in the EndpointSlices of a Service."""
    dns_servers = []
    for endpoint_slice in slices:
        for port in endpoint_slice.get("ports") or []:
            if port.get("protocol") == "UDP":
                dns_servers += _list_ready_servers(endpoint_slice, port)
    return dns_servers


def _list_ready_servers(endpoint_slice: Mapping[str, Any], port: Mapping[str, Any]) -> list[DnsServer]:
    ready_servers = []
    for endpoint in endpoint_slice.get("endpoints") or []:
        conditions = endpoint.get("conditions") or {}
        if not conditions.get("ready", True) or not endpoint["addresses"]:
            continue
        address = endpoint["addresses"][0]
        target = endpoint.get("targetRef") or {}
        pod = target.get("name") or address
        node = endpoint.get("nodeName") or address
        ready_servers.append(DnsServer(pod, node, address, port["port"]))
    return ready_servers


@dataclasses.dataclass(frozen=True)
class DnsQuery:
    """A question to a server, and the answer that it should get.

    Attributes:
        address: address of the server.
        port: its port.
        name: the name to look up.
        tcp: whether to use TCP instead of UDP.
        expected: the address, or how the text begins; None if any answer will do.
        record: type of the record.
        timeout: seconds to wait for the answer, if not TIMEOUT_SECONDS.
    """

    address: str
    port: int
    name: str
    tcp: bool
    expected: str | None
    record: int = TXT
    timeout: float = 0


def check_query(query: DnsQuery) -> str:
    """Send a query, and return why it does not get its expected answer; empty if it does."""
    request = _encode_query(query)
    try:
        response = _exchange(query, request)
        code = response[3] & 0x0F
        if code:
            return RESPONSE_CODES.get(code, f"DNS error {code}")
        if query.expected is None:
            return ""
        answer = _parse_first_answer(response, start=len(request))
    except socket.timeout:
        return "no answer"
    except OSError as error:
        return error.strerror or str(error)
    except (IndexError, struct.error):
        return "an incomplete answer"
    is_expected = answer == query.expected if query.record == A else answer.startswith(query.expected)
    return "" if is_expected else f"the answer {answer[:60]!r} instead of {query.expected!r}"


def has_answered(error: str) -> bool:
    """Return whether a result of L(check_query) comes from the server, and not from the way to it."""
    return error in RESPONSE_CODES.values() or error.startswith("DNS error") or has_other_answer(error)


def has_other_answer(error: str) -> bool:
    """Return whether a result of L(check_query) says that the name exists, with another value."""
    return error.startswith("the answer")


def _encode_query(query: DnsQuery) -> bytes:
    # A random ID, the flag that asks for recursion, and one question.
    header = os.urandom(2) + struct.pack("!5H", 0x0100, 1, 0, 0, 0)
    labels = b"".join(bytes([len(label)]) + label.encode() for label in query.name.split(".") if label)
    # The empty label that ends the name, the type, and the class IN.
    return header + labels + struct.pack("!BHH", 0, query.record, 1)


def _exchange(query: DnsQuery, request: bytes) -> bytes:
    family = socket.AF_INET6 if ":" in query.address else socket.AF_INET
    socket_type = socket.SOCK_STREAM if query.tcp else socket.SOCK_DGRAM
    with socket.socket(family, socket_type) as connection:
        connection.settimeout(query.timeout or TIMEOUT_SECONDS)
        connection.connect((query.address, query.port))
        if not query.tcp:
            connection.send(request)
            return connection.recv(4096)
        connection.sendall(struct.pack("!H", len(request)) + request)
        with connection.makefile("rb") as stream:
            (length,) = struct.unpack("!H", stream.read(2))
            return struct.unpack(f"{length}s", stream.read(length))[0]


def _parse_first_answer(response: bytes, *, start: int) -> str:
    """Return the address or the first text of the first record.

    The records start where the request has ended, because a response repeats it.
    """
    answer_count = response[6:8]
    if answer_count == b"\0\0":
        return ""
    position = start
    # The name of the record ends with an empty label, or with a pointer of two bytes.
    while 0 < response[position] < 0xC0:
        position += response[position] + 1
    position += 2 if response[position] else 1
    record, _class, _ttl, length = struct.unpack_from("!HHIH", response, position)
    data = response[position + 10 : position + 10 + length]
    if record == A:
        return ".".join(str(octet) for octet in data)
    text_length = data[0]
    return data[1 : 1 + text_length].decode("ascii", "replace")
