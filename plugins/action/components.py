# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module components. It contacts a host only if something has to be changed."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import (
    _groups,
    _host_action,
    _implied_changes,
    _journal,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _component_definitions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _options
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _damage_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _failure, _progress, _restarts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _runtime_rebuild
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _templates


def _note(
    notes: _journal.Notes,
    components: Sequence[_model.Component],
    *,
    actions: Mapping[str, str],
    reasons: Mapping[str, str],
    repairs: Mapping[str, str],
    downtimes: Mapping[str, Sequence[float]],
) -> None:
    host = notes.task.host
    for one in components:
        if action := _plan.RESTART if one.name in reasons else actions.get(one.name):
            # The host plans each component after it has changed the one before. Ending the pods has stopped some.
            writers = [other.name for other in components if any(file.path in one.watch for file in other.files)]
            serves = [
                *((host, "component", name) for name in writers),
                *[(host, *_implied_changes.PODS)] * (action == _plan.START),
            ]
            notes.add(
                kind="component",
                name=one.name,
                action=action,
                content=dataclasses.asdict(one),
                reason="; ".join(found[one.name] for found in (reasons, repairs) if one.name in found),
                downtime=downtimes.get(one.name, ()) if action == _plan.RESTART else (),
                serves=serves,
            )


def _advise(failure: Mapping[str, Any], host: str, task_vars: Mapping[str, Any]) -> str:
    """The way out, if a component has failed because its data is damaged."""
    component = str(failure.get("component"))
    journal = str(failure.get("journal"))
    inventory = _failure.format_inventory_options(task_vars.get("ansible_inventory_sources") or [])
    for_etcd = _damage_plan.after_failed_start(component, host, journal)
    return for_etcd or _runtime_rebuild.advise(component, host=host, journal=journal, inventory=inventory)


class ActionModule(_host_action.HostAction):
    """Run the module, unless the facts of the host show that there are no changes."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        deprecated = _options.Components.read(self._task.args)
        if deprecated.refusals:
            return {"failed": True, "msg": "\n".join(deprecated.refusals)}
        result = deprecated.result(self._run(task_vars, apply=deprecated.apply))
        return (
            result
            if result.get("failed")
            else {**result, **_groups.add_to_groups(self, task_vars, deprecated.group_names(result))}
        )

    def _run(self, task_vars: dict[str, Any], *, apply: bool) -> dict[str, Any]:
        try:
            entries, components = _component_definitions.parse(
                self._task.args.get("components") or [], _templates.Templates(self, task_vars)
            )
        except _component_definitions.DefinitionError as error:
            return {"failed": True, "msg": str(error)}
        self._task.args["components"] = entries
        observation = _observation.current(task_vars)
        plans = _plan.plans(components, observation)
        # Without facts, the module checks the state of the host itself.
        if observation and not (apply and any(plans)):
            words = [str(step) for steps in plans for step in steps]
            return {"changed": False, "plan": words, "actions": _plan.actions(components, plans), "executions": 0}
        if not apply:
            self._task.check_mode = True
        return _observation.with_updated_facts(self._apply(components, plans, task_vars, apply=apply), task_vars)

    def _apply(
        self,
        components: list[_model.Component],
        plans: list[list[_plan.ComponentStep]],
        task_vars: dict[str, Any],
        *,
        apply: bool,
    ) -> dict[str, Any]:
        """Run the module. Print what is restarted, and how long it took."""
        host = str(task_vars.get("inventory_hostname", ""))
        if not self._task.check_mode:
            self._display_lines(_progress.describe_interruptions(host, components, plans))
            # These reasons quote the observation of the host.
            planned = {one.name: _plan.restart_reason(steps) for one, steps in zip(components, plans)}
            # They count if the host never answers.
            _note(
                self.notes,
                components,
                actions={},
                reasons=_progress.parse_reasons(planned, components),
                repairs={},
                downtimes={},
            )
            self.notes.save()
        arguments = _options.Components.for_module(self._task.args)
        result: dict[str, Any] = self._execute_module(
            "quorate.kubernetes.components", module_args=arguments, task_vars=task_vars
        )
        failure = result.get("failure")
        if isinstance(failure, Mapping) and (advice := _advise(failure, host, task_vars)):
            result.update(msg=f"{result.get('msg')}\n{advice}", failure={**failure, "advice": advice})
        actions, reasons = (
            _progress.parse_actions(result.get("actions"), components),
            _progress.parse_reasons(result.get("reasons"), components),
        )
        before, returned = _observation.current(task_vars), _observation.returned(result)
        if result.get("changed") and returned:
            # A first start is no restart.
            first = [
                name
                for name, action in actions.items()
                if action == _plan.START and before and name not in before["components"]
            ]
            restarts = {name: one for name, one in (returned.get("restarts") or {}).items() if name not in first}
            # A restart can change the Node object and the state of applied objects, so these facts are no longer valid.
            returned = {**returned, "restarts": restarts, "node": None, "objects": None}
            result["observation"] = returned
        if apply and ("reasons" in result or not result.get("failed")):
            self.notes.changes.clear()
            repairs = _progress.parse_reasons(result.get("repairs"), components)
            _note(
                self.notes,
                components,
                actions=actions,
                reasons=reasons,
                repairs=repairs,
                downtimes=_restarts.collect_downtimes(returned, before),
            )
        # The summary of a check has the reasons.
        if not result.get("failed") and not self._task.check_mode:
            self._display_lines(_progress.describe_reasons(host, reasons))
        self._display_lines(_progress.describe_recoveries(host, returned.get("restarts") or {}, components))
        return result

    def _display_lines(self, lines: list[str]) -> None:
        for line in lines:
            self._display.display(line)
