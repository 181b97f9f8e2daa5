# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of all modules that need no data from the control node. meta/runtime.yml lists them."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _results
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _plan_file, _preview


class ActionModule(_host_action.HostAction):
    """Run the module of the task."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        result.update(self._execute_module(task_vars=task_vars))
        # The stage preview runs only modules here that change the data of etcd.
        if result.get("changed") and (notes := _preview.notes(task_vars or {})):
            name, details = self._task.action.rpartition(".")[2], result.get("plan") or ()
            notes.add(kind="etcd", name=name, action="set", content=self._task.args, details=details, host=_plan_file.CLUSTER)
        return _results.with_former_names(self._task.action, _preview.unreported(result, task_vars or {}))
