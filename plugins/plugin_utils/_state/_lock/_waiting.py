# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets the playbooks that timers run wait for the run lock.

A run holds no part of the lock while it waits, so it hinders nobody. Afterwards it has to check the inventory again,
because the other run may have changed the keys and the records.
"""

from __future__ import annotations

import contextlib
import os
import socket
import time
from collections.abc import Callable
from pathlib import Path

from ..._common._run_files import _run_folder
from . import _claim, _run_lock

DEADLINE_FILE = "lock_deadline"

DIRECTORY_POLL_SECONDS = 1
REBOOT_SECONDS = 15 * 60
"""A host that stops answering counts as locked for so long, because the other run may be rebooting it."""
RETURN_SECONDS = 3 * _claim.RENEWAL_SECONDS
"""A reboot deletes the claims of a host. Within this time after it, a run that lives has put its claim back."""
WORK_SECONDS = 3600
"""The time that systemd leaves a timer's run after it has waited, as TimeoutStartSec does without a wait."""


class MustWait(Exception):
    """Another run of this machine has the cluster directory, and this one has time to wait."""

    def __init__(self, other_run: str, directory: Path) -> None:
        super().__init__(other_run)
        self.directory = directory


def give_way(directory: str, *, process: int) -> None:
    """Raise MustWait if another run has the cluster directory, unless this run may not wait."""
    if not directory or not get_seconds_left():
        return
    if other_run := _run_lock.describe_other_run(Path(directory), process=process):
        raise MustWait(other_run, Path(directory))


def set_timeout(seconds: float) -> None:
    """Set how long this run may wait in all. Only the first call counts."""
    if _run_folder.read(DEADLINE_FILE) is None:
        _run_folder.write(DEADLINE_FILE, time.monotonic() + seconds)


def get_seconds_left() -> float:
    deadline = _run_folder.read(DEADLINE_FILE)
    return max(0.0, deadline - time.monotonic()) if deadline else 0.0


def describe(other_run: str) -> str:
    minutes = max(1, round(get_seconds_left() / 60))
    return f"{other_run}. This run waits for it, for up to {minutes} min (cluster_lock_timeout)."


def wait_for_directory(directory: Path, *, process: int) -> None:
    """Wait until no other run of this machine has the cluster directory, or until the time is over."""
    while _run_lock.describe_other_run(directory, process=process) and get_seconds_left():
        _pause(DIRECTORY_POLL_SECONDS)


def wait_for_host(look: Callable[[], _claim.Answer]) -> None:
    """Wait until the other run has released its claim on a host, or until the time is over."""
    held_at = time.monotonic()
    free_at = held_at
    while get_seconds_left():
        _pause(_claim.RENEWAL_SECONDS)
        answer = look()
        now = time.monotonic()
        if answer.holder:
            held_at = now
            free_at = now
        elif answer.error and now - held_at < REBOOT_SECONDS:
            free_at = now + RETURN_SECONDS
        elif now >= free_at:
            return


def _pause(seconds: float) -> None:
    _extend_service_timeout()
    time.sleep(min(seconds, get_seconds_left()))


def _extend_service_timeout() -> None:
    """Tell systemd that the wait does not count for the time limit of the service. See sd_notify(3)."""
    address = os.environ.get("NOTIFY_SOCKET")
    if not address:
        return
    if address.startswith("@"):
        address = "\0" + address[1:]
    with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as connection:
        connection.sendto(f"EXTEND_TIMEOUT_USEC={WORK_SECONDS * 1_000_000}".encode(), address)
