# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the lock that prevents two runs on the same inventory at the same time.

It protects the files of this folder. The other files here are the lock of the cluster. The lock file names the process of Ansible
and its start time. The lock ends with that process, even if the process is killed.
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

NAME = ".quorate-run"
PROC = Path("/proc")
UNKNOWN = "unknown"
"""The start time of a process that exists, if the system does not show it."""


def acquire(folder: Path, *, process: int) -> str:
    """Take the lock of an inventory directory for a process. Return why it could not be taken, or an empty text.

    A read-only directory has no lock, so that users without write permission can run playbooks.
    """
    with exclusive(folder):
        return _take(folder, process=process)


def _take(folder: Path, *, process: int) -> str:
    path = folder / NAME
    try:
        holder = json.loads(path.read_text("utf-8"))
    except (OSError, ValueError):
        holder = {}
    pid = holder.get("process") if isinstance(holder, dict) else None
    if isinstance(pid, int) and pid > 0 and pid != process and still_runs(pid, since=holder.get("started")):
        return (
            f"Another run is at work on {folder}: process {pid} of {holder.get('user')} on this machine, since {holder.get('since')} "
            f"({path}). Wait for that run or stop it, and then run again. Nothing was changed."
        )
    own = {"process": process, "started": started(process), "user": user(), "since": now()}
    try:
        temporary = path.with_name(f"{NAME}.{process}")
        temporary.write_text(json.dumps(own), "utf-8")
        temporary.replace(path)
    except OSError:
        return ""  # An inventory in a read-only folder has no lock.
    return ""


@contextlib.contextmanager
def exclusive(folder: Path | str) -> Iterator[None]:
    """Let only one process at a time read and write the lock file, or the records. Some file systems do not support this."""
    try:
        descriptor = os.open(folder, os.O_RDONLY)
    except OSError:
        yield
        return
    try:
        with contextlib.suppress(OSError):
            fcntl.flock(descriptor, fcntl.LOCK_EX)
        yield
    finally:
        os.close(descriptor)


def now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def user() -> str:
    try:
        return getpass.getuser()
    except (KeyError, OSError):
        return f"user {os.getuid()}"  # a container may run with a user that has no name


def still_runs(process: int, *, since: object) -> bool:
    """Whether a process is the one that took the lock. Without start times, any process with its ID counts."""
    found = started(process)
    return bool(found) and (found == since or UNKNOWN in (found, since))


def started(process: int) -> str:
    """Start time of a process, in a form that is only compared. Empty if there is no such process."""
    try:
        os.kill(process, 0)
    except (ProcessLookupError, OverflowError):
        return ""
    except PermissionError:
        pass  # it belongs to another user
    try:
        fields = (PROC / f"{process}/stat").read_text("utf-8").rpartition(")")[2].split()
        # A process that was killed is a zombie until its parent has noticed.
        return "" if fields[0] == "Z" else fields[19]
    except (OSError, IndexError):
        return _started_by_ps(process) or UNKNOWN


def _started_by_ps(process: int) -> str:
    """For systems without /proc, such as macOS. Language and time zone are fixed, so that all users get the same text."""
    environment = {**os.environ, "LC_ALL": "C", "TZ": "UTC"}
    try:
        done = subprocess.run(["ps", "-o", "lstart=", "-p", str(process)], env=environment, capture_output=True, text=True, check=False)
    except OSError:
        return ""
    return done.stdout.strip()


def this_run() -> int:
    """Process ID of Ansible. Action plugins run in a child process."""
    return os.getppid()
