# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module components. It contacts a host only if something has to be changed."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _groups, _host_action
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _component_definitions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _options
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _progress
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _templates


class ActionModule(_host_action.HostAction):
    """Run the module, unless the facts of the host show that there are no changes."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        task_vars = task_vars or {}
        result: dict[str, Any] = super().run(tmp, task_vars)
        deprecated = _options.Components.read(self._task.args)
        if deprecated.refusals:
            return {**result, "failed": True, "msg": "\n".join(deprecated.refusals)}
        result = deprecated.result({**result, **self._run(task_vars, apply=deprecated.apply)})
        return result if result.get("failed") else {**result, **_groups.add_to_groups(self, task_vars, deprecated.group_names(result))}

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
        return _observation.with_updated_facts(self._apply(components, plans, task_vars), task_vars)

    def _apply(
        self, components: list[_model.Component], plans: list[list[_plan.ComponentStep]], task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        """Run the module. Print what is restarted, and how long it took."""
        host = str(task_vars.get("inventory_hostname", ""))
        if not self._task.check_mode:
            self._display_lines(_progress.before(host, components, plans))
            # These reasons quote the observation of the host.
            planned = {one.name: _plan.restart_reason(steps) for one, steps in zip(components, plans)}
            _folder.of_this_run().note(host=host, planned=_progress.reasons(planned, components))
        arguments = _options.Components.for_module(self._task.args)
        result: dict[str, Any] = self._execute_module("quorate.kubernetes.components", module_args=arguments, task_vars=task_vars)
        if result.get("changed") and "observation" in result:
            # A restart can change the Node object and the state of applied objects, so these facts are no longer valid.
            result["observation"] = {**result["observation"], "node": None, "objects": None}
        reasons = _progress.reasons(result.get("reasons"), components)
        if not self._task.check_mode and "reasons" in result:
            _folder.of_this_run().note(host=host, restarted=reasons)
        if not result.get("failed"):
            self._display_lines(_progress.explanations(host, reasons, preview=self._task.check_mode))
        self._display_lines(_progress.after(host, (result.get("observation") or {}).get("restarts") or {}, components))
        return result

    def _display_lines(self, lines: list[str]) -> None:
        for line in lines:
            self._display.display(line)
