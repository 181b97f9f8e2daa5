# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module node. It sends a client certificate with the module, and reports what the module waits for."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cloud_plan, _node_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _implied_changes, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _results
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority

COMPARED = ("present", "initialized")
"""The states that the facts of the hosts can show."""

CHANGES = {
    "absent": ("object", "delete"),
    "cordoned": ("pods", "cordon"),
    "drained": ("pods", "drain"),
    "initialized": ("cloud provider", "initialize"),
    "present": ("labels and taints", "set"),
    "uncordoned": ("pods", "uncordon"),
}
"""Name and action of the change that each state makes."""


def together(before: _api.Result, now: _api.Result) -> _api.Result:
    """Merge the results of several executions. The last one says what is still waited for."""
    return {
        **now,
        "changed": bool(before.get("changed") or now.get("changed")),
        **{key: _united(before, now, key) for key in ("nodes", "evicted", "diff") if key in before or key in now},
    }


def _united(before: _api.Result, now: _api.Result, key: str) -> list[Any]:
    known = before.get(key) or []
    return [*known, *(entry for entry in now.get(key) or [] if entry not in known)]


def is_satisfied(arguments: Mapping[str, Any], observed: Mapping[str, Observation]) -> bool:
    """Whether the facts show that the nodes already have everything that the task asks for.

    Args:
        arguments: arguments of the task.
        observed: facts of the hosts, by the name of the node.
    """
    state = arguments.get("state", "present")
    if state not in COMPARED:
        return False
    nodes = {name: node for name, one in observed.items() if (node := one.get("node"))}
    wants = _node_plan.all_wanted(arguments)
    if _node_plan.changes(state, wants, nodes, by="", force=False):
        return False
    if state == "initialized":
        return not _cloud_plan.uninitialized([want.name for want in wants], nodes)
    return not _node_plan.not_ready(
        arguments.get("wait_ready") or [], nodes, version=arguments.get("wait_version") or ""
    )


class ActionModule(_api.ApiAction):
    """Send a client certificate to the host, unless the facts show that there are no changes."""

    GROUP = _api.NODE_OPERATORS

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self.public_arguments()
        result = self._run(arguments, task_vars)
        if result.get("changed"):
            _note(self.notes, arguments, reported=result.get("nodes") or (), topology=_cluster_topology.find(task_vars))
        return result

    def _run(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            if is_satisfied(arguments, _observed(task_vars, arguments)):
                return {**_node_plan.report([]), "waiting": [], "executions": 0}
            identity = self.identity(task_vars)
        except _node_plan.NodeError as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        except _authority.AuthorityError as error:
            if not self._task.check_mode:
                return {"failed": True, "msg": str(error), "executions": 0}
            plan = _node_plan.report_without_server(arguments)
            return {**plan, "msg": f"There is no cluster yet: {error}", "waiting": [], "executions": 0}
        timeout = float(arguments.get("wait_timeout", 300))
        done = self.poll({**arguments, "identity": identity}, task_vars=task_vars, timeout=timeout, merge=together)
        return _results.with_former_names("node", done)


def _note(
    notes: _journal.Notes, arguments: Mapping[str, Any], *, reported: Iterable[str], topology: Topology | None
) -> None:
    """Names come from the task. The master only says which nodes differ."""
    wants, state = {want.name: want for want in _node_plan.all_wanted(arguments)}, arguments.get("state", "present")
    parts = (topology.get("hosts"), topology.get("leaving")) if topology else ()
    host_of = {host["name"]: name for part in parts for name, host in (part or {}).items()}
    subject, action = CHANGES[state]
    names = sorted(wants.keys() & set(map(str, reported)) or wants)
    for want in (wants[name] for name in names if name in host_of):
        lines = [
            *(f"label {key}={value}" for key, value in sorted((want.labels or {}).items())),
            *(f"taint {key}={value}:{effect}" for (key, effect), value in sorted((want.taints or {}).items())),
        ]
        content, details = ([lines, want.annotations], lines) if state == "present" else (None, [])
        notes.add(kind="node", name=subject, action=action, content=content, details=details, host=host_of[want.name])
    # Machines come and go, so their names are no part of a plan.
    if (of_pools := [name for name in names if name not in host_of]) and topology and topology.get("pools"):
        name = subject if state == "present" else "nodes"
        notes.add(
            kind="pools",
            name=name,
            action=action,
            details=of_pools,
            host=_journal.CLUSTER,
            serves=_implied_changes.find_served_by_pool_nodes(topology),
        )


def _observed(task_vars: Mapping[str, Any], arguments: Mapping[str, Any]) -> dict[str, Observation]:
    """Facts of this run about the nodes of the task, by the name of the node."""
    if arguments.get("state", "present") not in COMPARED:
        return {}
    wanted = {*(want.name for want in _node_plan.all_wanted(arguments)), *(arguments.get("wait_ready") or ())}
    hosts = _cluster_topology.hosts_of(task_vars)
    names = {host: entry["name"] for host, entry in hosts.items() if entry["name"] in wanted}
    observed = _observation.of_hosts(names, task_vars.get("hostvars") or {}, run=_observation.run_of(task_vars))
    return {names[host]: one for host, one in observed.items()}
