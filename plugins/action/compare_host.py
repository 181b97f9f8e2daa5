# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module compare_host."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ..module_utils._components._plan import UNCHANGED
from ..plugin_utils._action import _base
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology, _observation
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._define import _component_definitions, _host_definition
from ..plugin_utils._plan._rollout._rollout_plan import HostPlan
from ..plugin_utils._plan._run import _host_plans, _run_plan, _steps

_host_definition.preload()


def _has_findings(result: Mapping[str, Any]) -> bool:
    if any(result.get(key) for key in ("failed", "changed", "plan", "warnings", "differing_files")):
        return True
    return result.get("action", UNCHANGED) != UNCHANGED or any(result.get("also", {}).values())


class ActionModule(_base.LocalAction):
    """Return the parts of the definition that the steps of the run have to compare."""

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:  # noqa: ARG002
        host = task_vars["inventory_hostname"]
        plan = _run_plan.build_view(task_vars)
        steps = [step for step in _steps.list_planning_steps() if host in _steps.select_hosts(step, plan)]
        # A playbook may have planned this host without a survey of what to compare.
        is_surveyed = host in plan["survey"]["to_compare"]
        differing = self._find_differing_parts(steps, task_vars) if is_surveyed else list(_host_definition.PARTS)
        return {"differing": differing, "phase": self.notes.task.phase, "survey": plan["survey"]["number"]}

    def _find_differing_parts(self, steps: list[_steps.Step], task_vars: dict[str, Any]) -> list[str]:
        differing = []
        for position, step in enumerate(steps):
            if not self._differs(step, task_vars):
                continue
            if not _host_definition.PARTS[step.part].has_components:
                # New binaries and certificates may restart any component. That shows only after their installation.
                return [later.part for later in steps[position:]]
            differing.append(step.part)
        return differing

    def _differs(self, step: _steps.Step, task_vars: dict[str, Any]) -> bool:
        """Return whether the step would find anything to do, or fail. It then reports the error itself."""
        definition = _host_definition.PartDefinition(self, task_vars, step.part)
        try:
            result = self._compare(step.part, definition.get_arguments(), task_vars)
        except (AnsibleError, _base.Refused, _component_definitions.DefinitionError):
            return True
        kinds = _cluster_topology.get_topology(task_vars)["hosts"][task_vars["inventory_hostname"]]["kinds"]
        host_plan = _host_plans.build_plan({step.registers: result}, _observation.get_current(task_vars), kinds=kinds)
        if not _has_findings(result) and host_plan == HostPlan():
            return False
        definition.save()
        return True

    def _compare(self, part: str, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run the module of a part without changing the host."""
        module = f"quorate.kubernetes.{_host_definition.PARTS[part].module}"
        # Fetching changes no host, but pins the digests that the lock file lacks.
        fetches = part == "binaries"
        if fetches:
            arguments = {**arguments, "state": "fetched"}
        action: _base.Action = _ansible.load_action(self, module, module=module, arguments=arguments)
        if not fetches:
            _ansible.force_check_mode(action)
        # These notes are not saved, because the step notes what differs.
        action.notes = _journal.Notes(self.notes.task)
        return action.perform(task_vars)
