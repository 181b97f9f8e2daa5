# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets a program judge its new configuration before that takes effect."""

from __future__ import annotations

import os

from .. import _failure_cause
from .._host import _host
from . import _unit_file

ARGUMENTS = {
    "containerd": ("config", "dump"),
    "kube-scheduler": ("--secure-port=0", "--write-config-to=/dev/null"),
}
"""With these, a program reads its configuration and ends.

kubelet, etcd and the API server have no such mode. kube-proxy restarts by itself as soon as its file changes.
"""


def find_objection(unit: str) -> str:
    """Return why the program of a unit refuses its configuration; empty if it does not, or cannot be asked."""
    command = _unit_file.parse_command(unit)
    arguments = ARGUMENTS.get(os.path.basename(command[0])) if command else None
    if not arguments:
        return ""
    # Its standard output is the configuration, which may have passwords.
    result = _host.run([*command, *arguments], check=False)
    if not result.code:
        return ""
    lines = result.err.splitlines()
    return "\n".join(_failure_cause.find_causes(lines) or lines[-1:]) or f"exit code {result.code}"


def find_lost_traffic(unit: str) -> str:
    """Let the program of pod-source-check count what it would drop. Return the pods that would lose traffic, if any."""
    command = _unit_file.parse_command(unit)
    if not command:
        return "The command of its unit is not plain text, so nothing can be counted."
    return _host.run([*command, "--count"], timeout=120).out.strip()
