# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: processes of a host."""

from __future__ import annotations

import os
import re
import time

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files


def every() -> list[int]:
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def environment(pid: int) -> dict[str, str]:
    """Environment that a process was started with; empty if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/environ") or b""
    pairs = (entry.split("=", 1) for entry in content.decode("utf-8", "replace").split("\0") if "=" in entry)
    return dict(pairs)


def arguments(pid: int) -> list[str]:
    """Its command line, which may have secrets; empty if the process has ended."""
    return (_files.read_file(f"/proc/{pid}/cmdline") or b"").decode("utf-8", "replace").split("\0")[:-1]


def parent(pid: int) -> int:
    """0 if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/stat")
    return int(content.rsplit(b")", 1)[1].split()[1]) if content else 0


def list_cgroup(member: int) -> list[int]:
    """All processes in the cgroup of a process."""
    cgroup = _files.read_file(f"/proc/{member}/cgroup")
    return [pid for pid in every() if _files.read_file(f"/proc/{pid}/cgroup") == cgroup]


def program(pid: int) -> str:
    """Path of the program that a process runs, even if that file was deleted; empty if the process has ended."""
    try:
        return os.readlink(f"/proc/{pid}/exe").removesuffix(" (deleted)")
    except OSError:
        return ""


def name(pid: int) -> str:
    """The first 15 characters of the name of its program or script; empty if the process has ended."""
    return _read(pid, "comm").strip()


def service(pid: int) -> str:
    """The systemd service that a process belongs to, without C(.service); empty if there is none."""
    # A pod may run a systemd with services of its own. These are below a scope.
    match = re.search(r"(?m):(?:/[^/\n]+\.slice)+/([^/\n]+)\.service$", _read(pid, "cgroup"))
    return match[1] if match else ""


def deleted_code(pid: int) -> set[str]:
    """Paths of the binaries and libraries that a process runs, and that were replaced or deleted since."""
    paths = re.findall(r"(?m)^\S+ ..x. \S+ \S+ \d+ +(/.+) \(deleted\)$", _read(pid, "maps"))
    # The kernel may show the temporary name that dpkg or rpm gave the file.
    return {re.sub(r"(\.dpkg-\w+|;[0-9a-f]+)$", "", path) for path in paths}


def _read(pid: int, file: str) -> str:
    try:
        with open(f"/proc/{pid}/{file}", encoding="utf-8", errors="replace") as stream:
            return stream.read()
    except OSError:
        return ""


def is_replaced(pid: int, digests: _files.Digests) -> bool:
    """Whether the path of the program of a process has other content by now."""
    running, path = f"/proc/{pid}/exe", program(pid)
    try:
        return not os.path.samefile(running, path) and digests.of(running) != digests.of(path)
    except OSError:
        return False


def _start_ticks(pid: int) -> int | None:
    """Start of a process, in clock ticks after the boot of the kernel; None if the process has ended."""
    content = _files.read_file(f"/proc/{pid}/stat")
    return int(content.rsplit(b")", 1)[1].split()[19]) if content else None


def boot_id() -> str:
    """A text that changes with each boot. The ID of the kernel alone stays the same if a container boots, so the start of the first process is part of it."""
    return f"{(_files.read_file('/proc/sys/kernel/random/boot_id') or b'').decode().strip()} {_start_ticks(1)}"


def started(pid: int) -> float | None:
    """Start time of a process, in seconds since the epoch; None if the process has ended."""
    ticks = _start_ticks(pid)
    if ticks is None:
        return None
    return time.time() - time.clock_gettime(time.CLOCK_BOOTTIME) + ticks / os.sysconf("SC_CLK_TCK")
