# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module rollout. It decides the order in which hosts are restarted. No host is contacted."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan as _components_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _decision, _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._components import _rollout_plan

RETURNING = "etcd_returning"
"""Group of the etcd hosts that have data of this cluster but are down."""


def steps(
    topology: Mapping[str, Any], hostvars: Mapping[str, Any], *, returning: Iterable[str], drain: bool
) -> list[_rollout_plan.RolloutStep]:
    """The order, from the plans and query results that earlier tasks registered. C(drain) says whether the playbook drains nodes."""
    observations = _observation.of_cluster(topology, hostvars)
    plans = {name: _plan(name, topology, hostvars[name], drain=drain) for name in observations}
    by_hostname = {observation["platform"]["hostname"]: name for name, observation in observations.items()}
    workers = [
        name
        for name, plan in sorted(plans.items())
        if name not in topology["masters"] and (plan.reboot or _components_plan.host_action(plan.node) == _components_plan.RESTART)
    ]
    asked = _observation.registered(hostvars, plans, "upgrade_cluster", key="leaders")
    leaders = (asked or _observation.registered(hostvars, plans, "masters_cluster", key="leaders")).get("leaders") or {}
    cluster = _rollout_plan.Cluster(
        masters=topology["masters"],
        members=topology["etcd"],
        returning=frozenset(returning),
        leader=_observation.registered(hostvars, plans, "etcd_cluster", key="leader").get("leader"),
        leaders={name: by_hostname.get(host, host) for name, host in leaders.items()},
        down=_down(observations),
        batch=_rollout_plan.batch_setting([hostvars[name] for name in workers]),
    )
    return _rollout_plan.steps(plans, cluster)


def _plan(name: str, topology: Mapping[str, Any], variables: Mapping[str, Any], *, drain: bool) -> _rollout_plan.HostPlan:
    results = {role: variables.get(f"{role}_plan") or {} for role in ("etcd", "masters", "workers", "reboot")}
    node = results["workers"].get("actions") or {}
    return _rollout_plan.HostPlan(
        etcd=results["etcd"].get("action", _components_plan.UNCHANGED),
        control_plane=results["masters"].get("actions") or {},
        node=node,
        reboot="; ".join(results["reboot"].get("reasons") or ()),
        drain=name in topology["nodes"] and is_drained(variables, drain=drain),
        replaces_runtime=bool(_component_table.former_runtime(topology["hosts"][name]["kinds"], node)),
    )


def _down(observations: Mapping[str, Mapping[str, Any]]) -> set[tuple[str, str]]:
    return {
        (host, name)
        for host, observation in observations.items()
        for name, component in observation["components"].items()
        if (component.get("unit") or {}).get("active") != "active"
    }


def is_drained(variables: Mapping[str, Any], *, drain: bool) -> bool:
    """Whether the settings of a node ask to drain it before it is restarted.

    Args:
        variables: variables of its host.
        drain: whether the playbook drains nodes. C(upgrade_drain) of a host can turn that off.
    """
    return boolean(variables.get("upgrade_drain", True) if drain else variables.get("workers_drain", False))


class ActionModule(_decision.DecisionAction):
    """Return the order and print it."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {"drain": {"type": "bool", "default": False}}

    def decide(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        returning = task_vars["groups"].get(RETURNING, ())
        found = steps(task_vars["cluster_topology"], task_vars["hostvars"], returning=returning, drain=arguments["drain"])
        lines = [f"{number}. {_rollout_plan.text(step)}" for number, step in enumerate(found, 1)]
        for line in lines:
            self._display.display(line)
        data = [{**dataclasses.asdict(step), "text": line} for step, line in zip(found, lines)]
        return {
            "steps": data,
            "node_batches": _rollout_plan.batch_sizes(found, _rollout_plan.RESTART_NODES) or [1],
            "reboot_batches": _rollout_plan.batch_sizes(found, _rollout_plan.REBOOT_HOSTS) or [1],
        }
