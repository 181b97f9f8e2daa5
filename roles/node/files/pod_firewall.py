# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep the table pod-firewall of nftables loaded, and its sets equal to the peers of flanneld.

usage: pod_firewall.py RULES POD_NETWORK ...
RULES is a file with the content of the table. The table stays when this program ends.

flanneld writes its peers to the kernel with either store, so this program needs no credentials.
The constants have their names from linux/netlink.h, rtnetlink.h, if_link.h, neighbour.h and netfilter/nf_tables.h.
"""

from __future__ import annotations

import errno
import ipaddress
import os
import re
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from typing import NamedTuple, NoReturn

TABLE = "pod-firewall"
TUNNEL_NAME = re.compile(rb"flannel(-v6)?\.\d+\0")
POLL_SECONDS = 0.1
RETRY_SECONDS = 5

NLMSGHDR = struct.Struct("=IHHII")
RTATTR = struct.Struct("=HH")
IFINFOMSG = struct.Struct("=BxHiII")
NDMSG = struct.Struct("=BxxxiHBB")
RTMSG = struct.Struct("=BBBBBBBBI")
NFGENMSG = struct.Struct("=BBH")

NETLINK_NETFILTER = 12
GET_FLAGS = 0x5  # NLM_F_REQUEST | NLM_F_ACK
DUMP_FLAGS = 0x301  # NLM_F_REQUEST | NLM_F_DUMP
EVENT_GROUPS = 0x445  # RTMGRP_LINK | RTMGRP_NEIGH | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE

# Message types.
NLMSG_ERROR = 2
NLMSG_DONE = 3
RTM_GETLINK = 18
RTM_GETROUTE = 26
RTM_NEWNEIGH = 28
RTM_DELNEIGH = 29
RTM_GETNEIGH = 30
NFT_MSG_GETTABLE = 0xA01  # with NFNL_SUBSYS_NFTABLES

# Attributes.
IFLA_IFNAME = 3
IFLA_LINKINFO = 18
IFLA_INFO_DATA = 2
IFLA_VXLAN_LOCAL = 4
IFLA_VXLAN_PORT = 15
IFLA_VXLAN_LOCAL6 = 17
NDA_DST = 1
RTA_DST = 1
RTA_GATEWAY = 5
NFTA_TABLE_NAME = 1
NFTA_TABLE_HANDLE = 4

AF_BRIDGE = 7
NFPROTO_INET = 1
NLA_F_NESTED = 0x8000
NUD_PERMANENT = 0x80


class Element(NamedTuple):
    """An element of a set of the table."""

    set_name: str
    value: str


def split_records(data: bytes, header: struct.Struct) -> Iterator[tuple[int, bytes]]:
    """Yield the type and content of messages or attributes. Each is padded to four bytes."""
    start = 0
    while start + header.size <= len(data):
        length, kind = header.unpack_from(data, start)[:2]
        yield kind & ~NLA_F_NESTED, data[start + header.size : start + length]
        start += max(header.size, (length + 3) & ~3)


def parse_attributes(data: bytes) -> dict[int, bytes]:
    return dict(split_records(data, RTATTR))


def send_request(kernel: socket.socket, message_type: int, flags: int, request: bytes) -> list[bytes]:
    """Send a message to the kernel, and return the bodies of its replies."""
    kernel.send(NLMSGHDR.pack(NLMSGHDR.size + len(request), message_type, flags, 1, 0) + request)
    bodies: list[bytes] = []
    while True:
        for reply_type, body in split_records(kernel.recv(1 << 16), NLMSGHDR):
            if reply_type in (NLMSG_ERROR, NLMSG_DONE):
                code = -int.from_bytes(body[:4], sys.byteorder, signed=True)
                if code:
                    raise OSError(code, os.strerror(code))
                return bodies
            bodies.append(body)


def dump(
    message_type: int, header: struct.Struct, family: int = socket.AF_UNSPEC
) -> Iterator[tuple[tuple[int, ...], dict[int, bytes]]]:
    """Yield the header and the attributes of each interface, neighbour or route."""
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        bodies = send_request(kernel, message_type, DUMP_FLAGS, bytes([family]).ljust(header.size, b"\0"))
    for body in bodies:
        yield header.unpack_from(body), parse_attributes(body[header.size :])


def list_tunnels() -> dict[int, dict[int, bytes]]:
    """Return the settings of flannel's VXLAN interfaces, by their index."""
    tunnels = {}
    for (_family, _type, index, _flags, _changes), attributes in dump(RTM_GETLINK, IFINFOMSG):
        if TUNNEL_NAME.fullmatch(attributes[IFLA_IFNAME]):
            link_info = parse_attributes(attributes[IFLA_LINKINFO])
            tunnels[index] = parse_attributes(link_info[IFLA_INFO_DATA])
    return tunnels


def list_direct_peers(pod_networks: Sequence[str]) -> Iterator[bytes]:
    """Yield the gateways of the routes to other nodes. With DirectRouting, the tunnel has no entry for these."""
    routes = [
        (attributes[RTA_DST], header[1], attributes[RTA_GATEWAY])
        for header, attributes in dump(RTM_GETROUTE, RTMSG)
        if RTA_DST in attributes and RTA_GATEWAY in attributes
    ]
    for network in map(ipaddress.ip_network, pod_networks):
        for destination, prefix_length, gateway in routes:
            # A route into the tunnel has the first address of its subnet as the gateway.
            is_direct = gateway != destination and prefix_length > network.prefixlen
            if is_direct and ipaddress.ip_address(destination) in network:
                yield gateway


