# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the architecture, distribution and kernel of a host."""

from __future__ import annotations

import os
import platform
import sys
from typing import TYPE_CHECKING

from .. import _reservations
from . import _files

if TYPE_CHECKING:
    from .._host_observation import Kernel, Platform

ARCHITECTURES = {
    "x86_64": "amd64",
    "aarch64": "arm64",
    "armv7l": "arm",
    "ppc64le": "ppc64le",
    "s390x": "s390x",
    "riscv64": "riscv64",
}


def describe() -> Platform:
    """Return the section C(platform) of a host observation."""
    machine = platform.machine()
    # The 32-bit Raspberry Pi OS boots a 64-bit kernel, but has no libraries for 64-bit programs.
    if machine.endswith("64") and sys.maxsize < 2**32:
        machine = f"32-bit {machine}"
    return {
        "architecture": ARCHITECTURES.get(machine, machine),
        "kernel": platform.release(),
        "python": platform.python_version(),
        "hostname": platform.node(),
        "system": _describe_distribution(),
    }


def read_os_release() -> dict[str, str]:
    """Return the variables of /etc/os-release."""
    content = _files.read_file("/etc/os-release") or b""
    variables = {}
    for line in content.decode("utf-8", "replace").splitlines():
        name, _equals, value = line.partition("=")
        variables[name] = value.strip('"')
    return variables


def _describe_distribution() -> str:
    release = read_os_release()
    return f"{release.get('ID', 'unknown')} {release.get('VERSION_ID', '')}".strip()


def describe_kernel(features: list[str]) -> Kernel:
    """Return the section C(kernel) of a host observation. Each feature is a path or the name of a file system."""
    filesystems = (_files.read_file("/proc/filesystems") or b"").decode().split()
    controllers = _files.read_file("/sys/fs/cgroup/cgroup.controllers")
    # The kernel option cgroup_disable=memory proves nothing: on a Raspberry Pi, a later cgroup_enable overrides it.
    if controllers is None:
        cgroup_version = 1
        has_memory_cgroup = os.path.exists("/sys/fs/cgroup/memory")
    else:
        cgroup_version = 2
        has_memory_cgroup = b"memory" in controllers.split()
    swap_devices = (_files.read_file("/proc/swaps") or b"").splitlines()[1:]
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return {
        "features": {name: _has_feature(name, filesystems) for name in features},
        "modules": os.path.exists("/proc/modules"),
        "cgroup": cgroup_version,
        "swap": bool(swap_devices),
        "cpus": os.cpu_count() or 1,
        "memory": memory,
        "memory_class": _reservations.classify_memory(memory),
        "memory_cgroup": has_memory_cgroup,
    }


def _has_feature(name: str, filesystems: list[str]) -> bool:
    if name.startswith("/"):
        return os.path.exists(name)
    return name in filesystems
