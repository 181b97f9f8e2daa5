# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module from_definition."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..plugin_utils._action import _arguments
from ..plugin_utils._common import _ansible
from ..plugin_utils._define import _component_definitions, _definition_store, _host_definition

ARGUMENT_SPEC: dict[str, Any] = {
    "arguments": {"type": "dict", "default": {}},
    "module": {"type": "str", "required": True, "choices": list(_host_definition.MODULES)},
    "only": {"type": "list", "elements": "str"},
    "part": {"type": "str", "required": True, "choices": list(_host_definition.PARTS)},
    "without": {"type": "list", "elements": "str", "default": []},
}

_host_definition.preload()


class ActionModule(ActionBase):
    """Run the action of the module. That one writes the journal, as if the task had named it."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        task_vars = task_vars or {}
        given = _arguments.validate(self, ARGUMENT_SPEC)
        definition = _host_definition.PartDefinition(self, task_vars, given["part"])
        try:
            arguments = definition.get_arguments()
        except _component_definitions.DefinitionError as error:
            raise AnsibleActionFail(str(error)) from None
        definition.save()
        if given["module"] == "components":
            arguments = {"components": [entry for entry in arguments["components"] if _is_chosen(entry, given)]}

        module = f"quorate.kubernetes.{given['module']}"
        action = _ansible.load_action(self, module, module=module, arguments={**arguments, **given["arguments"]})
        try:
            result: dict[str, Any] = action.run(tmp, task_vars)
        finally:
            action.cleanup()
        if result.get("changed") and not _host_definition.PARTS[given["part"]].has_components:
            # Components may depend on the files that the host has now.
            _definition_store.forget(task_vars)
        return result


def _is_chosen(component: dict[str, Any], given: dict[str, Any]) -> bool:
    is_named = given["only"] is None or component["name"] in given["only"]
    return is_named and component["name"] not in given["without"]