def read_elements(pod_networks: Sequence[str]) -> set[Element]:
    """Return the ports of the tunnels, and the addresses of all nodes. There are none without a tunnel."""
    tunnels = list_tunnels()
    if not tunnels:
        return set()
    elements = set()
    addresses = list(list_direct_peers(pod_networks))
    for settings in tunnels.values():
        elements.add(Element("ports", str(int.from_bytes(settings[IFLA_VXLAN_PORT], "big"))))
        addresses += [settings[key] for key in (IFLA_VXLAN_LOCAL, IFLA_VXLAN_LOCAL6) if key in settings]
    for (_family, index, state, _flags, _type), attributes in dump(RTM_GETNEIGH, NDMSG, AF_BRIDGE):
        if index in tunnels and state & NUD_PERMANENT and NDA_DST in attributes:
            addresses.append(attributes[NDA_DST])
    for address in addresses:
        set_name, family = ("nodes-ip", socket.AF_INET) if len(address) == 4 else ("nodes-ip6", socket.AF_INET6)
        elements.add(Element(set_name, socket.inet_ntop(family, address)))
    return elements


def has_network_changed(events: socket.socket) -> bool:
    """Read all waiting events. Those of ARP are frequent, and say nothing of peers."""
    has_changed = False
    while True:
        try:
            data = events.recv(1 << 16, socket.MSG_DONTWAIT)
        except BlockingIOError:
            return has_changed
        except OSError as error:
            if error.errno != errno.ENOBUFS:
                raise
            has_changed = True
            continue
        for message_type, body in split_records(data, NLMSGHDR):
            if message_type not in (RTM_NEWNEIGH, RTM_DELNEIGH) or body[0] == AF_BRIDGE:
                has_changed = True


def format_commands(verb: str, elements: set[Element]) -> list[str]:
    """Return the commands of nft that add or delete elements."""
    values_by_set: dict[str, list[str]] = {}
    for element in sorted(elements):
        values_by_set.setdefault(element.set_name, []).append(element.value)
    return [f"{verb} element inet {TABLE} {name} {{ {', '.join(values)} }}" for name, values in values_by_set.items()]


def run_transaction(commands: Sequence[str]) -> None:
    subprocess.run(["nft", "--file", "-"], input="\n".join(commands) + "\n", text=True, check=True)


class Firewall:
    """The table in the kernel."""

    def __init__(self, rules_path: str, pod_networks: Sequence[str], netfilter: socket.socket) -> None:
        self._rules_path = rules_path
        self._pod_networks = pod_networks
        self._netfilter = netfilter
        self._elements: set[Element] = set()
        self._handle = b""

    def load(self) -> None:
        """Replace the whole table in one transaction, so that no packet meets it without the peers."""
        self._elements = self._read_wanted_elements()
        removal = [f"add table inet {TABLE}", f"delete table inet {TABLE}"]
        table = [f"table inet {TABLE} {{", f'include "{self._rules_path}"', "}"]
        run_transaction([*removal, *table, *format_commands("add", self._elements)])
        self._handle = self._read_handle()
        sys.stderr.write("Loaded the rules.\n")

    def update(self) -> None:
        """Change only the sets. When a chain is deleted, the kernel drops the packets that wait for a NetworkPolicy."""
        wanted = self._read_wanted_elements()
        commands = format_commands("add", wanted - self._elements) + format_commands("delete", self._elements - wanted)
        if commands:
            run_transaction(commands)
        self._elements = wanted

    def is_loaded(self) -> bool:
        """Whether the table is still that of this process. A firewall may have restored a copy with former peers."""
        return bool(self._handle) and self._read_handle() == self._handle

    def _read_wanted_elements(self) -> set[Element]:
        elements = read_elements(self._pod_networks)
        if self._elements - elements:
            # A dump may skip entries while the kernel changes others.
            elements |= read_elements(self._pod_networks)
        # Without a tunnel the last peers stay, because they still accept this node.
        return elements or self._elements

    def _read_handle(self) -> bytes:
        """Return the number that the kernel has given to the table; empty if there is no table."""
        name = TABLE.encode() + b"\0"
        request = NFGENMSG.pack(NFPROTO_INET, 0, 0) + RTATTR.pack(RTATTR.size + len(name), NFTA_TABLE_NAME) + name
        try:
            [body] = send_request(self._netfilter, NFT_MSG_GETTABLE, GET_FLAGS, request)
        except FileNotFoundError:
            return b""
        return parse_attributes(body[NFGENMSG.size :])[NFTA_TABLE_HANDLE]


def load_at_start(firewall: Firewall) -> None:
    """Try until the rules are there. If the unit failed instead, systemd would start kubelet without them."""
    while True:
        try:
            firewall.load()
        except (OSError, subprocess.CalledProcessError) as error:
            sys.stderr.write(f"Loading the rules failed: {error}\n")
            time.sleep(RETRY_SECONDS)
        else:
            return


def notify_systemd() -> None:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.sendto(b"READY=1", re.sub("^@", "\0", os.environ["NOTIFY_SOCKET"]))


def main() -> NoReturn:
    rules_path, *pod_networks = sys.argv[1:]
    events = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    events.bind((0, EVENT_GROUPS))
    firewall = Firewall(rules_path, pod_networks, socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER))
    load_at_start(firewall)
    notify_systemd()
    while True:
        time.sleep(POLL_SECONDS)
        # With a listener for the events of nftables, the kernel would report each rule that kube-proxy writes.
        if not firewall.is_loaded():
            firewall.load()
        if has_network_changed(events):
            firewall.update()


if __name__ == "__main__":
    main()
