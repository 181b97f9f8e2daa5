# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module builtin."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ..plugin_utils._action import _arguments, _host_action, _package_action, _printed_result
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._run_files import _executions, _journal

WITH_ACTION = ("command", "copy", "package", "reboot", "wait_for_connection")
WITHOUT_ACTION = ("file", "lineinfile", "ping", "slurp", "systemd_service")

ARGUMENT_SPEC: dict[str, Any] = {
    "arguments": {"type": "dict", "default": {}},
    "module": {"type": "str", "required": True, "choices": sorted(WITH_ACTION + WITHOUT_ACTION)},
}


class ActionModule(_package_action.PackageAction):
    """Run the action that Ansible would run for the module."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = _arguments.validate(self, ARGUMENT_SPEC)
        self.notes.task = dataclasses.replace(self.notes.task, module=given["module"])
        if given["module"] == "package":
            return self.run_when_unlocked(lambda: self._run_builtin(given, task_vars), task_vars)
        return self._run_builtin(given, task_vars)

    def list_causes(self, host: str) -> list[_journal.Key]:
        return [(host, *_journal.PACKAGES)] if self.notes.task.module in ("package", "command") else []

    def _run_builtin(self, given: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        module = f"ansible.builtin.{given['module']}"
        plugin = module if given["module"] in WITH_ACTION else "ansible.builtin.normal"
        action = _ansible.load_action(self, plugin, module=module, arguments=given["arguments"])
        for kind in (_executions.MODULE, _executions.COMMAND):
            _host_action.count_execution(self, kind=kind, name=module)
        variables = _host_action.with_silent_discovery(task_vars, delegate=self._task.delegate_to)
        try:
            result = _host_action.run_on_connection(self, lambda: action.run(task_vars=variables), variables=variables)
        finally:
            action.cleanup()
        result = _printed_result.hide_in_diff(result)
        return _host_action.with_allowed_facts(result, facts=frozenset(), shared=bool(self._task.run_once))
