# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to plan what the module components will do on a host.

It compares a part of the definition with the observation, and says for each component whether it has to be started,
restarted or left alone. The step run_plan collects these results.
"""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Mapping, Sequence
from typing import Annotated, Any

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._components import _model, _override_plan, _plan
from ...module_utils._host_observation import Overrides
from ...module_utils._problem import strip_unprintable
from .._action import _base
from .._common import _arguments
from .._common._arguments import Choices
from .._common._facts import _observation
from .._common._run_files import _journal
from .._plan._run import _preview
from .._settings._variables import _templates
from . import _component_definitions, _host_definition


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    part: Annotated[str, Choices(_host_definition.PARTS)]


@dataclasses.dataclass(frozen=True, kw_only=True)
class Wanted:
    """A part that has components.

    Attributes:
        components: the components, as the module components takes them.
        action: overrides the action of the host, such as C(join) for a new etcd member. By default it follows from the
            components.
        also: further findings about the host, each true or false. They are returned as C(also), for the step run_plan.
        files: files that belong to no component, such as those of a timer. C(differing_files) has the result. Each has
            a C(path), and its C(content) or C(template). Without both, the file has to be absent.
    """

    components: Sequence[Mapping[str, Any]]
    action: str | None = None
    also: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    files: Sequence[Mapping[str, Any]] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    return compare(task, _host_definition.read_part(task, task.variables, arguments.part), notes=task.notes)


def compare(task: _base.Action, part: Mapping[str, Any], *, notes: _journal.Notes) -> dict[str, Any]:
    wanted = _arguments.parse(part, Wanted)
    observation = _observation.get_current(task.variables)
    if not observation:
        raise _base.Refused(
            "This host was not observed in this run, so nothing can be planned for it. Run host_facts first."
        )
    templates = _templates.Templates(task, task.variables)
    try:
        _entries, components = _component_definitions.parse(wanted.components, templates)
    except _component_definitions.DefinitionError as error:
        raise _base.Refused(str(error)) from error
    observation = _preview.apply_predictions(notes.task, observation)
    plans = _plan.plan_all(components, observation)
    steps_by_component = dict(zip(components, plans))
    _refuse_overrides(steps_by_component, observation.get("overrides", {}))
    component_actions = _plan.summarize_actions(components, plans)
    host_action = str(wanted.action or _plan.choose_host_action(component_actions))
    differing = _component_definitions.find_differing_files(wanted.files, observation["files"], templates)
    # Write to the journal only in the phases preview and verify. Otherwise the task that makes a change does it.
    if notes.only_compares:
        _note_plans(notes, steps_by_component, component_actions)
        for path, digest in differing.items():
            notes.add(kind="file", name=path, action="write" if digest else "remove", content=digest)
    return {
        "action": host_action,
        "actions": component_actions,
        # Further differences that the role has found. They are passed on to run_plan.
        "also": {name: boolean(value) for name, value in wanted.also.items()},
        "differing_files": list(differing),
        "plan": [str(step) for step in itertools.chain.from_iterable(plans)],
    }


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
