# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the timers of the control node that renew certificates and make backups.

A timer is known by its command, because its name is a setting, and may belong to another cluster.
"""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _units


@dataclasses.dataclass(frozen=True)
class Timers:
    """The name of the timer for each job; empty if there is none."""

    renewal: str = ""
    backup: str = ""


def find_timers(sources: Sequence[str]) -> Timers:
    """Return the timers for the inventory with these sources."""
    try:
        commands = _units.read_timer_commands()
    except _host.HostError:
        # The control node has no systemd, or it does not run.
        return Timers()
    return select_timers(commands, sources)


def select_timers(commands: Mapping[str, str], sources: Sequence[str]) -> Timers:
    def select(playbook: str) -> str:
        for name, command in commands.items():
            if f" quorate.kubernetes.{playbook} " in command and _uses_inventory(command, sources):
                return name
        return ""

    return Timers(renewal=select("renew_certificates"), backup=select("backup"))


def _uses_inventory(command: str, sources: Sequence[str]) -> bool:
    """Whether a command has the inventory of this run. One may name a directory, and the other a file in it."""
    # Further sources are often shared by several clusters, so each one has to be there.
    patterns = [
        rf"[= ]({re.escape(path)}(/[^/ ]*)?|{re.escape(os.path.dirname(path))}/?) "
        for path in map(os.path.abspath, sources)
    ]
    return bool(patterns) and all(re.search(pattern, command) for pattern in patterns)


def describe_renewal(timer: str | None, *, remedy: str) -> str:
    return f"the timer {timer} renews them" if timer else f"no timer on this control node renews them: {remedy}"


def describe_backup(timer: str | None, *, remedy: str) -> str:
    if timer:
        return f"the timer {timer} takes them off the hosts"
    return f"no timer on this control node takes them off the hosts: {remedy}"
