# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module components. It contacts a host only if something has to be changed."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Mapping, Sequence
from typing import Any

from ..module_utils._components import _model, _plan
from ..module_utils._host_observation import Observation, Sections
from ..plugin_utils._action import _host_action, _printed_result
from ..plugin_utils._common import _inventory_sources
from ..plugin_utils._common._facts import _observation
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._define import _component_definitions
from ..plugin_utils._plan._etcd import _damage_plan
from ..plugin_utils._report import _progress, _restarts
from ..plugin_utils._settings._hosts import _runtime_rebuild
from ..plugin_utils._settings._variables import _templates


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


def _advise(failure: Mapping[str, Any], host: str, task_vars: Mapping[str, Any]) -> str:
    """Return what the user can do if a component has failed because its data is damaged; otherwise nothing."""
    component = str(failure.get("component"))
    journal = str(failure.get("journal"))
    inventory = _inventory_sources.format_options(task_vars.get("ansible_inventory_sources") or [])
    for_etcd = _damage_plan.explain_failed_start(component, host, journal)
    return for_etcd or _runtime_rebuild.advise(component, host=host, journal=journal, inventory=inventory)


class ActionModule(_host_action.HostAction):
    """Run the module, unless the facts of the host show that there are no changes."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            entries, components = _component_definitions.parse(
                self._task.args.get("components") or [], _templates.Templates(self, task_vars)
            )
        except _component_definitions.DefinitionError as error:
            return {"failed": True, "msg": str(error)}
        self._task.args["components"] = entries
        observation = _observation.get_current(task_vars)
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
        result = self._apply(components, plans, task_vars)
        return _observation.with_updated_facts(result, task_vars)

    def _apply(
        self,
        components: list[_model.Component],
        plans: list[list[_plan.ComponentStep]],
        task_vars: dict[str, Any],
    ) -> dict[str, Any]:
        """Run the module. Print what is restarted, and how long it took."""
        host = str(task_vars.get("inventory_hostname", ""))
        if not self._task.check_mode:
            self._announce_restarts(host, components, plans)
        result = self._execute_with_advice(host, task_vars)

        actions = _progress.parse_actions(result.get("actions"), components)
        reasons = _progress.parse_reasons(result.get("reasons"), components)
        settings = _printed_result.hide_in_settings(_progress.parse_settings(result.get("settings"), components))
        result["settings"] = settings
        before = _observation.get_current(task_vars)
        returned = _observation.get_returned_sections(result)
        if result.get("changed") and returned:
            returned = _correct_observation(returned, before=before, actions=actions)
            result["observation"] = returned
        if "reasons" in result or not result.get("failed"):
            # What the host has done replaces what was announced.
            self.notes.changes.clear()
            repairs = _progress.parse_reasons(result.get("repairs"), components)
            downtimes = _restarts.collect_downtimes(returned, before)
            _note_changes(
                self.notes,
                components,
                actions=actions,
                reasons=reasons,
                repairs=repairs,
                downtimes=downtimes,
                settings=settings,
            )

        # In check mode, the summary has the reasons.
        if not result.get("failed") and not self._task.check_mode:
            self._display_lines(_progress.describe_reasons(host, reasons))
        self._display_lines(_progress.describe_recoveries(host, returned.get("restarts") or {}, components))
        return result

    def _announce_restarts(
        self, host: str, components: list[_model.Component], plans: list[list[_plan.ComponentStep]]
    ) -> None:
        """Print the planned restarts, and save them in the journal. They count if the host never answers."""
        self._display_lines(_progress.describe_interruptions(host, components, plans))
        planned = {component.name: _plan.get_restart_reason(steps) for component, steps in zip(components, plans)}
        # These reasons quote the observation of the host, so they are not trusted.
        reasons = _progress.parse_reasons(planned, components)
        _note_changes(self.notes, components, actions={}, reasons=reasons, repairs={}, downtimes={}, settings={})
        self.notes.save()

    def _execute_with_advice(self, host: str, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = self._execute_module(
            "quorate.kubernetes.components", module_args=dict(self._task.args), task_vars=task_vars
        )
        failure = result.get("failure")
        if isinstance(failure, Mapping):
            advice = _advise(failure, host, task_vars)
            if advice:
                result["msg"] = f"{result.get('msg')}\n{advice}"
                result["failure"] = {**failure, "advice": advice}
        return result

    def _display_lines(self, lines: list[str]) -> None:
        for line in lines:
            self._display.display(line)
