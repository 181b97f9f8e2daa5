# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module components.

It contacts a host only if something has to be changed.
"""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._components import _model, _plan
from ...module_utils._host_observation import Observation, Sections
from .._action import _host_action, _printed_result
from .._common._facts import _observation
from .._common._run_files import _journal
from .._plan._etcd import _damage_plan
from .._report import _progress, _restarts
from .._settings._hosts import _runtime_rebuild
from .._settings._variables import _templates
from . import _component_definitions


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module, unless the facts of the host show that there are no changes."""
    try:
        entries, components = _component_definitions.parse(
            task.arguments.get("components") or [], _templates.Templates(task, task.variables)
        )
    except _component_definitions.DefinitionError as error:
        return {"failed": True, "msg": str(error)}
    task.arguments["components"] = entries
    observation = _observation.get_current(task.variables)
    plans = _plan.plan_all(components, observation)
    # Without facts, the module checks the state of the host itself.
    if observation and not any(plans):
        steps = [str(step) for step in itertools.chain.from_iterable(plans)]
        return {
            "changed": False,
            "plan": steps,
            "actions": _plan.summarize_actions(components, plans),
            "executions": 0,
        }
    result = _apply(task, components, plans)
    return _observation.with_updated_facts(result, task.variables)


def _apply(
    task: _host_action.HostAction, components: list[_model.Component], plans: list[list[_plan.ComponentStep]]
) -> dict[str, Any]:
    """Run the module. Print what is restarted, and how long it took."""
    host = str(task.variables.get("inventory_hostname", ""))
    if not task.check_mode:
        _announce_restarts(task, host, components, plans)
    result = _execute_with_advice(task, host)

    actions = _progress.parse_actions(result.get("actions"), components)
    reasons = _progress.parse_reasons(result.get("reasons"), components)
    settings = _printed_result.hide_in_settings(_progress.parse_settings(result.get("settings"), components))
    result["settings"] = settings
    before = _observation.get_current(task.variables)
    returned = _observation.get_returned_sections(result)
    if result.get("changed") and returned:
        returned = _correct_observation(returned, before=before, actions=actions)
        result["observation"] = returned
    if "reasons" in result or not result.get("failed"):
        # What the host has done replaces what was announced.
        task.notes.changes.clear()
        repairs = _progress.parse_reasons(result.get("repairs"), components)
        downtimes = _restarts.collect_downtimes(returned, before)
        _note_changes(
            task.notes,
            components,
            actions=actions,
            reasons=reasons,
            repairs=repairs,
            downtimes=downtimes,
            settings=settings,
        )

    # In check mode, the summary has the reasons.
    if not result.get("failed") and not task.check_mode:
        _display_lines(task, _progress.describe_reasons(host, reasons))
    _display_lines(task, _progress.describe_recoveries(host, returned.get("restarts") or {}, components))
    return result


def _announce_restarts(
    task: _host_action.HostAction, host: str, components: list[_model.Component], plans: list[list[_plan.ComponentStep]]
) -> None:
    """Print the planned restarts, and save them in the journal. They count if the host never answers."""
    _display_lines(task, _progress.describe_interruptions(host, components, plans))
    planned = {component.name: _plan.get_restart_reason(steps) for component, steps in zip(components, plans)}
    # These reasons quote the observation of the host, so they are not trusted.
    reasons = _progress.parse_reasons(planned, components)
    _note_changes(task.notes, components, actions={}, reasons=reasons, repairs={}, downtimes={}, settings={})
    task.notes.save()


def _execute_with_advice(task: _host_action.HostAction, host: str) -> dict[str, Any]:
    result: dict[str, Any] = task.run_module("components", dict(task.arguments))
    failure = result.get("failure")
    if isinstance(failure, Mapping):
        advice = _advise(failure, host)
        if advice:
            result["msg"] = f"{result.get('msg')}\n{advice}"
            result["failure"] = {**failure, "advice": advice}
    return result


def _display_lines(task: _host_action.HostAction, lines: list[str]) -> None:
    for line in lines:
        task.display.detail(line)


def _note_changes(
    notes: _journal.Notes,
    components: Sequence[_model.Component],
    *,
    actions: Mapping[str, str],
    reasons: Mapping[str, str],
    repairs: Mapping[str, str],
    downtimes: Mapping[str, Sequence[float]],
    settings: Mapping[str, Sequence[str]],
) -> None:
    """Add each changed component to the journal of the run. C(reasons) has those that are restarted."""
    host = notes.task.host
    for component in components:
        name = component.name
        action = _plan.RESTART if name in reasons else actions.get(name)
        if not action:
            continue
        # The host plans each component after it has changed the one before, so a change may follow from another one.
        causes = [(host, "component", other.name) for other in components if _watches_file_of(component, other)]
        if action == _plan.START:
            # Ending the pods has stopped some components.
            causes.append((host, *_journal.PODS))
        notes.add(
            kind="component",
            name=name,
            action=action,
            content=dataclasses.asdict(component),
            details=settings.get(name, ()),
            reason="; ".join(texts[name] for texts in (reasons, repairs) if name in texts),
            downtime=downtimes.get(name, ()) if action == _plan.RESTART else (),
            implied_by=causes,
        )


def _watches_file_of(component: _model.Component, other: _model.Component) -> bool:
    return any(file.path in component.watch for file in other.files)


def _correct_observation(returned: Sections, *, before: Observation, actions: Mapping[str, str]) -> Sections:
    """Correct the observation that the module has returned after a change."""
    restarts = dict(returned.get("restarts") or {})
    for name, action in actions.items():
        # A first start is not a restart.
        if action == _plan.START and before and name not in before["components"]:
            restarts.pop(name, None)
    # A restart can change the Node object and the state of applied objects, so these facts are no longer valid.
    return {**returned, "restarts": restarts, "node": None, "objects": None}


def _advise(failure: Mapping[str, Any], host: str) -> str:
    """Return what the user can do if a component has failed because its data is damaged; otherwise nothing."""
    component = str(failure.get("component"))
    journal = str(failure.get("journal"))
    for_etcd = _damage_plan.explain_failed_start(component, host, journal)
    return for_etcd or _runtime_rebuild.advise(component, host=host, journal=journal)


def read_state(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module components_info, and add the downtime of the components to the journal and the facts."""
    result = task.run_module("components_info", task.arguments)
    observation = _observation.get_current(task.variables)
    downtimes = _restarts.collect_downtimes(_observation.get_returned_sections(result), observation)
    for name, downtime in downtimes.items():
        if name in observation.get("components", ()):
            task.notes.add(kind="component", name=name, action="restart", downtime=downtime)
    return _observation.with_updated_facts(result, task.variables)
