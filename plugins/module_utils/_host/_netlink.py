# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes interfaces, addresses, routes and neighbours. It asks the kernel, because small images lack the program ip.

The numbers are from linux/netlink.h, rtnetlink.h, if_link.h, if_addr.h and neighbour.h.
"""

from __future__ import annotations

import ipaddress
import os
import socket
import struct
import sys
from collections.abc import Iterator, Mapping
from typing import NamedTuple, Union

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host

Interface = Union[ipaddress.IPv4Interface, ipaddress.IPv6Interface]

_HEADER, _ATTRIBUTE = struct.Struct("=IHHII"), struct.Struct("=HH")
_LINK, _ADDRESS = struct.Struct("=BxHiII"), struct.Struct("=BBBBI")
_ROUTE, _NEIGHBOUR = struct.Struct("=BBBBBBBBI"), struct.Struct("=BxxxiHBB")
_ERROR, _DONE = 2, 3
_NEW_LINK, _DELETE_LINK, _GET_LINK, _SET_LINK = 16, 17, 18, 19
_NEW_ADDRESS, _DELETE_ADDRESS, _GET_ADDRESS, _GET_ROUTE, _GET_NEIGHBOUR = 20, 21, 22, 26, 30
_CHANGE, _CREATE, _DUMP = 0x5, 0x405, 0x301
_MAC, _NAME, _MTU, _PEER, _MASTER, _PORT_INFO, _LINK_INFO = 1, 3, 4, 5, 10, 12, 18
_UP, _NESTED, _MAIN_TABLE, _PERMANENT, _NO_DUPLICATE_DETECTION = 0x1, 0x8000, 254, 0x80, 0x2
_BRIDGE = 7  # AF_BRIDGE


class Vxlan(NamedTuple):
    """The settings of a tunnel. C(parent) is the index of the interface that carries it."""

    vni: int
    port: int
    local: str
    parent: int


class Link(NamedTuple):
    """An interface. C(master) is the index of its bridge, and C(peer) that of the other end of a veth pair, or 0."""

    number: int
    name: str
    kind: str = ""
    up: bool = True
    mtu: int = 0
    mac: str = ""
    master: int = 0
    peer: int = 0
    vxlan: Vxlan | None = None


class Address(NamedTuple):
    link: int
    address: Interface
    label: str = ""


class Route(NamedTuple):
    """A route of the main table. Its gateway may be empty."""

    network: str
    gateway: str
    link: int


class Neighbour(NamedTuple):
    """A permanent entry. In the forwarding database of a tunnel, the address is that of the host with this MAC address."""

    link: int
    address: str
    mac: str


def links() -> list[Link]:
    found = []
    for (_family, _type, index, flags, _change), values in _dump(_GET_LINK, _LINK):
        info = _attributes(values.get(_LINK_INFO, b""))
        kind, vxlan = _text(info.get(1)), None
        if kind == "vxlan":
            own = _attributes(info.get(2, b""))
            vxlan = Vxlan(
                _number(own.get(1)),
                int.from_bytes(own.get(15, b""), "big"),
                _ip(own.get(4) or own.get(17)),
                _number(own.get(3)),
            )
        mtu, master, peer = (_number(values.get(key)) for key in (_MTU, _MASTER, _PEER))
        found.append(
            Link(
                index,
                _text(values[_NAME]),
                kind,
                bool(flags & _UP),
                mtu,
                values.get(_MAC, b"").hex(":"),
                master,
                peer,
                vxlan,
            )
        )
    return found


def addresses(family: int = socket.AF_UNSPEC) -> list[Address]:
    return [
        Address(index, ipaddress.ip_interface((values.get(2) or values[1], length)), _text(values.get(3)))
        for (own, length, _flags, _scope, index), values in _dump(_GET_ADDRESS, _ADDRESS, family)
        if own in (socket.AF_INET, socket.AF_INET6)
    ]


def routes() -> list[Route]:
    """All but the default routes."""
    return [
        Route(f"{_ip(values[1])}/{head[1]}", _ip(values.get(5)), _number(values.get(4)))
        for head, values in _dump(_GET_ROUTE, _ROUTE)
        if head[0] in (socket.AF_INET, socket.AF_INET6) and head[4] == _MAIN_TABLE and 1 in values
    ]


def neighbours() -> list[Neighbour]:
    return _permanent(socket.AF_UNSPEC)


def forwarding_entries() -> list[Neighbour]:
    return _permanent(_BRIDGE)


def known_mac(address: str) -> bytes:
    """The MAC address that the kernel has learnt for a neighbour; empty if it has none."""
    return next(
        (
            values[2]
            for _head, values in _dump(_GET_NEIGHBOUR, _NEIGHBOUR)
            if _ip(values.get(1)) == address and 2 in values
        ),
        b"",
    )


def _permanent(family: int) -> list[Neighbour]:
    return [
        Neighbour(index, _ip(values[1]), values.get(2, b"").hex(":"))
        for (_family, index, state, _flags, _type), values in _dump(_GET_NEIGHBOUR, _NEIGHBOUR, family)
        if state & _PERMANENT and len(values.get(1, b"")) in (4, 16)
    ]


def set_up(link: Link) -> None:
    _change(f"Bringing {link.name} up", _SET_LINK, _LINK.pack(0, 0, link.number, _UP, _UP))


def set_mtu(link: Link, mtu: int) -> None:
    _change(f"Setting the MTU of {link.name} to {mtu}", _SET_LINK, _of(link) + _packed({_MTU: struct.pack("=I", mtu)}))


def attach(link: Link, bridge: Link, *, hairpin: bool) -> None:
    what = f"Attaching {link.name} to {bridge.name}"
    _change(what, _SET_LINK, _of(link) + _packed({_MASTER: struct.pack("=I", bridge.number)}))
    _change(what, _SET_LINK, _of(link, _BRIDGE) + _packed({_PORT_INFO | _NESTED: _packed({4: bytes([hairpin])})}))


def add_bridge(name: str, *, mac: bytes = b"") -> None:
    # Without an address of its own, a bridge takes that of a port, which may go.
    values = {_NAME: name.encode() + b"\0", _MAC: mac or b"\x02" + os.urandom(5), _LINK_INFO: _packed({1: b"bridge"})}
    _change(f"Creating {name}", _NEW_LINK, _LINK.pack(0, 0, 0, _UP, _UP) + _packed(values), _CREATE)


def delete(link: Link) -> None:
    _change(f"Deleting {link.name}", _DELETE_LINK, _of(link))


def add_address(link: Link, address: Interface) -> None:
    _change(f"Adding {address} to {link.name}", _NEW_ADDRESS, _address(link, address), _CREATE)


def delete_address(link: Link, address: Interface) -> None:
    _change(f"Deleting {address} from {link.name}", _DELETE_ADDRESS, _address(link, address))


def _of(link: Link, family: int = 0) -> bytes:
    return _LINK.pack(family, 0, link.number, 0, 0)


def _address(link: Link, address: Interface) -> bytes:
    family, flags = (socket.AF_INET, 0) if address.version == 4 else (socket.AF_INET6, _NO_DUPLICATE_DETECTION)
    return _ADDRESS.pack(family, address.network.prefixlen, flags, 0, link.number) + _packed(
        {1: address.packed, 2: address.packed}
    )


def _change(what: str, kind: int, request: bytes, flags: int = _CHANGE) -> None:
    try:
        _ask(kind, flags, request)
    except OSError as error:
        raise _host.HostError(f"{what} failed: {error.strerror}.") from error


def _dump(
    kind: int, head: struct.Struct, family: int = socket.AF_UNSPEC
) -> Iterator[tuple[tuple[int, ...], dict[int, bytes]]]:
    for body in _ask(kind, _DUMP, bytes([family]).ljust(head.size, b"\0")):
        yield head.unpack_from(body), _attributes(body[head.size :])


def _ask(kind: int, flags: int, request: bytes) -> list[bytes]:
    bodies: list[bytes] = []
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(_HEADER.pack(_HEADER.size + len(request), kind, flags, 1, 0) + request)
        while True:
            for answer, body in _parts(kernel.recv(1 << 16), _HEADER):
                if answer in (_ERROR, _DONE):
                    if code := -int.from_bytes(body[:4], sys.byteorder, signed=True):
                        raise OSError(code, os.strerror(code))
                    return bodies
                bodies.append(body)


def _parts(data: bytes, header: struct.Struct) -> Iterator[tuple[int, bytes]]:
    """Type and content of messages or attributes. Each begins with its length, and is padded to four bytes."""
    start = 0
    while start + header.size <= len(data):
        length, kind = header.unpack_from(data, start)[:2]
        yield kind & ~_NESTED, data[start + header.size : start + length]
        start += max(header.size, (length + 3) & ~3)


def _attributes(data: bytes) -> dict[int, bytes]:
    return dict(_parts(data, _ATTRIBUTE))


def _packed(values: Mapping[int, bytes]) -> bytes:
    return b"".join(
        _ATTRIBUTE.pack(_ATTRIBUTE.size + len(value), kind) + value + bytes(-len(value) % 4)
        for kind, value in values.items()
    )


def _number(value: bytes | None) -> int:
    return int.from_bytes(value or b"", sys.byteorder)


def _text(value: bytes | None) -> str:
    return (value or b"").rstrip(b"\0").decode("utf-8", "replace")


def _ip(value: bytes | None) -> str:
    return socket.inet_ntop(socket.AF_INET if len(value) == 4 else socket.AF_INET6, value) if value else ""
