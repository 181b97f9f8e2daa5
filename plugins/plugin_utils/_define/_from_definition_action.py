# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs a module with a part of what the roles define for the host."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Annotated, Any

from ansible.plugins.action import ActionBase

from .._common import _ansible, _arguments
from . import _definition_store, _host_definition


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        arguments: further options of the module.
        only: the names of the components to apply. By default all of the part, except those in C(without).
    """

    part: Annotated[str, _arguments.Choices(_host_definition.PARTS)]
    module: Annotated[str, _arguments.Choices(_host_definition.MODULES)]
    arguments: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    only: Sequence[str] | None = None
    without: Sequence[str] = ()

    def has_component(self, name: str) -> bool:
        return (self.only is None or name in self.only) and name not in self.without


def run(caller: ActionBase, task_vars: dict[str, Any]) -> dict[str, Any]:
    """Run the action of the module. That one writes the journal, as if the task had named it."""
    given = _arguments.parse(caller._task.args, Arguments)
    arguments = _host_definition.read_part(caller, task_vars, given.part)
    if given.module == "components":
        arguments = {"components": [entry for entry in arguments["components"] if given.has_component(entry["name"])]}
    module = f"quorate.kubernetes.{given.module}"
    action = _ansible.load_action(caller, module, module=module, arguments={**arguments, **given.arguments})
    try:
        result: dict[str, Any] = action.run(task_vars=task_vars)
    finally:
        action.cleanup()
    if result.get("changed") and not _host_definition.PARTS[given.part].has_components:
        # Components may depend on the files that the host has now.
        _definition_store.forget(task_vars)
    return result
