# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module adoption_plan. No host is contacted."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption import _fitness, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import _fixed
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation, _observation_shape
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, Facts, Finding
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory

SHAPE = _observation_shape.of_type(_model.Observed)
PLANS: Mapping[str, Callable[[_plan.Cluster], _plan.Plan]] = {
    "adopt": _plan.adopt,
    "rollback": _plan.rollback,
    "finish": lambda cluster: _plan.finish(cluster, _memory.read().found),
}
NAMES = {_model.CONTROL_PLANE: "the control plane", _model.ETCD: "etcd", _model.NODE: "the node"}


def _cluster(topology: Topology, task_vars: Mapping[str, Any]) -> _plan.Cluster:
    hosts = {}
    for name in task_vars["ansible_play_hosts"]:
        hosts[name] = _ansible.raw_variables(task_vars["hostvars"], name)["__adopt_observed"].get("observed")
        if problem := next(SHAPE("its answer", hosts[name]), ""):
            raise _plan.AdoptionError(f"{name} has returned invalid data: {one_line(problem)}. Check its {_model.RECORD}.")
    return _plan.Cluster(hosts, topology["masters"], absent=[name for name in topology["in_use"] if name not in hosts])


def _refuse_differences(cluster: _plan.Cluster, topology: Topology, hostvars: Mapping[str, Any]) -> None:
    found = (
        Finding(text, ERROR, (name,))
        for name, record in cluster.records.items()
        for text in _fixed.differences(record["fixed"], host=name, topology=topology, variables=hostvars[name])
    )
    if lines := _checks.lines(found, ERROR):
        raise _plan.AdoptionError("\n".join(["these settings have to stay as they were until adopt_finish has run:", *lines]))


def _preflight(topology: Topology, hostvars: Mapping[str, Any]) -> None:
    """Warnings are left to the usual preflight, at the end of the run."""
    observations = {
        name: _fitness.without_kubeadm(one, host=topology["hosts"][name], api=topology["api"])
        for name, one in _observation.of_cluster(topology, hostvars).items()
    }
    found = [Finding("It was not observed.", ERROR, (name,)) for name in topology["in_use"] if name not in observations]
    if lines := _checks.lines([*found, *_checks.of_hosts(Facts(topology, observations, applies_inventory=True))], ERROR):
        raise _base.Refused("\n".join(["No host was changed, because of these errors:", *lines]))


class ActionModule(_base.LocalAction):
    """Return the plan, or refuse."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "confirmed": {"type": "str", "default": ""},
        "goal": {"type": "str", "required": True, "choices": [*PLANS, "preflight"]},
        "lost": {"type": "list", "elements": "str", "default": []},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology, goal = _cluster_topology.of(task_vars), arguments["goal"]
        if goal == "preflight":
            _preflight(topology, task_vars["hostvars"])
            return {}
        try:
            cluster = dataclasses.replace(_cluster(topology, task_vars), lost=arguments["lost"])
            plan = PLANS[goal](cluster)
            if not (plan.is_final or plan.needs_admission):
                _refuse_differences(cluster, topology, task_vars["hostvars"])
            if goal == "finish" and arguments["confirmed"] != topology["name"] and not self._task.check_mode:
                raise _plan.AdoptionError(
                    "this step is not confirmed. It deletes the CA keys on the masters, and ends the way back to kubeadm. "
                    f"To go on, add -e adopt_confirmed={topology['name']}"
                )
        except _plan.AdoptionError as error:
            raise _base.Refused(f"Nothing was changed, because {error}") from error
        if cluster.absent:
            self._display.warning(f"The disks of {show_hosts(cluster.absent)} keep kubeadm's keys. If one returns, run adopt_finish again.")
        if self._task.check_mode and goal != "finish":
            self._preview(plan, action="adopt" if goal == "adopt" else "give_back")
        return {"adoption": dataclasses.asdict(plan), "changed": bool(self.notes.changes)}

    def _preview(self, plan: _plan.Plan, *, action: str) -> None:
        """Each move depends on the one before, so check mode runs none of them."""
        moves = [*((name, part) for name in plan.masters for part in plan.parts[name]), *((name, _model.NODE) for name in plan.nodes)]
        for name, part in moves:
            self.notes.add(kind="component", name=NAMES[part], action=action, host=name)
