# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the architecture, distribution and kernel of a host."""

from __future__ import annotations

import os
import platform
import sys
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils import _reservations
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Kernel, Platform

ARCHITECTURES = {
    "x86_64": "amd64",
    "aarch64": "arm64",
    "armv7l": "arm",
    "ppc64le": "ppc64le",
    "s390x": "s390x",
    "riscv64": "riscv64",
}


def describe() -> Platform:
    machine = platform.machine()
    # The 32-bit Raspberry Pi OS boots a 64-bit kernel, but has no libraries for 64-bit programs.
    if machine.endswith("64") and sys.maxsize < 2**32:
        machine = f"32-bit {machine}"
    return {
        "architecture": ARCHITECTURES.get(machine, machine),
        "kernel": platform.release(),
        "python": platform.python_version(),
        "hostname": platform.node(),
        "system": _distribution(),
    }


def os_release() -> dict[str, str]:
    lines = (_files.read_file("/etc/os-release") or b"").decode("utf-8", "replace").splitlines()
    return {name: value.strip('"') for name, _equals, value in (line.partition("=") for line in lines)}


def _distribution() -> str:
    release = os_release()
    return f"{release.get('ID', 'unknown')} {release.get('VERSION_ID', '')}".strip()


def kernel(features: list[str]) -> Kernel:
    filesystems = (_files.read_file("/proc/filesystems") or b"").decode().split()
    controllers = _files.read_file("/sys/fs/cgroup/cgroup.controllers")  # only with cgroups of version 2
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    return {
        "features": {name: os.path.exists(name) if name.startswith("/") else name in filesystems for name in features},
        "modules": os.path.exists("/proc/modules"),
        "cgroup": 1 if controllers is None else 2,
        "swap": len((_files.read_file("/proc/swaps") or b"").splitlines()) > 1,
        "cpus": os.cpu_count() or 1,
        "memory": memory,
        "memory_class": _reservations.classify_memory(memory),
        # The kernel option cgroup_disable=memory does not show it, because a later cgroup_enable=memory overrides it on a Raspberry Pi.
        "memory_cgroup": os.path.exists("/sys/fs/cgroup/memory")
        if controllers is None
        else b"memory" in controllers.split(),
    }
