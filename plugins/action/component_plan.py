# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module component_plan. No host is contacted.

It compares the components that a role defines (systemd units with their files) with what host_facts has observed,
and says for each whether it has to be started, restarted or left alone. The module run_plan collects these results.
"""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils._components import _model, _override_plan, _plan
from ..module_utils._host_observation import Overrides
from ..module_utils._problem import strip_unprintable
from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _observation
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._define import _component_definitions
from ..plugin_utils._plan._run import _preview
from ..plugin_utils._settings._variables import _templates


def _note_plans(
    notes: _journal.Notes, plans: Mapping[_model.Component, list[_plan.ComponentStep]], actions: Mapping[str, str]
) -> None:
    """Add each component that would change to the journal of the run."""
    for component, steps in plans.items():
        if steps:
            digest_input = [dataclasses.asdict(component), [[step.verb, step.target] for step in steps]]
            # The step "inputs" only stores the hash of the other changes, so users need not see it.
            details = [str(step) for step in steps if step.verb != "inputs"]
            notes.add(
                kind="component",
                name=component.name,
                action=actions[component.name],
                content=digest_input,
                details=details,
            )


def _refuse_overrides(
    plans: Mapping[_model.Component, list[_plan.ComponentStep]], overrides: Mapping[str, Overrides]
) -> None:
    """Fail if a file that the collection does not manage, such as a systemd drop-in, would override a planned change."""
    refusals = []
    for component, steps in plans.items():
        if component.name in overrides and _override_plan.has_write_step(steps):
            refusals += _override_plan.find_refusals(component, overrides[component.name])
            refusals += _override_plan.describe_dormant_drop_ins(overrides[component.name].get("dormant", []), steps)
    if refusals:
        raise _base.Refused("\n".join(["No component of this host was changed.", *map(strip_unprintable, refusals)]))


class ActionModule(_base.LocalAction):
    """Return the action for each component."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "action": {"type": "str"},
        "also": {"type": "dict", "default": {}},
        "components": {"type": "list", "elements": "dict", "required": True},
        "files": {"type": "list", "elements": "dict", "default": []},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        observation = _observation.get_current(task_vars)
        if not observation:
            raise _base.Refused(
                "This host was not observed in this run, so nothing can be planned for it. Run host_facts first."
            )
        templates = _templates.Templates(self, task_vars)
        try:
            _entries, components = _component_definitions.parse(arguments["components"], templates)
        except _component_definitions.DefinitionError as error:
            raise _base.Refused(str(error)) from error
        observation = _preview.apply_predictions(self.notes.task, observation)
        plans = _plan.plan_all(components, observation)
        steps_by_component = dict(zip(components, plans))
        _refuse_overrides(steps_by_component, observation.get("overrides", {}))
        component_actions = _plan.summarize_actions(components, plans)
        host_action = str(arguments["action"] or _plan.choose_host_action(component_actions))
        differing = _component_definitions.find_differing_files(arguments["files"], observation["files"], templates)
        # Write to the journal only in the phases preview and verify. Otherwise the task that makes a change does it.
        if self.notes.only_compares:
            _note_plans(self.notes, steps_by_component, component_actions)
            for path, digest in differing.items():
                self.notes.add(kind="file", name=path, action="write" if digest else "remove", content=digest)
        return {
            "action": host_action,
            "actions": component_actions,
            # Further differences that the role has found. They are passed on to run_plan.
            "also": {name: boolean(value) for name, value in arguments["also"].items()},
            "differing_files": list(differing),
            "plan": [str(step) for step in itertools.chain.from_iterable(plans)],
        }
