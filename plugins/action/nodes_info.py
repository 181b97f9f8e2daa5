# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module nodes_info. It sends a client certificate with the module."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._action import _api
from ..plugin_utils._common import _ansible

OPTIONAL_SECONDS = 90
"""The time limit of a query with C(required: false)."""


class ActionModule(_api.InfoAction):
    """Run the module with a client certificate."""

    GROUP = _api.NODE_OPERATORS

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        if any(boolean(self._task.args.get(option, False)) for option in ("volumes", "wave_limits")):
            # The operators of nodes may not list volumes, and a run has to read them before it changes any RBAC rule.
            self.GROUP = _api.INSTALLER_GROUP
        if boolean(self._task.args.get("required", True)):
            return super().perform(task_vars)
        try:
            with _ansible.limit_time(OPTIONAL_SECONDS):
                result = super().perform(task_vars)
        except (AnsibleError, _ansible.NoAnswer) as error:
            result = {"msg": str(error) or "The master does not answer."}
        if "nodes" in result:
            return result
        return {"changed": False, "problem": result.get("msg"), "executions": result.get("executions", 0)}
