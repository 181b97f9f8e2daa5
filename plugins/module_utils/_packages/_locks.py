# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the processes that hold a lock of the package manager, and waits for them.

apt can wait only for the locks of dpkg, and not for those of its lists and archives. dnf waits without a limit.
"""

from __future__ import annotations

import fcntl
import re
import struct
import time
from collections.abc import Callable, Sequence

from .._host import _files, _host, _processes

TIMEOUT = 1800
"""Seconds to wait by default. The first automatic update of a new server may have months to catch up on."""

REPORT_SECONDS = 20

MAX_ATTEMPTS = 5
"""Another process may take a lock between the wait and the command."""

FCNTL_LOCKS = (
    "/var/lib/dpkg/lock-frontend",
    "/var/lib/dpkg/lock",
    "/var/lib/apt/lists/lock",
    "/var/cache/apt/archives/lock",
    "/var/lib/rpm/.rpm.lock",
)
PID_FILES = ("/var/lib/dnf/rpmdb_lock.pid", "/var/cache/dnf/metadata_lock.pid", "/var/cache/dnf/download_lock.pid")

LOCK_ERROR = re.compile(r"Could not get lock|Failed to lock apt|locked by|lockfile is held|transaction lock")
"""What apt, dpkg, dnf, rpm and their Ansible modules say about a lock that is taken."""

APT_ENVIRONMENT = {
    "APT_LISTCHANGES_FRONTEND": "none",
    "DEBIAN_FRONTEND": "noninteractive",
    # needrestart would restart the services whose libraries were upgraded.
    "NEEDRESTART_SUSPEND": "1",
}

FLOCK = struct.Struct("hhqqi4x")
"""struct flock of 64-bit Linux: type, whence, start, length and PID."""


def find_holders(root: str = "") -> list[str]:
    """Describe each process that holds a lock. The paths are below C(root)."""
    pids = {path: _query_lock(root + path) for path in FCNTL_LOCKS}
    pids.update({path: _read_pid_file(root + path) for path in PID_FILES})
    paths_by_pid: dict[int, list[str]] = {}
    for path, pid in pids.items():
        if pid is not None:
            paths_by_pid.setdefault(pid, []).append(path)
    return [f"{_describe_process(pid)} holds {', '.join(paths)}" for pid, paths in paths_by_pid.items()]


def _query_lock(path: str) -> int | None:
    """Return the PID that holds a lock. It does not take the lock, which could make an update fail."""
    try:
        with open(path, "rb") as file:
            answer = fcntl.fcntl(file, fcntl.F_GETLK, FLOCK.pack(fcntl.F_WRLCK, 0, 0, 0, 0))
    except OSError:
        return None
    lock_type, *_range, pid = FLOCK.unpack(answer)
    return None if lock_type == fcntl.F_UNLCK else int(pid)


def _read_pid_file(path: str) -> int | None:
    content = (_files.read_file(path) or b"").strip()
    if content.isdigit() and _processes.read_name(int(content)):
        return int(content)
    return None


def _describe_process(pid: int) -> str:
    """Name a process without its arguments, which may have the password of a proxy."""
    name = _processes.read_name(pid)
    if not name:
        return "another process"
    if service := _processes.find_service(pid):
        return f"{name} (PID {pid}, {service}.service)"
    return f"{name} (PID {pid})"


def watch_holders(seconds: float) -> list[str]:
    """Wait at most this long for the locks to become free, and return the remaining holders."""
    is_free = _host.wait_until(lambda: not find_holders(), timeout=seconds, poll=1)
    return [] if is_free else find_holders()


def wait(
    *,
    timeout: float = TIMEOUT,
    report: Callable[[str], None] | None = None,
    watch: Callable[[float], Sequence[str]] = watch_holders,
) -> None:
    """Wait until all locks are free. The control node passes a C(watch) that asks the host."""
    began = time.monotonic()
    holders = watch(0)
    while holders:
        waited = time.monotonic() - began
        cause = "; ".join(holders)
        if waited >= timeout:
            raise _host.HostError(
                f"The package manager is still locked after {waited:.0f} s: {cause}. "
                "Let that process finish, and run again. Do not delete the lock file."
            )
        if report:
            report(f"waiting for {waited:.0f} s: {cause}")
        holders = watch(min(REPORT_SECONDS, timeout - waited))


def run(command: Sequence[str], *, timeout: float = 60, report: Callable[[str], None] | None = None) -> None:
    """Run a command of the package manager on this host, once its locks are free. C(timeout) limits the command."""
    for attempt in range(1, MAX_ATTEMPTS + 1):
        wait(report=report)
        try:
            _host.run(command, stdin=b"", timeout=timeout, environment=APT_ENVIRONMENT)
        except _host.HostError as error:
            if attempt == MAX_ATTEMPTS or not LOCK_ERROR.search(str(error)):
                raise
        else:
            return
