# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the modules node and nodes_info.

It sends a client certificate with the module, and reports what the module waits for.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils._host_observation import Observation
from ....module_utils._kubernetes import _cloud_plan, _node_plan
from ....module_utils._problem import to_one_line
from ..._action import _api
from ..._common import _ansible
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _applications, _journal
from ..._operations._pools import _update_plan
from ..._report import _accept_downtime
from ..._state._pki import _authority

OPTIONAL_SECONDS = 90
"""The time limit of a query with C(required: false)."""
OBSERVABLE_STATES = ("present", "room", "initialized")
"""The states that the facts of the hosts can show."""

CHANGES = {
    "absent": ("object", "delete"),
    "canary": ("pods", "canary"),
    "canary_passed": ("pods", "uncordon"),
    "cordoned": ("pods", "cordon"),
    "drained": ("pods", "drain"),
    "initialized": ("cloud provider", "initialize"),
    "present": ("labels and taints", "set"),
    "room": ("labels and taints", "make_room"),
    "uncordoned": ("pods", "uncordon"),
}
"""Name and action of the change that each state makes."""


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Send a client certificate to the host, unless the facts show that there are no changes."""
    arguments = task.get_host_arguments()
    if arguments.get("state") in ("drained", "uncordoned"):
        # They read workloads and relabel pods, also in playbooks that update no RBAC rule.
        task.group = _api.INSTALLER_GROUP
    topology = _cluster_topology.find_topology(task.variables)
    if topology and arguments.get("state") == "drained":
        arguments.setdefault("accept_downtime", _applications.list_accepted(topology))
    result = _run_module(task, arguments)
    if "pending" in result:
        # Other pods may have been Pending for days.
        touched = {*result.get("moved", ()), *result.get("kept", ())}
        result["pending"] = [name for name in result["pending"] if name in touched]
        _applications.note_pending(result["pending"])
    if result.get("failed") and result.get("kept"):
        advice = "To accept the downtime, name the application in accept_downtime."
        if topology and "accept_downtime" not in task.arguments:
            advice = _accept_downtime.advise(result["kept"], accepted=topology["accept_downtime"])
        result["msg"] = f"{result['msg']}\n{advice}"
    downtime = result.get("downtime") or {}
    _applications.note_downtime(downtime)
    for name, reason in downtime.items():
        task.display.warning(to_one_line(f"The last ready pod of {name} was evicted, because {reason}."))
    if result.get("changed"):
        _note_changes(
            task.notes,
            arguments,
            reported=result.get("nodes") or (),
            topology=topology,
        )
    return result


def _run_module(task: _api.ApiAction, arguments: Mapping[str, Any]) -> dict[str, Any]:
    try:
        if is_satisfied(arguments, _get_node_observations(task.variables, arguments)):
            return {**_node_plan.build_result([]), "waiting": [], "executions": 0}
        identity = task.identity()
    except _node_plan.NodeError as error:
        return {"failed": True, "msg": str(error), "executions": 0}
    except _authority.AuthorityError as error:
        if not task.check_mode:
            return {"failed": True, "msg": str(error), "executions": 0}
        plan = _node_plan.build_result_without_server(arguments)
        return {**plan, "msg": f"There is no cluster yet: {error}", "waiting": [], "executions": 0}
    timeout = float(arguments.get("wait_timeout", 300))
    return task.poll(
        {**arguments, "identity": identity},
        timeout=timeout,
        merge=merge_results,
        tells_waited=True,
        carries=("listed_pods",),
    )


def merge_results(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    """Merge the results of several executions. The latest one says what is still waited for."""
    result = dict(latest)
    result["changed"] = bool(earlier.get("changed") or latest.get("changed"))
    for key in ("nodes", "evicted", "moved", "pending", "diff"):
        if key in earlier or key in latest:
            old_entries = earlier.get(key) or []
            new_entries = [entry for entry in latest.get(key) or [] if entry not in old_entries]
            result[key] = [*old_entries, *new_entries]
    if "downtime" in earlier:
        result["downtime"] = {**earlier["downtime"], **latest.get("downtime", {})}
    return result


def is_satisfied(arguments: Mapping[str, Any], observed: Mapping[str, Observation]) -> bool:
    """Whether the facts show that the nodes already have everything that the task asks for.

    Args:
        arguments: arguments of the task.
        observed: facts of the hosts, by the name of the node.
    """
    state = arguments.get("state", "present")
    if state not in OBSERVABLE_STATES:
        return False
    nodes = {}
    for name, observation in observed.items():
        node = observation.get("node")
        if node:
            nodes[name] = node
    wanted_nodes = _node_plan.parse_nodes(arguments)
    if _node_plan.plan_changes(state, wanted_nodes, nodes, by="", force=False):
        return False
    if state == "initialized":
        return not _cloud_plan.describe_uninitialized([wanted.name for wanted in wanted_nodes], nodes)
    return not _node_plan.describe_not_ready(
        arguments.get("wait_ready") or [], nodes, version=arguments.get("wait_version") or ""
    )


def _note_changes(
    notes: _journal.Notes, arguments: Mapping[str, Any], *, reported: Iterable[str], topology: Topology | None
) -> None:
    """Add the changed nodes to the journal. Names come from the task: the master only says which of them differ."""
    if not topology:
        return
    state = arguments.get("state", "present")
    subject, action = CHANGES[state]
    wanted_nodes = {wanted.name: wanted for wanted in _node_plan.parse_nodes(arguments)}
    changed = wanted_nodes.keys() & {str(name) for name in reported}
    if not changed:
        changed = set(wanted_nodes)
    host_by_node = _map_nodes_to_hosts(topology)

    for name in sorted(changed.intersection(host_by_node)):
        details = []
        content = None
        if state == "present":
            details = _describe_labels_and_taints(wanted_nodes[name])
            content = [details, wanted_nodes[name].annotations]
        notes.add(kind="node", name=subject, action=action, content=content, details=details, host=host_by_node[name])

    # The machines of pools come and go, so their names are no part of a plan.
    pool_nodes = sorted(changed.difference(host_by_node))
    if pool_nodes and topology.get("pools"):
        notes.add(
            kind="pools",
            name=subject if state in ("present", "room") else "nodes",
            action=action,
            details=pool_nodes,
            host=_journal.CLUSTER,
            implied_by=_update_plan.list_causes(topology),
        )


def _map_nodes_to_hosts(topology: Topology) -> dict[str, str]:
    """Return the inventory name for each node name, also of the hosts that leave the cluster."""
    host_by_node = {}
    for hosts in (topology.get("hosts"), topology.get("leaving")):
        for name, host in (hosts or {}).items():
            host_by_node[host["name"]] = name
    return host_by_node


def _describe_labels_and_taints(wanted: _node_plan.WantedNode) -> list[str]:
    labels = wanted.labels or {}
    taints = wanted.taints or {}
    label_lines = [f"label {key}={value}" for key, value in sorted(labels.items())]
    taint_lines = [f"taint {key}={value}:{effect}" for (key, effect), value in sorted(taints.items())]
    return label_lines + taint_lines


def _get_node_observations(task_vars: Mapping[str, Any], arguments: Mapping[str, Any]) -> dict[str, Observation]:
    """Return what this run has observed on the nodes of the task, by the name of the node."""
    if arguments.get("state", "present") not in OBSERVABLE_STATES:
        return {}
    wanted = {node.name for node in _node_plan.parse_nodes(arguments)}
    wanted.update(arguments.get("wait_ready") or ())
    hosts = _cluster_topology.get_hosts(task_vars)
    node_names = {host: entry["name"] for host, entry in hosts.items() if entry["name"] in wanted}
    observed = _observation.get_for_hosts(
        node_names, task_vars.get("hostvars") or {}, run=_observation.get_run_id(task_vars)
    )
    return {node_names[host]: observation for host, observation in observed.items()}


def read_nodes(task: _api.ApiAction) -> dict[str, Any]:
    """Run the module nodes_info. A query that is not required returns its error as C(problem)."""
    if any(boolean(task.arguments.get(option, False)) for option in ("volumes", "wave_limits")):
        # The operators of nodes may not list volumes, and a run has to read them before it changes any RBAC rule.
        task.group = _api.INSTALLER_GROUP
    if boolean(task.arguments.get("required", True)):
        return task.call_once()
    try:
        with _ansible.limit_time(OPTIONAL_SECONDS):
            result = task.call_once()
    except (AnsibleError, _ansible.NoAnswer) as error:
        result = {"msg": str(error) or "The master does not answer."}
    if "nodes" in result:
        return result
    return {"changed": False, "problem": result.get("msg"), "executions": result.get("executions", 0)}
