# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs podman as root, with runc. Its default, crun, does not start on machines that use both cgroup v1 and v2."""

from __future__ import annotations

import functools
import shutil

from . import apt, paths
from .process import as_root, run

# The PATH of an ordinary user lacks sbin.
SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin"
# With podman's own limits, setrlimit fails on some machines.
ULIMITS = ("--ulimit", "nofile=20000:20000", "--ulimit", "nproc=20000:20000")


@functools.cache
def find_runtime() -> str:
    """The runc of this machine, or else that of its distribution, unpacked into the cache. Installing it could remove Docker CE."""
    if shutil.which("runc", path=SYSTEM_PATH):
        return "runc"
    return str(apt.unpack("runc", cache=paths.cache()) / "usr/sbin/runc")


def build_podman_command(*words: str) -> list[str]:
    return as_root(["podman", "--runtime", find_runtime(), *words])


def podman(*words: str, check: bool = True, timeout: float | None = 180) -> str:
    return run(build_podman_command(*words), check=check, timeout=timeout).stdout
