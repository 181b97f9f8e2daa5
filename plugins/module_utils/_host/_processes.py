# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what /proc says about the processes of a host."""

from __future__ import annotations

import os
import re
import time

from . import _files

# Positions in /proc/PID/stat, counted from the field after the name of the process.
_STAT_PARENT_PID = 1
_STAT_START_TICKS = 19  # clock ticks between the boot of the kernel and the start of the process


def list_pids() -> list[int]:
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def read_environment(pid: int) -> dict[str, str]:
    """Return the environment that a process was started with; empty if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/environ") or b""
    entries = content.decode("utf-8", "replace").split("\0")
    return dict(entry.split("=", 1) for entry in entries if "=" in entry)


def read_arguments(pid: int) -> list[str]:
    """Return the command line of a process, which may have secrets; empty if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/cmdline") or b""
    return content.decode("utf-8", "replace").split("\0")[:-1]


def read_parent_pid(pid: int) -> int:
    """Return the ID of the parent process, or 0 if the process has ended."""
    return _read_stat_field(pid, _STAT_PARENT_PID) or 0


def list_cgroup(member: int) -> list[int]:
    """Return all processes in the cgroup of a process."""
    cgroup = _files.read_file(f"/proc/{member}/cgroup")
    return [pid for pid in list_pids() if _files.read_file(f"/proc/{pid}/cgroup") == cgroup]


def read_binary_path(pid: int) -> str:
    """Return the path of the binary of a process, even if that file was deleted; empty if the process has ended."""
    try:
        return os.readlink(f"/proc/{pid}/exe").removesuffix(" (deleted)")
    except OSError:
        return ""


def read_name(pid: int) -> str:
    """Return the first 15 characters of the name of the binary or script; empty if the process has ended."""
    return _read_proc_file(pid, "comm").strip()


def find_service(pid: int) -> str:
    """Return the systemd service that a process belongs to, without C(.service); empty if there is none."""
    # A pod may run a systemd with services of its own. These are below a scope.
    match = re.search(r"(?m):(?:/[^/\n]+\.slice)+/([^/\n]+)\.service$", _read_proc_file(pid, "cgroup"))
    return match[1] if match else ""


def find_deleted_code(pid: int) -> set[str]:
    """Return the paths of the binaries and libraries that a process runs, and that were replaced or deleted since."""
    paths = re.findall(r"(?m)^\S+ ..x. \S+ \S+ \d+ +(/.+) \(deleted\)$", _read_proc_file(pid, "maps"))
    # The kernel may show the temporary name that dpkg or rpm gave the file.
    return {re.sub(r"(\.dpkg-\w+|;[0-9a-f]+)$", "", path) for path in paths}


def _read_proc_file(pid: int, file: str) -> str:
    try:
        with open(f"/proc/{pid}/{file}", encoding="utf-8", errors="replace") as stream:
            return stream.read()
    except OSError:
        return ""


def is_replaced(pid: int, digests: _files.DigestCache) -> bool:
    """Whether the binary of a process was replaced on disk by a file with other content."""
    running = f"/proc/{pid}/exe"
    path = read_binary_path(pid)
    try:
        return not os.path.samefile(running, path) and digests.get_digest(running) != digests.get_digest(path)
    except OSError:
        return False


def _read_stat_field(pid: int, position: int) -> int | None:
    """Return a number from /proc/PID/stat, or None if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/stat")
    if not content:
        return None
    # The name is in parentheses, and may itself have spaces and parentheses.
    fields = content.rsplit(b")", 1)[1].split()
    return int(fields[position])


def read_boot_id() -> str:
    """Return a text that changes with each boot.

    The ID of the kernel alone stays the same if a container boots, so the start of the first process is part of it.
    """
    kernel_boot_id = _files.read_file("/proc/sys/kernel/random/boot_id") or b""
    init_start_ticks = _read_stat_field(1, _STAT_START_TICKS)
    return f"{kernel_boot_id.decode().strip()} {init_start_ticks}"


def read_start_time(pid: int) -> float | None:
    """Return the start time of a process, in seconds since the epoch; None if the process has ended."""
    ticks = _read_stat_field(pid, _STAT_START_TICKS)
    if ticks is None:
        return None
    boot_time = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    return boot_time + ticks / os.sysconf("SC_CLK_TCK")
