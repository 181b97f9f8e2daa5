# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the interfaces of Ansible that are not documented."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible import context
from ansible.plugins.action import ActionBase


def raw_variables(hostvars: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    """The variables of a host without templating, which would take 40 ms. Empty for an unknown host."""
    found = getattr(hostvars, "raw_get", hostvars.get)(name)
    return found if isinstance(found, Mapping) else {}


def command_line() -> Mapping[str, Any]:
    """The options of ansible-playbook."""
    return context.CLIARGS


def add_to_groups(action: ActionBase, host: str, *, groups: Sequence[str], variables: Mapping[str, Any]) -> dict[str, Any]:
    """Add a host to groups, and set its variables. Returns what the result of the task needs for it. Only for options that users ask for."""
    if hasattr(action, "add_host"):  # since 2.21, marked as experimental
        action.add_host(host, host_vars=dict(variables), parent_group_names=[*groups])
        return {}
    # Without C(refresh), Ansible adds the host to the groups again after C(meta: refresh_inventory).
    return {"add_host": {"host_name": host, "groups": [*groups], "host_vars": dict(variables)}, "refresh": True}
