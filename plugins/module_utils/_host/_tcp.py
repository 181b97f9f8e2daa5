# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tries TCP connections to other hosts. Their kernels answer, so load does not matter."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import selectors
import socket
import sys
import termios
import time
from collections.abc import Collection, Iterable, Mapping
from typing import TYPE_CHECKING

SILENT = "silent"
REFUSED = "refused"
LOSES_LARGE = "loses_large"
OPEN = "open"
OUTCOMES = (SILENT, REFUSED, LOSES_LARGE, OPEN)
"""In the order of how far an attempt has got."""

MAX_SOCKETS = 500
"""A process may usually have 1024 open files."""
POLL_SECONDS = 0.01

# host_facts must load with Python 3.8, to report that it is too old.
if TYPE_CHECKING:
    Endpoint = tuple[str, int]  # an address and a port


def choose_best(outcomes: Iterable[str]) -> str:
    return max(outcomes, key=OUTCOMES.index)


def try_endpoints(endpoints: Collection[Endpoint], *, timeout: float, large: bool = False) -> dict[Endpoint, str]:
    """Connect once to each endpoint, and return the outcomes.

    With C(large), a connection is open only if a segment of the size that both ends have agreed on arrives.
    """
    outcomes = dict.fromkeys(endpoints, SILENT)
    unique = list(outcomes)
    for start in range(0, len(unique), MAX_SOCKETS):
        with contextlib.ExitStack() as sockets:
            clients = {}
            for endpoint in unique[start : start + MAX_SOCKETS]:
                # Without a route, this fails at once.
                with contextlib.suppress(OSError):
                    clients[endpoint] = _begin_connection(endpoint, sockets)
            errors = _await_connections(clients, timeout=timeout)
            connected = {endpoint: clients[endpoint] for endpoint, error in errors.items() if not error}
            outcomes.update({endpoint: REFUSED for endpoint, error in errors.items() if error == errno.ECONNREFUSED})
            outcomes.update(dict.fromkeys(connected, OPEN))
            if large:
                outcomes.update(dict.fromkeys(_find_lost_segments(connected, timeout=timeout), LOSES_LARGE))
    return outcomes


def _begin_connection(endpoint: Endpoint, sockets: contextlib.ExitStack) -> socket.socket:
    family = socket.AF_INET6 if ":" in endpoint[0] else socket.AF_INET
    client = sockets.enter_context(socket.socket(family))
    client.setblocking(False)
    with contextlib.suppress(BlockingIOError):
        client.connect(endpoint)
    return client


def _await_connections(clients: Mapping[Endpoint, socket.socket], *, timeout: float) -> dict[Endpoint, int]:
    """Return the error number of each attempt that ends in time; 0 if it has connected."""
    errors = {}
    deadline = time.monotonic() + timeout
    with selectors.DefaultSelector() as selector:
        for endpoint, client in clients.items():
            selector.register(client, selectors.EVENT_WRITE, endpoint)
        while selector.get_map() and time.monotonic() < deadline:
            for key, _events in selector.select(deadline - time.monotonic()):
                selector.unregister(key.fileobj)
                errors[key.data] = clients[key.data].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
    return errors


def _find_lost_segments(clients: Mapping[Endpoint, socket.socket], *, timeout: float) -> list[Endpoint]:
    """Send one full segment on each connection. Return the endpoints that neither acknowledge nor reset it.

    The kernel would hand several segments to a virtual interface as one packet, for which no MTU counts.
    """
    pending = {}
    for endpoint, client in clients.items():
        with contextlib.suppress(OSError):
            client.send(bytes(client.getsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG)))
            pending[endpoint] = client
    deadline = time.monotonic() + timeout
    while pending and time.monotonic() < deadline:
        time.sleep(POLL_SECONDS)
        pending = {endpoint: client for endpoint, client in pending.items() if _awaits_acknowledgement(client)}
    return list(pending)


def _awaits_acknowledgement(client: socket.socket) -> bool:
    if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
        return False
    # For sockets, this request is SIOCOUTQ.
    unacknowledged = fcntl.ioctl(client, termios.TIOCOUTQ, bytes(4))
    return int.from_bytes(unacknowledged, sys.byteorder) > 0
