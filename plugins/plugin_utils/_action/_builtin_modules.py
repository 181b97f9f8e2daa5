# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs a module of ansible.builtin on a host, and drops the facts that it returns.

A compromised host can add facts to any result, and by default Ansible makes each fact a variable that wins over the
inventory. So roles never call these modules directly.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Annotated, Any

from .._common import _ansible, _arguments
from .._common._run_files import _executions
from . import _host_action, _package_action, _printed_result

WITH_ACTION = ("command", "copy", "package", "reboot", "wait_for_connection")
WITHOUT_ACTION = ("file", "lineinfile", "ping", "slurp", "systemd_service")


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    module: Annotated[str, _arguments.Choices(WITH_ACTION + WITHOUT_ACTION)]
    arguments: Mapping[str, Any] = dataclasses.field(default_factory=dict)


def run(task: _package_action.PackageAction) -> dict[str, Any]:
    given = _arguments.parse(task.arguments, Arguments)
    task.notes.task = dataclasses.replace(task.notes.task, module=given.module)
    if given.module == "package":
        return task.run_when_unlocked(lambda: _run_action(task, given))
    return _run_action(task, given)


def _run_action(task: _package_action.PackageAction, given: Arguments) -> dict[str, Any]:
    """Run the action that Ansible would run for the module."""
    module = f"ansible.builtin.{given.module}"
    plugin = module if given.module in WITH_ACTION else "ansible.builtin.normal"
    action = _ansible.load_action(task, plugin, module=module, arguments=given.arguments)
    for kind in (_executions.MODULE, _executions.COMMAND):
        _host_action.count_execution(task, kind=kind, name=module)
    variables = _host_action.with_silent_discovery(task.variables, delegate=task._task.delegate_to)
    try:
        result = _host_action.run_on_connection(task, lambda: action.run(task_vars=variables), variables=variables)
    finally:
        action.cleanup()
    result = _printed_result.hide_in_diff(result)
    return _host_action.with_allowed_facts(result, facts=frozenset(), shared=bool(task._task.run_once))
