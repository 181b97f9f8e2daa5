# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module applications_info. It says which nodes lose their pods, and notes the results."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils._problem import to_one_line
from ..plugin_utils._action import _api
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._run_files import _applications, _run_folder
from ..plugin_utils._plan._run import _run_plan
from ..plugin_utils._report import _accept_downtime
from ..plugin_utils._settings._variables import _drain_settings, _expressions
from ..plugin_utils._state._pki import _authority

WAIT_SECONDS = 300
MAX_SHOWN = 5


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


def _list_absent_nodes(topology: _cluster_topology.Topology) -> list[str]:
    """Return the nodes that are out for maintenance after this run."""
    playbook = _run_plan.load().cluster.playbook
    hosts = {*_cluster_topology.get_maintenance(topology), playbook.takes_out} - {playbook.brings_back}
    return [entry["name"] for host, entry in topology["hosts"].items() if host in hosts]


def _describe_failure(result: Mapping[str, Any]) -> str:
    """Return why a wait does not show that the applications run again. Empty if it does."""
    if result.get("failed") or result.get("unreachable"):
        return f"The run cannot tell whether the applications run again: {to_one_line(str(result.get('msg')))}"
    lines = [f"  {to_one_line(line)}" for line in result.get("waiting") or ()]
    if not lines:
        return ""
    if len(lines) > MAX_SHOWN:
        lines[MAX_SHOWN:] = [f"  and {len(lines) - MAX_SHOWN} more"]
    heading = "These applications ran before, and have not got their ready pods back within workers_drain_timeout:"
    return "\n".join([heading, *lines])


class ActionModule(_api.ApiAction):
    """Run the module, and note its result for the summary."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        moment = self._task.args.get("moment")
        if moment == "moved":
            return self._await_moved(task_vars)
        try:
            result = self._await_all(task_vars) if moment == "after" else self._read_before(task_vars)
        except (AnsibleError, _authority.AuthorityError, _expressions.ExpressionError) as error:
            result = {"failed": True, "msg": str(error)}
        if moment == "after" and (failure := _describe_failure(result)):
            _applications.note_failure(
                f"{failure}\nThe run has made all its changes, so do not repeat it for this. "
                "Check the applications with the playbook status, and repair them."
            )
        # A cluster whose API is broken still has to be repaired.
        if result.get("failed") or result.get("unreachable"):
            _applications.note_problem(str(result.get("msg")))
            return {"changed": False, "executions": result.get("executions", 0)}
        return result

    def _read_before(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        if self._task.check_mode:
            accepted = _cluster_topology.get_topology(task_vars)["accept_downtime"]
            result = self._run(task_vars, timeout=0, batches=self._list_batches(task_vars), accept_downtime=accepted)
            _applications.note_downtime(result.get("downtime") or {})
            return result
        if self._task.args.get("returning_node"):
            return self._expect_waiting(task_vars)
        if _applications.has_ready() and not self._task.args.get("abandoned_nodes"):
            return {"changed": False, "executions": 0}
        result = self._run(task_vars, timeout=0)
        _applications.note_abandoned(result.get("abandoned") or ())
        if result.get("ready") and not _applications.has_ready():
            _run_folder.write(_applications.READY, result["ready"])
        return result

    def _expect_waiting(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Let the end of the run wait for the pods that the maintenance has stopped."""
        result = self._run(task_vars, timeout=0)
        if result.get("ready"):
            _run_folder.write(_applications.READY, {**_run_folder.read(_applications.READY, {}), **result["ready"]})
        return result

    def _await_moved(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        before = _run_folder.read(_applications.READY, {})
        moved = {name: before[name] for name in self._task.args.get("moved") or () if name in before}
        if not moved:
            return {"changed": False, "executions": 0}
        result = self._await(task_vars, moved)
        failure = _describe_failure(result)
        if not failure:
            return result
        if result.get("missing"):
            accepted = _cluster_topology.get_topology(task_vars)["accept_downtime"]
            failure += f"\n{_accept_downtime.advise(result['missing'], accepted=accepted)}"
        return {"failed": True, "msg": failure, "executions": result["executions"]}

    def _await_all(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self._await(task_vars, _run_folder.read(_applications.READY, {}))
        states = {**result.get("missing", {}), **result.get("tolerated", {})}
        _applications.note_not_ready(f"{name}: {state}" for name, state in states.items())
        return result

    def _await(self, task_vars: dict[str, Any], before: Mapping[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        return self._run(
            task_vars,
            timeout=float(self._task.args.get("wait_timeout", WAIT_SECONDS)),
            wait_ready=before,
            accept_downtime=_applications.list_accepted(topology),
            absent_nodes=_list_absent_nodes(topology),
        )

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
