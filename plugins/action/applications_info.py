# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module applications_info. It says which nodes lose their pods, and notes the results."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._action import _api
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._run_files import _applications, _run_folder
from ..plugin_utils._plan._run import _run_plan
from ..plugin_utils._settings._variables import _drain_settings, _expressions
from ..plugin_utils._state._pki import _authority

WAIT_SECONDS = 60


def _list_planned_batches(
    task_vars: Mapping[str, Any], settings: _drain_settings.DrainSettings
) -> list[dict[str, Any]]:
    """Return the batches of nodes whose pods the plan stops, with the options of each node."""
    plan = _run_plan.load()
    hosts = _cluster_topology.get_hosts(task_vars)
    batches: dict[int, dict[str, Any]] = {}
    for host in plan.changes.stop_pods:
        if step := plan.order.node_steps.get(host):
            node = hosts[host]["name"]
            batches.setdefault(step["batch"], {})[node] = {**settings.describe(node), "drained": step["drained"]}
    return list(batches.values())


class ActionModule(_api.ApiAction):
    """Run the module, and note its result for the summary. A cluster whose API is broken still has to be repaired."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            is_after = self._task.args.get("moment") == "after"
            result = self._read_after(task_vars) if is_after else self._read_before(task_vars)
        except (AnsibleError, _authority.AuthorityError, _expressions.ExpressionError) as error:
            result = {"failed": True, "msg": str(error)}
        if result.get("failed") or result.get("unreachable"):
            _applications.note_problem(str(result.get("msg")))
            return {"changed": False, "executions": result.get("executions", 0)}
        return result

    def _read_before(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            result = self._run(task_vars, timeout=0, batches=self._list_batches(task_vars))
            _applications.note_downtime(result.get("downtime") or {})
            return result
        if _applications.has_ready():
            return {"changed": False, "executions": 0}
        result = self._run(task_vars, timeout=0)
        if result.get("ready"):
            _run_folder.write(_applications.READY, result["ready"])
        return result

    def _read_after(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        timeout = float(self._task.args.get("wait_timeout", WAIT_SECONDS))
        result = self._run(task_vars, timeout=timeout, wait_ready=_run_folder.read(_applications.READY, []))
        _applications.note_not_ready(result.get("waiting") or ())
        return result

    def _list_batches(self, task_vars: Mapping[str, Any]) -> list[dict[str, Any]]:
        drains = self._task.args.get("drains")
        if drains is not None:
            return [{node["name"]: {**node, "drained": True} for node in drain["nodes"]} for drain in drains]
        of_play = _ansible.get_play_variable_names(self)
        settings = _drain_settings.DrainSettings(self._templar, task_vars, play_variables=of_play)
        batches = self._task.args.get("drained_nodes")
        if batches is None:
            return _list_planned_batches(task_vars, settings)
        return [{name: {**settings.describe(name), "drained": True} for name in batch} for batch in batches]

    def _run(self, task_vars: dict[str, Any], *, timeout: float, **options: Any) -> dict[str, Any]:
        arguments = {**self.build_arguments(task_vars), **options}
        return self.poll(arguments, task_vars=task_vars, timeout=timeout, merge=lambda _earlier, latest: latest)
