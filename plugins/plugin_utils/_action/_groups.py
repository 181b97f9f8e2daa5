# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: adds hosts to groups during a run.

Plays select their hosts by these groups, and not by a condition of each task. A play on an empty group costs nothing. A skipped task costs as much for
each host as one that runs.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

MASTERS = "masters_reachable"
"""Masters that were reachable in this run. One of them runs the modules that change other nodes."""

REBOOT_INTERRUPTED = "reboot_interrupted"
"""Hosts that an interrupted run of the playbook reboot has not finished."""


def add_to_groups(task_vars: Mapping[str, Any], groups: Iterable[str]) -> dict[str, Any]:
    """The part of a task's result that adds its host to groups for later plays. Empty names are ignored."""
    names = [name for name in groups if name]
    return add(str(task_vars["inventory_hostname"]), names, {}) if names else {}


def add(host: str, groups: Sequence[str], variables: Mapping[str, Any]) -> dict[str, Any]:
    """The part of a task's result that adds any host to groups for later plays, and sets variables of this host."""
    # Without C(refresh), Ansible adds the host to the groups again after C(meta: refresh_inventory).
    return {"add_host": {"host_name": host, "groups": [*groups], "host_vars": dict(variables)}, "refresh": True}
