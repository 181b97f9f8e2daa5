# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: addresses and sockets of a host.

They are read from the kernel, because small images lack the program ip.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
import select
import socket
import struct
import sys
import time
from collections.abc import Callable, Iterable
from typing import BinaryIO, TypeVar

from . import _files, _netlink, _tcp

_LISTENING_STATES = {"tcp": "0A", "udp": "07"}
_ADVERTISED_GATEWAY = 0x40002  # RTF_ADDRCONF and RTF_GATEWAY
_GLOBAL_SCOPE = "00"
_ETH_P_IP = 0x0800
_ETH_P_ARP = 0x0806
_ARPHRD_ETHER = 1
_ARPOP_REQUEST = 1
_BROADCAST_MAC = b"\xff" * 6
# The types and sizes of both kinds of address, the operation, and the MAC and IP address of sender and target.
_ARP_PACKET = struct.Struct("!HHBBH6s4s6s4s")
_CLONE_NEWNET = 0x40000000

Result = TypeVar("Result")


def list_ipv4_addresses() -> list[tuple[str, ipaddress.IPv4Interface]]:
    """Return all IPv4 addresses, each with the name of its interface."""
    return [
        (entry.label, entry.address)
        for entry in _netlink.list_addresses(socket.AF_INET)
        if isinstance(entry.address, ipaddress.IPv4Interface)
    ]


def list_ipv6_addresses() -> dict[str, str]:
    """Return the IPv6 addresses of global scope, each with the name of its interface."""
    interfaces = {}
    for row in _read_proc_table("if_inet6"):
        digits, _index, _prefix_length, scope, _flags, interface = row[:6]
        if scope == _GLOBAL_SCOPE:
            address = ipaddress.IPv6Address(int(digits, 16))
            interfaces[str(address)] = interface
    return interfaces


def find_advertised_interfaces() -> list[str]:
    """Return the interfaces with a route from a router advertisement, which the kernel drops if it forwards IPv6."""
    names = set()
    for row in _read_proc_table("ipv6_route"):
        flags = int(row[8], 16)
        if flags & _ADVERTISED_GATEWAY == _ADVERTISED_GATEWAY:
            interface = row[9]
            names.add(interface)
    return sorted(name for name in names if _files.read_file(f"/proc/sys/net/ipv6/conf/{name}/accept_ra") == b"1\n")


def find_address_owner(address: str, *, interface: str) -> str:
    """Return the MAC address of another machine on the link that has an IPv4 address; empty if none answers.

    This is the ARP probe of RFC 5227.
    """
    target_ip = socket.inet_aton(address)
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, _ETH_P_ARP))
        own_mac = link.getsockname()[4]
        probe = _ARP_PACKET.pack(_ARPHRD_ETHER, _ETH_P_IP, 6, 4, _ARPOP_REQUEST, own_mac, b"", b"", target_ip)
        for _attempt in range(3):
            link.sendto(probe, (interface, _ETH_P_ARP, 0, 0, _BROADCAST_MAC))
            deadline = time.monotonic() + 0.3
            while _wait_for_packet(link, deadline):
                packet = link.recv(_ARP_PACKET.size).ljust(_ARP_PACKET.size)
                sender_mac, sender_ip = _ARP_PACKET.unpack(packet)[5:7]
                if sender_ip == target_ip:
                    return str(sender_mac.hex(":"))
    return ""


def _wait_for_packet(link: socket.socket, deadline: float) -> bool:
    remaining = deadline - time.monotonic()
    if remaining <= 0:
        return False
    readable, _writable, _failed = select.select([link], [], [], remaining)
    return bool(readable)


def find_login_address() -> str:
    """Return the address of this host at which the SSH connection of the run has arrived; empty if it is unknown."""
    pid = os.getpid()
    # sudo removes the variable, but its parent processes still have it.
    with contextlib.suppress(OSError):
        while pid > 1:
            address = _read_ssh_server_address(pid)
            if address:
                return address
            pid = _read_parent_pid(pid)
    return ""


