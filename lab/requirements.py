# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks whether this machine can run a cluster, before anything is installed or built."""

from __future__ import annotations

import dataclasses
import os
import shutil
from pathlib import Path

from . import platform
from .paths import Cache
from .process import LabError, as_root, last_lines, print_status, run

GIB = 2**30
MEMORY_GIB = 8
DISK_GIB = 20
# The kernel reports less memory than the machine has, because it keeps some for itself.
USABLE_MEMORY_SHARE = 0.9

USE_VIRTUAL_MACHINE = "Use a virtual machine with Debian 12: see 'Try it on one machine' in docs/get-started.md"


@dataclasses.dataclass(frozen=True)
class Resources:
    """What this machine offers. Sizes are in bytes."""

    memory: int
    free_disk: int


def check(cache: Cache) -> None:
    """Fail if the lab cannot run here. Little memory or disk space gives a warning, because a small inventory may fit."""
    if not Path("/etc/debian_version").exists():
        raise LabError(f"this machine does not run Debian, whose packages the lab installs. {USE_VIRTUAL_MACHINE}")
    platform.architecture()
    _check_privileges()
    warnings = list_warnings(_measure_resources(cache))
    for warning in warnings:
        print_status(f"Warning: {warning}")
    if not warnings:
        print_status("This machine has the privileges, memory and disk space for a cluster.")


def list_warnings(resources: Resources) -> list[str]:
    """Describe what the machine lacks for the default inventory."""
    warnings = []
    if resources.memory < MEMORY_GIB * GIB * USABLE_MEMORY_SHARE:
        warnings.append(
            f"this machine has {resources.memory / GIB:.1f} GiB of memory, and five hosts need {MEMORY_GIB} GiB. "
            "Add memory, or choose fewer hosts with INVENTORY=path."
        )
    if resources.free_disk < DISK_GIB * GIB:
        warnings.append(
            f"{resources.free_disk / GIB:.1f} GiB of disk space are free, and a first run needs {DISK_GIB} GiB "
            "in ~/.cache and /var/lib/containers. Free some space if the run fails."
        )
    return warnings


def _check_privileges() -> None:
    if os.geteuid() != 0 and not shutil.which("sudo"):
        raise LabError("the containers belong to root, and sudo is not installed. Install sudo, or run this as root")
    # Root in an unprivileged container may not create namespaces.
    result = run(as_root(["unshare", "--mount", "--net", "--pid", "--fork", "true"]), check=False)
    if result.returncode != 0:
        raise LabError(
            f"cannot create containers as root on this machine ({last_lines(result.stderr, 1)}). {USE_VIRTUAL_MACHINE}"
        )


def _measure_resources(cache: Cache) -> Resources:
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    free_disk = min(_measure_free_space(cache.root), _measure_free_space(Path("/var/lib/containers")))
    return Resources(memory=memory, free_disk=free_disk)


def _measure_free_space(directory: Path) -> int:
    while not directory.exists():
        directory = directory.parent
    return shutil.disk_usage(directory).free
