# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module upgrade_info. It says what the run changes, and finds the APIs that are removed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._request import POOL_LABEL
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _host_plans, _run_plan, _upgrade_scope
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream import _apis

DRAIN_VARIABLES = {"force": "workers_drain_unmanaged", "delete_emptydir_data": "workers_drain_emptydir"}


def _map_drained_nodes(task_vars: Mapping[str, Any]) -> dict[str, str]:
    """Return each Node that the upgrade drains, with the host whose variables apply to it."""
    topology = _cluster_topology.get_topology(task_vars)
    survey = _run_plan.load().survey
    hostvars = task_vars["hostvars"]
    hosts = {}
    for name, observation in _observation.get_for_hosts(survey.nodes, hostvars, run=topology["run"]).items():
        if _upgrade_scope.restarts_node(observation, topology) and name not in survey.rebuild_runtime:
            hosts[topology["hosts"][name]["name"]] = name
    if survey.pool_master:
        version = f"v{_upgrade_scope.get_target(topology)}"
        for node in task_vars["upgrade_cluster"].get("nodes", []):
            if POOL_LABEL in node["labels"] and node["version"] != version:
                hosts.setdefault(node["name"], survey.pool_master[0])
    return {node: host for node, host in hosts.items() if _host_plans.is_drained(hostvars[host], drain=True)}


def _read_drain_options(variables: Mapping[str, Any]) -> dict[str, bool]:
    defaults = _expressions.load_role_defaults()
    return {option: boolean(variables.get(name, defaults[name])) for option, name in DRAIN_VARIABLES.items()}


class ActionModule(_api.InfoAction):
    """Run the module with a client certificate that may read Secrets, in which Helm stores its releases."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        version = str(_upgrade_scope.get_target(_cluster_topology.get_topology(task_vars)))
        drained = _map_drained_nodes(task_vars)
        self._task.args["drains"] = {
            node: _read_drain_options(task_vars["hostvars"][host]) for node, host in drained.items()
        }
        self._task.args["version"] = version if _run_plan.load().survey.masters_to_upgrade else ""
        result = super().perform(task_vars)
        table = _apis.load(version)
        removed = [
            api for api in result.get("unstable_apis", []) if table and not table.has(api["api_version"], api["kind"])
        ]
        return {**result, "drained_nodes": list(drained), "removed_apis": removed}
