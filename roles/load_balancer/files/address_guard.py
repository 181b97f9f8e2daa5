# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs keepalived, and tells it whether this master may have the virtual address.

usage: address_guard.py SETTINGS COMMAND ...

With VRRP alone, each master that hears no other one takes the address. So a cut link, a firewall or an outdated list of peers would put it in two places.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import http.client
import json
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Collection, Sequence
from pathlib import Path

FAULT = Path("/run/api-virtual-address/fault")
CA = "/etc/kubernetes/pki/ca-chain.crt"
VRRP = 112

# Seconds. keepalived advertises every 2, and takes over after 6. So it acts 4 seconds after a cut at the earliest.
PAUSE, TIMEOUT, REACHABLE_FOR, HEARD_FOR = 0.5, 1.0, 2.5, 4.5


@dataclasses.dataclass(frozen=True)
class View:
    """What this master knows.

    Attributes:
        reachable: the other masters whose hosts answer.
        ready: the masters whose API servers are ready.
        has_silent_holder: whether another host has the address, and sends no advertisements here.
    """

    reachable: Collection[str]
    ready: Collection[str]
    has_silent_holder: bool = False


def objection(view: View, *, own: str, masters: Sequence[str]) -> str:
    """Why this master may not have the address; empty if it may."""
    side = {own, *view.reachable}
    # Of two equal halves, that with the first master wins.
    if 2 * len(side) + (masters[0] in side) <= len(masters):
        return "it does not reach a majority of the masters"
    if view.has_silent_holder:
        return "another host has it, and no VRRP (IP protocol 112) arrives from there"
    # If no API server is ready, as without a quorum of etcd, the address stays.
    if own not in view.ready and side.intersection(view.ready):
        return "its API server is not ready"
    return ""


class Check:
    """Repeats a check in a thread of its own, so that one that hangs delays no decision."""

    def __init__(self, check: Callable[[], object]) -> None:
        self._check = check
        self._passed_at = float("-inf")
        self.passes = False

    def start(self, *, pause: float = PAUSE) -> Check:
        threading.Thread(target=self._repeat, args=(pause,), daemon=True).start()
        return self

    def passed_within(self, seconds: float) -> bool:
        return time.monotonic() - self._passed_at < seconds

    def _repeat(self, pause: float) -> None:
        while True:
            try:
                self.passes = bool(self._check())
            except (OSError, http.client.HTTPException):
                self.passes = False
            if self.passes:
                self._passed_at = time.monotonic()
            time.sleep(pause)


def answers(address: str, port: int) -> bool:
    """Whether another host has this address. A refusal is an answer. Raises OSError if there is none."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as route:
        route.connect((address, port))
        if route.getsockname()[0] == address:
            return False
    with socket.socket() as client, contextlib.suppress(ConnectionRefusedError):
        client.settimeout(TIMEOUT)
        # Reset the connection instead of completing it, because the API server would log a failed TLS handshake.
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 0)
        client.connect((address, port))
    return True


class ApiServer:
    """Asks an API server over one connection. A new one reads the CAs again, so their rotation needs no restart."""

    def __init__(self, address: str, port: int) -> None:
        self._place = address, port
        self._connection: http.client.HTTPSConnection | None = None

    def is_ready(self) -> bool:
        connection = self._connection or http.client.HTTPSConnection(*self._place, timeout=3, context=self._context())
        self._connection = None
        connection.request("GET", "/readyz")
        response = connection.getresponse()
        response.read()
        self._connection = connection
        return response.status == 200

    def _context(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(CA)
        return context


def hears(advertisements: socket.socket, router_id: int) -> bool:
    """Wait for a packet of VRRP. Its second byte after the IP header is the ID."""
    packet = advertisements.recv(128)
    return packet[(packet[0] & 0xF) * 4 :][1:2] == bytes([router_id])


def watch(*, address: str, port: int, router_id: int, own: str, masters: Sequence[str]) -> Callable[[], View]:
    """Start all checks. Returns a function that gives their results."""
    hosts = {one: Check(functools.partial(answers, one, port)).start() for one in masters if one != own}
    servers = {one: Check(ApiServer(one, port).is_ready).start() for one in masters}
    holder = Check(functools.partial(answers, address, port)).start()
    heard = Check(functools.partial(hears, socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP), router_id)).start(pause=0)
    return lambda: View(
        reachable=[one for one, check in hosts.items() if check.passed_within(REACHABLE_FOR)],
        ready=[one for one, check in servers.items() if check.passes],
        has_silent_holder=holder.passes and not heard.passed_within(HEARD_FOR),
    )


def main(path: str, *command: str) -> str:
    settings = json.loads(Path(path).read_text(encoding="utf-8"))
    FAULT.write_text("1", encoding="ascii")
    view, last = watch(**settings), None
    keepalived = subprocess.Popen(command)
    while keepalived.poll() is None:
        time.sleep(0.1)
        reason = objection(view(), own=settings["own"], masters=settings["masters"])
        if reason != last:
            FAULT.with_suffix(".new").write_text("1" if reason else "0", encoding="ascii")
            FAULT.with_suffix(".new").replace(FAULT)
            sys.stderr.write(f"This master may not have the address: {reason}.\n" if reason else "This master may have the address.\n")
            last = reason
    return f"keepalived has ended with the code {keepalived.returncode}."


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