def _read_ssh_server_address(pid: int) -> str:
    with open(f"/proc/{pid}/environ", "rb") as file:
        variables = file.read().split(b"\0")
    for variable in variables:
        if variable.startswith(b"SSH_CONNECTION="):
            # The address and the port of the client, and then those of the server.
            words = variable.decode("ascii", "replace").split()
            if len(words) == 4:
                return words[2]
    return ""


def _read_parent_pid(pid: int) -> int:
    with open(f"/proc/{pid}/stat", "rb") as file:
        fields_after_name = file.read().rsplit(b")", 1)[1].split()
    return int(fields_after_name[1])


def list_listeners(protocol: str) -> list[tuple[str, int]]:
    """Return the address and port of each socket of C(tcp) or C(udp) that waits for clients.

    The address 0.0.0.0 means all.
    """
    endpoints = set()
    for table in (protocol, f"{protocol}6"):
        with contextlib.suppress(FileNotFoundError), open(f"/proc/net/{table}", encoding="ascii") as lines:
            next(lines, None)
            for line in lines:
                _number, local, _remote, state = line.split()[:4]
                if state == _LISTENING_STATES[protocol]:
                    address, _colon, port = local.partition(":")
                    endpoints.add((_parse_proc_address(address), int(port, 16)))
                elif protocol == "tcp":
                    break  # The kernel lists listeners first. A busy node has many thousand connections after them.
    return sorted(endpoints)


def _parse_proc_address(digits: str) -> str:
    """Parse an address as /proc/net prints it: words of 32 bits in the byte order of the host."""
    packed = b""
    for offset in range(0, len(digits), 8):
        word = int(digits[offset : offset + 8], 16)
        packed += word.to_bytes(4, sys.byteorder)
    address = ipaddress.ip_address(packed)
    if address.is_unspecified:
        return "0.0.0.0"  # noqa: S104 - nothing is bound
    if isinstance(address, ipaddress.IPv6Address) and address.ipv4_mapped:
        return str(address.ipv4_mapped)
    return str(address)


def _read_proc_table(name: str) -> list[list[str]]:
    content = _files.read_file(f"/proc/net/{name}") or b""
    return [line.split() for line in content.decode("utf-8", "replace").splitlines()]


def find_unresponsive(targets: Iterable[str], *, port: int, timeout: float) -> set[str]:
    """Return those of the addresses that do not answer a TCP connection.

    A refusal is an answer: it has travelled both ways.
    """
    outcomes = _tcp.try_endpoints([(target, port) for target in targets], timeout=timeout)
    return {target for (target, _port), outcome in outcomes.items() if outcome == _tcp.SILENT}


def call_in_namespace(namespace: str, function: Callable[[], Result]) -> Result:
    """Call a function in the network namespace of this file.

    Its sockets are in that namespace, but /proc/net is still that of the host.
    """
    # Not at the top: a run without changes does not get here, and a Python may be built without ctypes.
    import concurrent.futures
    import ctypes

    def enter() -> Result:
        with open(namespace, "rb") as file:
            # Python has os.setns only since 3.12.
            libc = ctypes.CDLL(None, use_errno=True)
            if libc.setns(file.fileno(), _CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), namespace)
        return function()

    # Only this thread changes its namespace.
    with concurrent.futures.ThreadPoolExecutor(1) as executor:
        return executor.submit(enter).result()


def create_namespace() -> BinaryIO:
    """Return the file of a new network namespace. It has no name, so the kernel removes it when the file is closed."""
    import concurrent.futures
    import ctypes

    def create() -> BinaryIO:
        libc = ctypes.CDLL(None, use_errno=True)
        if libc.unshare(_CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        return open("/proc/thread-self/ns/net", "rb")

    with concurrent.futures.ThreadPoolExecutor(1) as executor:
        return executor.submit(create).result()
