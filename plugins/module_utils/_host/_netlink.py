# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes interfaces, addresses, routes and neighbours.

It asks the kernel, because small images lack the program ip.
The constants and structures have their names from linux/netlink.h, rtnetlink.h, if_link.h, if_addr.h and neighbour.h.
"""

from __future__ import annotations

import ipaddress
import os
import socket
import struct
import sys
from collections.abc import Iterator, Mapping
from typing import NamedTuple, Union

from . import _host

Interface = Union[ipaddress.IPv4Interface, ipaddress.IPv6Interface]

_NLMSGHDR = struct.Struct("=IHHII")
_RTATTR = struct.Struct("=HH")
_IFINFOMSG = struct.Struct("=BxHiII")
_IFADDRMSG = struct.Struct("=BBBBI")
_RTMSG = struct.Struct("=BBBBBBBBI")
_NDMSG = struct.Struct("=BxxxiHBB")

# Message types.
_NLMSG_ERROR = 2
_NLMSG_DONE = 3
_RTM_NEWLINK = 16
_RTM_DELLINK = 17
_RTM_GETLINK = 18
_RTM_SETLINK = 19
_RTM_NEWADDR = 20
_RTM_DELADDR = 21
_RTM_GETADDR = 22
_RTM_GETROUTE = 26
_RTM_GETNEIGH = 30

_CHANGE_FLAGS = 0x5  # NLM_F_REQUEST | NLM_F_ACK
_CREATE_FLAGS = 0x405  # NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE
_DUMP_FLAGS = 0x301  # NLM_F_REQUEST | NLM_F_DUMP

# Attributes of interfaces.
_IFLA_ADDRESS = 1
_IFLA_IFNAME = 3
_IFLA_MTU = 4
_IFLA_LINK = 5
_IFLA_MASTER = 10
_IFLA_PROTINFO = 12
_IFLA_LINKINFO = 18
_IFLA_INFO_KIND = 1
_IFLA_INFO_DATA = 2
_IFLA_VXLAN_ID = 1
_IFLA_VXLAN_LINK = 3
_IFLA_VXLAN_LOCAL = 4
_IFLA_VXLAN_PORT = 15
_IFLA_VXLAN_LOCAL6 = 17
_IFLA_BRPORT_MODE = 4

# Attributes of addresses, routes and neighbours.
_IFA_ADDRESS = 1
_IFA_LOCAL = 2
_IFA_LABEL = 3
_RTA_DST = 1
_RTA_OIF = 4
_RTA_GATEWAY = 5
_NDA_DST = 1
_NDA_LLADDR = 2

_IFF_UP = 0x1
_IFA_F_NODAD = 0x2  # no duplicate address detection
_NLA_F_NESTED = 0x8000
_NUD_PERMANENT = 0x80
_RT_TABLE_MAIN = 254
_AF_BRIDGE = 7
_IP_FAMILIES = (socket.AF_INET, socket.AF_INET6)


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
    """An IP address of the interface with the index C(link)."""

    link: int
    address: Interface
    label: str = ""


class Route(NamedTuple):
    """A route of the main table. Its gateway may be empty."""

    network: str
    gateway: str
    link: int


class Neighbour(NamedTuple):
    """A permanent entry.

    In the forwarding database of a tunnel, the address is that of the host with this MAC address.
    """

    link: int
    address: str
    mac: str


def list_links() -> list[Link]:
    """Return all network interfaces."""
    return [_parse_link(header, attributes) for header, attributes in _dump(_RTM_GETLINK, _IFINFOMSG)]


def _parse_link(header: tuple[int, ...], attributes: Mapping[int, bytes]) -> Link:
    _family, _type, index, flags, _change_mask = header
    info = _parse_attributes(attributes.get(_IFLA_LINKINFO, b""))
    kind = _parse_string(info.get(_IFLA_INFO_KIND))
    return Link(
        number=index,
        name=_parse_string(attributes[_IFLA_IFNAME]),
        kind=kind,
        up=bool(flags & _IFF_UP),
        mtu=_parse_integer(attributes.get(_IFLA_MTU)),
        mac=attributes.get(_IFLA_ADDRESS, b"").hex(":"),
        master=_parse_integer(attributes.get(_IFLA_MASTER)),
        peer=_parse_integer(attributes.get(_IFLA_LINK)),
        vxlan=_parse_vxlan(info.get(_IFLA_INFO_DATA, b"")) if kind == "vxlan" else None,
    )


def _parse_vxlan(data: bytes) -> Vxlan:
    attributes = _parse_attributes(data)
    return Vxlan(
        vni=_parse_integer(attributes.get(_IFLA_VXLAN_ID)),
        port=int.from_bytes(attributes.get(_IFLA_VXLAN_PORT, b""), "big"),
        local=_parse_ip(attributes.get(_IFLA_VXLAN_LOCAL) or attributes.get(_IFLA_VXLAN_LOCAL6)),
        parent=_parse_integer(attributes.get(_IFLA_VXLAN_LINK)),
    )


def list_addresses(family: int = socket.AF_UNSPEC) -> list[Address]:
    """Return the IP addresses of all interfaces."""
    result = []
    for header, attributes in _dump(_RTM_GETADDR, _IFADDRMSG, family):
        address_family, prefix_length, _flags, _scope, index = header
        if address_family in _IP_FAMILIES:
            packed = attributes.get(_IFA_LOCAL) or attributes[_IFA_ADDRESS]
            address = ipaddress.ip_interface((packed, prefix_length))
            result.append(Address(index, address, label=_parse_string(attributes.get(_IFA_LABEL))))
    return result


def list_routes() -> list[Route]:
    """Return the routes of the main table, except the default routes."""
    result = []
    for header, attributes in _dump(_RTM_GETROUTE, _RTMSG):
        family, prefix_length, _source_length, _tos, table = header[:5]
        if family in _IP_FAMILIES and table == _RT_TABLE_MAIN and _RTA_DST in attributes:
            network = f"{_parse_ip(attributes[_RTA_DST])}/{prefix_length}"
            gateway = _parse_ip(attributes.get(_RTA_GATEWAY))
            result.append(Route(network, gateway, link=_parse_integer(attributes.get(_RTA_OIF))))
    return result


def list_neighbours() -> list[Neighbour]:
    """Return the permanent entries of the ARP table and of its counterpart for IPv6."""
    return _list_permanent_neighbours(socket.AF_UNSPEC)


def list_forwarding_entries() -> list[Neighbour]:
    """Return the permanent entries in the forwarding databases of tunnels."""
    return _list_permanent_neighbours(_AF_BRIDGE)


def find_neighbour_mac(address: str) -> bytes:
    """Return the MAC address that the kernel has learnt for a neighbour; empty if it has none."""
    for _header, attributes in _dump(_RTM_GETNEIGH, _NDMSG):
        if _parse_ip(attributes.get(_NDA_DST)) == address and _NDA_LLADDR in attributes:
            return attributes[_NDA_LLADDR]
    return b""


def _list_permanent_neighbours(family: int) -> list[Neighbour]:
    result = []
    for header, attributes in _dump(_RTM_GETNEIGH, _NDMSG, family):
        _family, index, state, _flags, _type = header
        destination = attributes.get(_NDA_DST, b"")
        is_ip_address = len(destination) in (4, 16)
        if state & _NUD_PERMANENT and is_ip_address:
            mac = attributes.get(_NDA_LLADDR, b"").hex(":")
            result.append(Neighbour(index, _parse_ip(destination), mac))
    return result


def set_up(link: Link) -> None:
    _change(f"Bringing {link.name} up", _RTM_SETLINK, _IFINFOMSG.pack(0, 0, link.number, _IFF_UP, _IFF_UP))


def set_mtu(link: Link, mtu: int) -> None:
    attributes = _pack_attributes({_IFLA_MTU: struct.pack("=I", mtu)})
    _change(f"Setting the MTU of {link.name} to {mtu}", _RTM_SETLINK, _pack_link(link) + attributes)


def attach(link: Link, bridge: Link, *, hairpin: bool) -> None:
    """Make an interface a port of a bridge, and set its hairpin mode."""
    description = f"Attaching {link.name} to {bridge.name}"
    master = _pack_attributes({_IFLA_MASTER: struct.pack("=I", bridge.number)})
    _change(description, _RTM_SETLINK, _pack_link(link) + master)

    mode = _pack_attributes({_IFLA_BRPORT_MODE: bytes([hairpin])})
    port_settings = _pack_attributes({_IFLA_PROTINFO | _NLA_F_NESTED: mode})
    _change(description, _RTM_SETLINK, _pack_link(link, _AF_BRIDGE) + port_settings)


def add_bridge(name: str, *, mac: bytes = b"") -> None:
    if not mac:
        # Without an address of its own, a bridge takes that of a port, which may be removed.
        mac = b"\x02" + os.urandom(5)
    header = _IFINFOMSG.pack(0, 0, 0, _IFF_UP, _IFF_UP)
    attributes = {
        _IFLA_IFNAME: name.encode() + b"\0",
        _IFLA_ADDRESS: mac,
        _IFLA_LINKINFO: _pack_attributes({_IFLA_INFO_KIND: b"bridge"}),
    }
    _change(f"Creating {name}", _RTM_NEWLINK, header + _pack_attributes(attributes), _CREATE_FLAGS)


def delete(link: Link) -> None:
    _change(f"Deleting {link.name}", _RTM_DELLINK, _pack_link(link))


def add_address(link: Link, address: Interface) -> None:
    _change(f"Adding {address} to {link.name}", _RTM_NEWADDR, _pack_address(link, address), _CREATE_FLAGS)


def delete_address(link: Link, address: Interface) -> None:
    _change(f"Deleting {address} from {link.name}", _RTM_DELADDR, _pack_address(link, address))


def _pack_link(link: Link, family: int = 0) -> bytes:
    return _IFINFOMSG.pack(family, 0, link.number, 0, 0)


def _pack_address(link: Link, address: Interface) -> bytes:
    if address.version == 4:
        family = socket.AF_INET
        flags = 0
    else:
        family = socket.AF_INET6
        flags = _IFA_F_NODAD
    header = _IFADDRMSG.pack(family, address.network.prefixlen, flags, 0, link.number)
    return header + _pack_attributes({_IFA_ADDRESS: address.packed, _IFA_LOCAL: address.packed})


def _change(description: str, message_type: int, request: bytes, flags: int = _CHANGE_FLAGS) -> None:
    try:
        _send_request(message_type, flags, request)
    except OSError as error:
        raise _host.HostError(f"{description} failed: {error.strerror}.") from error


def _dump(
    message_type: int, header: struct.Struct, family: int = socket.AF_UNSPEC
) -> Iterator[tuple[tuple[int, ...], dict[int, bytes]]]:
    """Yield the header and the attributes of each entry of a kernel table."""
    request = bytes([family]).ljust(header.size, b"\0")
    for body in _send_request(message_type, _DUMP_FLAGS, request):
        yield header.unpack_from(body), _parse_attributes(body[header.size :])


def _send_request(message_type: int, flags: int, request: bytes) -> list[bytes]:
    """Send a message to the kernel, and return the bodies of its replies."""
    bodies: list[bytes] = []
    header = _NLMSGHDR.pack(_NLMSGHDR.size + len(request), message_type, flags, 1, 0)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(header + request)
        while True:
            for reply_type, body in _split_records(kernel.recv(1 << 16), _NLMSGHDR):
                if reply_type in (_NLMSG_ERROR, _NLMSG_DONE):
                    # An error with the code 0 is an acknowledgement.
                    code = -int.from_bytes(body[:4], sys.byteorder, signed=True)
                    if code:
                        raise OSError(code, os.strerror(code))
                    return bodies
                bodies.append(body)


def _split_records(data: bytes, header: struct.Struct) -> Iterator[tuple[int, bytes]]:
    """Yield the type and content of messages or attributes.

    Each begins with its length, and is padded to four bytes.
    """
    start = 0
    while start + header.size <= len(data):
        length, kind = header.unpack_from(data, start)[:2]
        yield kind & ~_NLA_F_NESTED, data[start + header.size : start + length]
        start += max(header.size, (length + 3) & ~3)


def _parse_attributes(data: bytes) -> dict[int, bytes]:
    return dict(_split_records(data, _RTATTR))


def _pack_attributes(values: Mapping[int, bytes]) -> bytes:
    packed = b""
    for attribute_type, value in values.items():
        header = _RTATTR.pack(_RTATTR.size + len(value), attribute_type)
        padding = bytes(-len(value) % 4)
        packed += header + value + padding
    return packed


def _parse_integer(value: bytes | None) -> int:
    return int.from_bytes(value or b"", sys.byteorder)


def _parse_string(value: bytes | None) -> str:
    return (value or b"").rstrip(b"\0").decode("utf-8", "replace")


def _parse_ip(value: bytes | None) -> str:
    if not value:
        return ""
    family = socket.AF_INET if len(value) == 4 else socket.AF_INET6
    return socket.inet_ntop(family, value)
