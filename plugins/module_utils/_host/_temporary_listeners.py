# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: listens on the ports of components that are not installed yet.

Other hosts connect in later tasks, so a process stays in the background. It holds the lock of FILE, and ends when this
file is deleted or its time is over.
"""

from __future__ import annotations

import contextlib
import json
import os
import select
import socket
import time
from collections.abc import Iterable, Sequence
from typing import TextIO

from . import _files, _host

FILE = "/run/quorate-listeners.json"
POLL_SECONDS = 0.05
STOP_SECONDS = 30.0


def start(address: str, ports: Iterable[int], *, seconds: float) -> None:
    """Replace the listeners. A port that is in use is left out."""
    stop()
    with contextlib.ExitStack() as stack:
        servers = []
        for port in ports:
            with contextlib.suppress(OSError):
                # It sets SO_REUSEADDR, so closed connections do not keep the component from the port.
                server = socket.create_server((address, port), backlog=socket.SOMAXCONN)
                servers.append(stack.enter_context(server))
        if not servers:
            return
        file = stack.enter_context(open(FILE, "x", encoding="utf-8"))
        _files.try_lock(file)
        json.dump([server.getsockname()[1] for server in servers], file)
        file.flush()
        if os.fork() == 0:
            try:
                _detach(keep=[file.fileno(), *(server.fileno() for server in servers)])
                _serve(servers, file, seconds=seconds)
            finally:
                # The child must not go on with the module.
                os._exit(0)


def _detach(*, keep: Sequence[int]) -> None:
    """Leave the session, and close its pipes. Otherwise the task would wait for this process."""
    os.setsid()
    os.chdir("/")
    for descriptor in map(int, os.listdir("/proc/self/fd")):
        if descriptor not in keep:
            with contextlib.suppress(OSError):
                os.close(descriptor)


def _serve(servers: Sequence[socket.socket], file: TextIO, *, seconds: float) -> None:
    deadline = time.monotonic() + seconds
    for server in servers:
        server.setblocking(False)
    while os.fstat(file.fileno()).st_nlink:
        if time.monotonic() > deadline:
            os.unlink(FILE)
        waiting, _writable, _failed = select.select(servers, [], [], POLL_SECONDS)
        for server in waiting:
            with contextlib.suppress(OSError):
                server.accept()[0].close()
    # Before the lock is released, for which stop waits.
    for server in servers:
        server.close()


def stop() -> None:
    """End the listeners, and wait until their ports are free."""
    with contextlib.suppress(FileNotFoundError), open(FILE, encoding="utf-8") as file:
        os.unlink(FILE)
        if not _host.wait_until(lambda: _files.try_lock(file), timeout=STOP_SECONDS, poll=POLL_SECONDS):
            raise _host.HostError(f"The process that listens on the ports {file.read()} does not end.")


def read_ports() -> list[int]:
    """Return the ports that have a temporary listener."""
    try:
        with open(FILE, encoding="utf-8") as file:
            return [] if _files.try_lock(file) else list(json.load(file))
    except (OSError, ValueError):
        return []
