# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the local lock that prevents two runs on the same inventory at the same time.

It protects the files of the inventory directory, whereas the rest of this package locks the cluster. The lock file
names the process of Ansible and its start time. The lock ends with that process, even if the process is killed.
"""

from __future__ import annotations

import contextlib
import fcntl
import getpass
import json
import os
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

from ..._common import _git

NAME = ".quorate-run"
PROC = Path("/proc")
UNKNOWN = "unknown"
"""The start time of a process that exists, if the system does not show it."""


def acquire(directory: Path, *, process: int) -> str:
    """Take the lock of an inventory directory for a process. Return why it could not be taken, or an empty text.

    A read-only directory has no lock, so that users without write permission can run playbooks.
    """
    with lock_exclusively(directory):
        if other_run := describe_other_run(directory, process=process):
            return f"{other_run}. Wait for that run or stop it, and then run again. Nothing was changed."
        _git.ignore(directory, f"{NAME}*")
        _write_holder(directory / NAME, process=process)
    return ""


def release(directory: Path, *, process: int) -> None:
    """Give the lock back before the process ends, if it has it."""
    path = directory / NAME
    with lock_exclusively(directory):
        if _read_holder(path).get("process") == process:
            path.unlink()


def describe_other_run(directory: Path, *, process: int) -> str:
    """Say which other run has the lock. Return an empty text if none has."""
    path = directory / NAME
    holder = _read_holder(path)
    pid = holder.get("process")
    if isinstance(pid, int) and pid > 0 and pid != process and is_running(pid, start_time=holder.get("started")):
        return (
            f"Another run is at work on {directory}: process {pid} of {holder.get('user')} on this machine, "
            f"since {holder.get('since')} ({path})"
        )
    return ""


def _read_holder(path: Path) -> dict[str, object]:
    """Return the content of the lock file. A missing or damaged file counts as empty."""
    try:
        holder = json.loads(path.read_text("utf-8"))
    except (OSError, ValueError):
        return {}
    return holder if isinstance(holder, dict) else {}


def _write_holder(path: Path, *, process: int) -> None:
    holder = {"process": process, "started": read_start_time(process), "user": get_user_name(), "since": format_now()}
    temporary = path.with_name(f"{NAME}.{process}")
    with contextlib.suppress(OSError):  # The directory may be read-only.
        temporary.write_text(json.dumps(holder), "utf-8")
        temporary.replace(path)


@contextlib.contextmanager
def lock_exclusively(directory: Path | str) -> Iterator[None]:
    """Let one process at a time read and write the lock file or the records, if the file system supports that."""
    try:
        descriptor = os.open(directory, os.O_RDONLY)
    except OSError:
        yield
        return
    try:
        with contextlib.suppress(OSError):
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


def format_now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def get_user_name() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return f"user {os.getuid()}"  # A container may run with a user that has no name.


def is_running(process: int, *, start_time: object) -> bool:
    """Return whether the process that started at this time lives. Without times, any process with its ID counts."""
    actual = read_start_time(process)
    if not actual:
        return False
    return actual == start_time or UNKNOWN in (actual, start_time)


def read_start_time(process: int) -> str:
    """Return the start time of a process, in a form that is only compared. Empty if there is no such process."""
    try:
        os.kill(process, 0)
    except (ProcessLookupError, OverflowError):
        return ""
    except PermissionError:
        pass  # It belongs to another user.
    try:
        stat = (PROC / f"{process}/stat").read_text("utf-8")
        # The fields follow the name of the command, which is in parentheses and may have spaces.
        fields = stat.rpartition(")")[2].split()
        # A process that was killed is a zombie until its parent has noticed.
        is_zombie = fields[0] == "Z"
        return "" if is_zombie else fields[19]
    except (OSError, IndexError):
        return _read_start_time_with_ps(process) or UNKNOWN


def _read_start_time_with_ps(process: int) -> str:
    """Ask ps, for systems without /proc such as macOS. A fixed language and time zone give all users the same text."""
    environment = {**os.environ, "LC_ALL": "C", "TZ": "UTC"}
    try:
        result = subprocess.run(
            ["ps", "-o", "lstart=", "-p", str(process)], env=environment, capture_output=True, text=True, check=False
        )
    except OSError:
        return ""
    return result.stdout.strip()
