# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module upgrade_info.

It says what the run changes, and finds the APIs that are removed.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._pools._model import POOL
from ..._action import _api
from ..._common import _ansible
from ..._common._facts import _cluster_topology, _observation
from ..._plan._rollout import _drain_reasons
from ..._plan._run import _run_plan, _upgrade_scope
from ..._settings._upstream import _apis
from ..._settings._variables import _drain_settings

DRAIN_VARIABLES = {"force": "workers_drain_unmanaged", "delete_emptydir_data": "workers_drain_emptydir"}


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Run the module with a client certificate that may read Secrets, in which Helm stores its releases."""
    version = str(_upgrade_scope.get_target(_cluster_topology.get_topology(task.variables)))
    nodes = task.variables.get("upgrade_cluster", {}).get("nodes", [])
    of_play = _ansible.get_play_variable_names(task)
    settings = _drain_settings.DrainSettings(task.templar, task.variables, play_variables=of_play, nodes=nodes)
    drained = _list_drained_nodes(task.variables, settings)
    drains = {node: {option: settings.read(node, name) for option, name in DRAIN_VARIABLES.items()} for node in drained}
    result = task.call_once(drains=drains, version=version if _run_plan.load().survey.masters_to_upgrade else "")
    table = _apis.load(version)
    removed = [
        api for api in result.get("unstable_apis", []) if table and not table.has(api["api_version"], api["kind"])
    ]
    return {**result, "drained_nodes": drained, "removed_apis": removed}


def _list_drained_nodes(task_vars: Mapping[str, Any], settings: _drain_settings.DrainSettings) -> list[str]:
    """Return the Nodes that the upgrade drains."""
    topology = _cluster_topology.get_topology(task_vars)
    survey = _run_plan.load().survey
    hostvars = task_vars["hostvars"]
    names = []
    for host, observation in _observation.get_for_hosts(survey.nodes, hostvars, run=topology["run"]).items():
        setting = _drain_reasons.read_setting(hostvars[host], playbook_drains=True)
        if host not in survey.rebuild_runtime and _upgrade_scope.expects_drain(observation, topology, setting=setting):
            names.append(topology["hosts"][host]["name"])
    if survey.pool_master:
        version = str(_upgrade_scope.get_target(topology))
        nodes = task_vars["upgrade_cluster"].get("nodes", [])
        # Their pods are read only before their update.
        outdated = [
            {**node, "rejected_pods": {}}
            for node in nodes
            if POOL in node["labels"] and node["version"] != f"v{version}"
        ]
        names += _drain_reasons.select_pool_nodes(
            outdated,
            setting=_drain_reasons.read_setting(settings.read_for_all_pools(), playbook_drains=True),
            upgrades=True,
            versions={**topology["versions"], "kubernetes": version},
        )
    return list(dict.fromkeys(names))
