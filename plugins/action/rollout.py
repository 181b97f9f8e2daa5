# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module rollout. It decides the order in which hosts are restarted. No host is contacted."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _host_plans, _steps

REGISTERED_RESULTS = (*(step.registers for step in _steps.list_planning_steps()), _host_plans.REBOOT)

RETURNING_GROUP = "etcd_returning"
"""Group of the etcd hosts that have data of this cluster but are down."""


def plan_steps(
    topology: Topology, hostvars: Mapping[str, Any], *, returning: Collection[str], drain: bool
) -> list[_rollout_plan.RolloutStep]:
    """Order the changes that earlier tasks have registered. C(drain) says whether the playbook drains nodes."""
    plans = {}
    for name, observation in _observation.get_for_cluster(topology, hostvars).items():
        results = {variable: hostvars[name].get(variable) or {} for variable in REGISTERED_RESULTS}
        plans[name] = _host_plans.build_plan(results, observation, kinds=topology["hosts"][name]["kinds"])
    plans_with_drains = _host_plans.with_drains(topology, hostvars, plans, drain=drain)
    return _host_plans.order_steps(topology, hostvars, plans_with_drains, returning=returning)


class ActionModule(_base.LocalAction):
    """Return the order and print it."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {"drain": {"type": "bool", "default": False}}

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        returning = task_vars["groups"].get(RETURNING_GROUP, ())
        steps = plan_steps(
            _cluster_topology.get_topology(task_vars),
            task_vars["hostvars"],
            returning=returning,
            drain=arguments["drain"],
        )
        order = _decide.plan_order(steps, nodes=(), starts_masters=False)
        for step in order.steps:
            self._display.display(step["text"])
        return {
            "steps": order.steps,
            "node_batches": order.restart_nodes.batches,
            "reboot_batches": order.reboot_hosts.batches,
        }
