# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: messages about kernel modules that cannot be loaded, for playbooks and pools."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

# Without the release, dnf would install the modules of a newer kernel.
INSTALL_ADVICE = (
    "Install kernel-modules-extra-$(uname -r) on RHEL and its relatives, or linux-modules-extra-$(uname -r) on Ubuntu. "
    "After an update of the kernel, reboot"
)

REMEDIES = {
    "absent": f"its kernel does not have it. {INSTALL_ADVICE}",
    "forbidden": "a file in /etc/modprobe.d forbids it. Remove its lines 'install' and 'blacklist'",
    "locked": "kernel.modules_disabled is 1. List it in /etc/modules-load.d, and reboot",
}


def describe_problems(unloadable: Mapping[str, str]) -> Iterator[str]:
    """Yield a message for each module. C(unloadable) maps its name to a key of C(REMEDIES)."""
    for name, reason in unloadable.items():
        remedy = REMEDIES.get(reason, REMEDIES["absent"])
        yield f"It cannot load the kernel module {name} (node_modules): {remedy}."
