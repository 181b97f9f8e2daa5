# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out whether this host has to reboot, and why."""

from __future__ import annotations

import glob
import os
import platform
import re
import time
from collections.abc import Collection
from typing import TYPE_CHECKING

from .._host import _files, _host, _processes

if TYPE_CHECKING:
    from .._host_observation import Reboot

RECORD = f"{_files.STATE_DIRECTORY}/reboot"
"""The playbook reboot writes the boot ID into this file on each host that it will reboot.

It deletes the file after the last step of the host. A run with a window writes L(FINISHED) instead, and deletes the
files when no host is left.
"""
FINISHED = "finished"

UPDATED_PACKAGE = re.compile(r"^ +\* (\S+)$", re.MULTILINE)
KERNEL = "/boot/vmlinuz-"

SYSTEM_CODE = re.compile(r"(/usr)?/(s?bin/[^/]+|lib(64)?/.+\.so[.\d]*)")
"""Binaries and libraries of the distribution. The playbook site looks after the binaries of the collection."""


def observe(root: str = "", *, components: Collection[str] = ()) -> Reboot:
    """Return the section C(reboot) of an observation, for a host with these components. Paths are below C(root)."""
    packages = _list_debian_packages(root) or _list_dnf_packages()
    reasons = [f"updated packages need it: {', '.join(packages)}"] if packages else []
    reasons += [f"kernel {kernel} was installed after the last boot" for kernel in _list_new_kernels(root)]
    if not reasons and os.path.exists(f"{root}/run/reboot-required"):
        reasons = ["/run/reboot-required exists"]
    reasons += _find_replaced_code(components)
    recorded = _files.read_text(f"{root}{RECORD}").strip()
    return build_section(reasons, recorded=recorded, boot=_processes.read_boot_id())


def build_section(reasons: list[str], *, recorded: str, boot: str) -> Reboot:
    """Tell from the content of the record how far a run has got with the host."""
    section: Reboot = {
        "reasons": reasons,
        "planned": recorded == boot,
        "rebooted": recorded not in ("", boot, FINISHED),
        "boot": boot,
    }
    if recorded == FINISHED:
        section["finished"] = True
    return section


def _find_replaced_code(components: Collection[str]) -> list[str]:
    """Return a reason if components run code that an update has replaced. needrestart leaves them alone."""
    outdated = set()
    files = set()
    for pid in _processes.list_pids():
        service = _processes.find_service(pid)
        if service not in components:
            continue
        for path in filter(SYSTEM_CODE.fullmatch, _processes.find_deleted_code(pid)):
            outdated.add(service)
            files.add(os.path.basename(path))
    if not outdated:
        return []
    return [f"processes of {', '.join(sorted(outdated))} still use the replaced {', '.join(sorted(files))}"]


def _list_debian_packages(root: str) -> list[str]:
    """List the packages that asked for a reboot when they were installed. The file may repeat them."""
    listed = _files.read_file(f"{root}/run/reboot-required.pkgs") or b""
    return sorted(set(listed.decode("utf-8", "replace").split()))


def _list_dnf_packages() -> list[str]:
    """Ask dnf for the packages that were updated after the last boot and need a reboot."""
    try:
        # Its exit code does not tell a needed reboot from an error, such as a missing plugin.
        listed = _host.run(["dnf", "--quiet", "needs-restarting", "--reboothint"], check=False, timeout=120)
    except _host.HostError:
        return []
    return UPDATED_PACKAGE.findall(listed.out)


def _list_new_kernels(root: str) -> list[str]:
    """List the kernels that were installed after the last boot.

    Older ones do not count, because the host may be configured to boot another one.
    """
    booted = time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)
    # A package manager sets the time of the last modification to that of the package.
    new_images = [path for path in glob.glob(f"{root}{KERNEL}*") if os.stat(path).st_ctime > booted]
    releases = [path[len(root + KERNEL) :] for path in new_images]
    return sorted(release for release in releases if release != platform.release())
