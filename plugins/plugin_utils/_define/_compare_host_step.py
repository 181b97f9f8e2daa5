# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to find out in one task whether a host has changes.

The run then takes only the steps for the parts of the definition that differ. A part that cannot be compared counts as
differing, so that its step reports the error. Later tasks read what this one has evaluated.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._components._plan import UNCHANGED
from .._action import _base
from .._common import _ansible
from .._common._facts import _cluster_topology, _observation
from .._common._run_files import _journal
from .._plan._rollout._rollout_plan import HostPlan
from .._plan._run import _host_plans, _run_plan, _steps
from . import _component_definitions, _component_plan_step, _host_definition


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The step has none."""


def run(task: _base.Action, _arguments: Arguments) -> dict[str, Any]:
    host = task.variables["inventory_hostname"]
    plan = _run_plan.build_view(task.variables)
    steps = [step for step in _steps.list_planning_steps() if host in _steps.select_hosts(step, plan)]
    # A playbook may have planned this host without a survey of what to compare.
    is_surveyed = host in plan["survey"]["to_compare"]
    differing = _find_differing_parts(task, steps) if is_surveyed else list(_host_definition.PARTS)
    return {"differing": differing, "phase": task.notes.task.phase, "survey": plan["survey"]["number"]}


def _find_differing_parts(task: _base.Action, steps: list[_steps.Step]) -> list[str]:
    differing = []
    for position, step in enumerate(steps):
        if not _differs(task, step):
            continue
        if not _host_definition.PARTS[step.part].has_components:
            # New binaries and certificates may restart any component. That shows only after their installation.
            return [later.part for later in steps[position:]]
        differing.append(step.part)
    return differing


def _differs(task: _base.Action, step: _steps.Step) -> bool:
    """Return whether the step would find anything to do, or fail. It then reports the error itself."""
    definition = _host_definition.PartDefinition(task, task.variables, step.part)
    try:
        result = _compare(task, step.part, definition.get_arguments())
    except (AnsibleError, _base.Refused, _component_definitions.DefinitionError):
        return True
    kinds = _cluster_topology.get_topology(task.variables)["hosts"][task.variables["inventory_hostname"]]["kinds"]
    host_plan = _host_plans.build_plan({step.registers: result}, _observation.get_current(task.variables), kinds=kinds)
    if not _has_findings(result) and host_plan == HostPlan():
        return False
    definition.save()
    return True


def _compare(task: _base.Action, part: str, arguments: dict[str, Any]) -> dict[str, Any]:
    """Compare a part without changing the host."""
    # These notes are not saved, because the step of the part notes what differs.
    notes = _journal.Notes(task.notes.task)
    if _host_definition.PARTS[part].has_components:
        return _component_plan_step.compare(task, arguments, notes=notes)

    # Fetching changes no host, but pins the digests that the lock file lacks.
    fetches = part == "binaries"
    action = task.load_other(
        _host_definition.PARTS[part].module, {**arguments, "state": "fetched"} if fetches else arguments
    )
    if not fetches:
        _ansible.force_check_mode(action)
    action.notes = notes
    return action.perform()


def _has_findings(result: Mapping[str, Any]) -> bool:
    if any(result.get(key) for key in ("failed", "changed", "plan", "warnings", "differing_files")):
        return True
    return result.get("action", UNCHANGED) != UNCHANGED or any(result.get("also", {}).values())
