# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: addresses and sockets of a host. They are read from the kernel, because small images lack the program ip."""

from __future__ import annotations

import contextlib
import errno
import ipaddress
import os
import select
import selectors
import socket
import struct
import sys
import time
from collections.abc import Callable, Iterable
from typing import TypeVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _netlink

_LISTENING = {"tcp": "0A", "udp": "07"}
_ADVERTISED_GATEWAY = 0x40002  # RTF_ADDRCONF and RTF_GATEWAY
_ARP, _ARP_PACKET = 0x0806, struct.Struct("!HHBBH6s4s6s4s")
_NETWORK_NAMESPACE = 0x40000000

Result = TypeVar("Result")


def addresses() -> list[tuple[str, ipaddress.IPv4Interface]]:
    """All IPv4 addresses, each with the name of its interface."""
    return [
        (one.label, one.address)
        for one in _netlink.addresses(socket.AF_INET)
        if isinstance(one.address, ipaddress.IPv4Interface)
    ]


def ipv6_addresses() -> dict[str, str]:
    """The IPv6 addresses of global scope, each with the name of its interface."""
    return {
        str(ipaddress.IPv6Address(int(row[0], 16))): row[5]
        for row in _table("if_inet6", heading=False)
        if row[3] == "00"
    }


def advertised_interfaces() -> list[str]:
    """Interfaces with a route that the kernel has from a router advertisement, and drops when it forwards IPv6."""
    names = {
        row[9]
        for row in _table("ipv6_route", heading=False)
        if int(row[8], 16) & _ADVERTISED_GATEWAY == _ADVERTISED_GATEWAY
    }
    return sorted(name for name in names if _files.read_file(f"/proc/sys/net/ipv6/conf/{name}/accept_ra") == b"1\n")


def owner(address: str, *, interface: str) -> str:
    """The hardware address of another machine on the link that has an IPv4 address; empty if none answers. This is the ARP probe of RFC 5227."""
    wanted = socket.inet_aton(address)
    with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM) as link:
        link.bind((interface, _ARP))
        probe = _ARP_PACKET.pack(1, 0x0800, 6, 4, 1, link.getsockname()[4], b"", b"", wanted)
        for _attempt in range(3):
            link.sendto(probe, (interface, _ARP, 0, 0, b"\xff" * 6))
            end = time.monotonic() + 0.3
            while (left := end - time.monotonic()) > 0 and select.select([link], [], [], left)[0]:
                hardware, sender = _ARP_PACKET.unpack(link.recv(_ARP_PACKET.size).ljust(_ARP_PACKET.size))[5:7]
                if sender == wanted:
                    return str(hardware.hex(":"))
    return ""


def login_address() -> str:
    """The address of this host at which the SSH connection of the run has arrived; empty if it is unknown."""
    pid = os.getpid()
    # sudo removes the variable, but the processes before it still have it.
    with contextlib.suppress(OSError):
        while pid > 1:
            with open(f"/proc/{pid}/environ", "rb") as file:
                for entry in file.read().split(b"\0"):
                    if (
                        entry.startswith(b"SSH_CONNECTION=")
                        and len(words := entry.decode("ascii", "replace").split()) == 4
                    ):
                        return words[2]
            with open(f"/proc/{pid}/stat", "rb") as file:
                pid = int(file.read().rsplit(b")", 1)[1].split()[1])
    return ""


def listeners(protocol: str) -> list[tuple[str, int]]:
    """Address and port of each socket of C(tcp) or C(udp) that waits for clients. The address 0.0.0.0 means all."""
    found = set()
    for table in (protocol, f"{protocol}6"):
        with contextlib.suppress(FileNotFoundError), open(f"/proc/net/{table}", encoding="ascii") as lines:
            next(lines, None)
            for line in lines:
                _number, local, _remote, state = line.split()[:4]
                if state == _LISTENING[protocol]:
                    found.add((_address(local.partition(":")[0]), int(local.partition(":")[2], 16)))
                elif protocol == "tcp":
                    break  # The kernel lists listeners first. A busy node has many thousand connections after them.
    return sorted(found)


def _address(digits: str) -> str:
    """An address as /proc/net prints it: words of 32 bits in the byte order of the host."""
    parsed = ipaddress.ip_address(
        b"".join(int(digits[at : at + 8], 16).to_bytes(4, sys.byteorder) for at in range(0, len(digits), 8))
    )
    return "0.0.0.0" if parsed.is_unspecified else str(getattr(parsed, "ipv4_mapped", None) or parsed)  # noqa: S104 - nothing is bound


def _table(name: str, *, heading: bool = True) -> list[list[str]]:
    return [
        line.split()
        for line in (_files.read_file(f"/proc/net/{name}") or b"")
        .decode("utf-8", "replace")
        .splitlines()[int(heading) :]
    ]


def silent(targets: Iterable[str], *, port: int, timeout: float) -> set[str]:
    """Those of the addresses that do not answer a TCP connection. A refusal is an answer: it has travelled both ways."""
    left = set(targets)
    with contextlib.ExitStack() as sockets, selectors.DefaultSelector() as waiting:
        for target in left:
            client = sockets.enter_context(socket.socket())
            client.setblocking(False)
            with contextlib.suppress(OSError):
                try:
                    client.connect((target, port))
                except BlockingIOError:
                    waiting.register(client, selectors.EVENT_WRITE, (client, target))
        end = time.monotonic() + timeout
        while waiting.get_map() and time.monotonic() < end:
            for key, _events in waiting.select(end - time.monotonic()):
                client, target = key.data
                waiting.unregister(client)
                if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) in (0, errno.ECONNREFUSED):
                    left.discard(target)
    return left


def inside(namespace: str, look: Callable[[], Result]) -> Result:
    """Call a function in the network namespace of this file. Its sockets are in that namespace, but /proc/net is still that of the host."""
    # Not at the top: a run without changes does not get here, and a Python may be built without ctypes.
    import concurrent.futures
    import ctypes

    def enter() -> Result:
        with open(namespace, "rb") as file:
            # Python has os.setns only since 3.12.
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), _NETWORK_NAMESPACE):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), namespace)
        return look()

    # Only this thread changes its namespace.
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        return thread.submit(enter).result()
