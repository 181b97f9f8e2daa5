# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module applications_info.

It says which nodes lose their pods, and notes the results.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils._problem import to_one_line
from ..._action import _api
from ..._common import _ansible
from ..._common._facts import _cluster_topology
from ..._common._run_files import _applications, _run_folder
from ..._report import _accept_downtime
from ..._settings._variables import _drain_settings, _expressions
from ..._state._pki import _authority
from .._run import _run_plan

WAIT_SECONDS = 300
MAX_SHOWN = 5


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Run the module, and note its result for the summary."""
    moment = task.arguments.get("moment")
    if moment == "moved":
        return _await_moved(task)
    try:
        result = _await_all(task) if moment == "after" else _read_before(task)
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


def _read_before(task: _api.ApiAction) -> dict[str, Any]:
    if task.check_mode:
        accepted = _cluster_topology.get_topology(task.variables)["accept_downtime"]
        result = _run_module(task, timeout=0, batches=_list_batches(task), accept_downtime=accepted)
        _applications.note_downtime(result.get("downtime") or {})
        return result
    if task.arguments.get("returning_node"):
        return _expect_waiting(task)
    if _applications.has_ready() and not task.arguments.get("abandoned_nodes"):
        return {"changed": False, "executions": 0}
    result = _run_module(task, timeout=0)
    _applications.note_abandoned(result.get("abandoned") or ())
    if result.get("ready") and not _applications.has_ready():
        _run_folder.write(_applications.READY, result["ready"])
    return result


def _expect_waiting(task: _api.ApiAction) -> dict[str, Any]:
    """Let the end of the run wait for the pods that the maintenance has stopped."""
    result = _run_module(task, timeout=0)
    if result.get("ready"):
        _run_folder.write(_applications.READY, {**_run_folder.read(_applications.READY, {}), **result["ready"]})
    return result


def _await_moved(task: _api.ApiAction) -> dict[str, Any]:
    before = _run_folder.read(_applications.READY, {})
    moved = {name: before[name] for name in task.arguments.get("moved") or () if name in before}
    if not moved:
        return {"changed": False, "executions": 0}
    result = _await(task, moved)
    failure = _describe_failure(result)
    if not failure:
        return result
    if result.get("missing"):
        accepted = _cluster_topology.get_topology(task.variables)["accept_downtime"]
        failure += f"\n{_accept_downtime.advise(result['missing'], accepted=accepted)}"
    return {"failed": True, "msg": failure, "executions": result["executions"]}


def _await_all(task: _api.ApiAction) -> dict[str, Any]:
    result = _await(task, _run_folder.read(_applications.READY, {}))
    states = {**result.get("missing", {}), **result.get("tolerated", {})}
    _applications.note_not_ready(f"{name}: {state}" for name, state in states.items())
    return result


def _await(task: _api.ApiAction, before: Mapping[str, Any]) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    return _run_module(
        task,
        timeout=float(task.arguments.get("wait_timeout", WAIT_SECONDS)),
        wait_ready=before,
        accept_downtime=_applications.list_accepted(topology),
        absent_nodes=_list_absent_nodes(topology),
    )


def _list_batches(task: _api.ApiAction) -> list[dict[str, Any]]:
    drains = task.arguments.get("drains")
    if drains is not None:
        return [{node["name"]: {**node, "drained": True} for node in drain["nodes"]} for drain in drains]
    of_play = _ansible.get_play_variable_names(task)
    settings = _drain_settings.DrainSettings(task.templar, task.variables, play_variables=of_play)
    batches = task.arguments.get("drained_nodes")
    if batches is None:
        return _list_planned_batches(task.variables, settings)
    return [{name: {**settings.describe(name), "drained": True} for name in batch} for batch in batches]


def _run_module(task: _api.ApiAction, *, timeout: float, **options: Any) -> dict[str, Any]:
    arguments = {**task.build_arguments(), **options}
    return task.poll(arguments, timeout=timeout, merge=lambda _earlier, latest: latest)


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
