# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deprecated options of modules.

The arguments of the task are never modified, because Ansible reuses them for retries.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _results, _warning

USE_ASSERT_HINT = "Use a task with ansible.builtin.assert"
REFUSALS_SPEC = {"type": "list", "elements": "str", "default": []}
FORMER_ACTION_NAMES = {_plan.UNCHANGED: "keep", _plan.START: "build", _plan.RESTART: "change"}


def _read_options(
    arguments: Mapping[str, Any], *, module: str, specification: Mapping[str, Any], instead: str
) -> dict[str, Any]:
    """Return the validated values of options, or their defaults. Warns about those that the task sets."""
    given = {name: arguments[name] for name in specification if name in arguments}
    for name in given:
        _warning.warn_deprecated(f"The option {name} of quorate.kubernetes.{module}", instead=instead)
    checked = ArgumentSpecValidator(specification).validate(
        {name: value for name, value in given.items() if value is not None}
    )
    if checked.error_messages:
        raise AnsibleActionFail(
            f"Invalid arguments of quorate.kubernetes.{module}: {'; '.join(checked.error_messages)}"
        )
    return dict(checked.validated_parameters)


def read_refusals(arguments: Mapping[str, Any], *, module: str) -> list[str]:
    """Return the reasons why the play wants the task to fail."""
    return list(
        _read_options(arguments, module=module, specification={"refusals": REFUSALS_SPEC}, instead=USE_ASSERT_HINT)[
            "refusals"
        ]
    )


@dataclasses.dataclass(frozen=True)
class ComponentsOptions:
    """The deprecated options of the module components."""

    refusals: list[str]
    apply: bool
    group: str | None
    groups: list[str]
    step: str | None

    @classmethod
    def read(cls, arguments: Mapping[str, Any]) -> ComponentsOptions:
        if "disturb" in arguments:
            _warning.warn_deprecated(
                "The option disturb of quorate.kubernetes.components", instead="Rename it to allow_restart"
            )
        specification = {
            "apply": {"type": "bool", "default": True},
            "group": {"type": "str"},
            "groups": {"type": "list", "elements": "str", "default": []},
            "step": {"type": "str"},
        }
        planning = _read_options(
            arguments, module="components", specification=specification, instead="Use quorate.kubernetes.component_plan"
        )
        return cls(refusals=read_refusals(arguments, module="components"), **planning)

    @classmethod
    def build_module_arguments(cls, arguments: Mapping[str, Any]) -> dict[str, Any]:
        """Return the arguments that the host gets."""
        deprecated_names = {field.name for field in dataclasses.fields(cls)}
        current = {name: value for name, value in arguments.items() if name not in deprecated_names}
        if "disturb" in current:
            current["allow_restart"] = current.pop("disturb")
        return current

    def add_former_results(self, result: Mapping[str, Any]) -> dict[str, Any]:
        """Return the result with its deprecated values. A task that only plans has changed nothing."""
        complete = _results.add_deprecated_names("components", result)
        if "actions" in result:
            complete["step"] = FORMER_ACTION_NAMES[_plan.choose_host_action(result["actions"])]
        if not self.apply:
            complete["changed"] = False
        return complete

    def group_names(self, result: Mapping[str, Any]) -> list[str]:
        """Return the groups that the host joins after this result."""
        step = self.step or result.get("step", FORMER_ACTION_NAMES[_plan.UNCHANGED])
        if self.group and step != FORMER_ACTION_NAMES[_plan.UNCHANGED]:
            return [f"{self.group}_{step}", *self.groups]
        return list(self.groups)


@dataclasses.dataclass(frozen=True)
class HealingOptions:
    """Whether a task of the module etcd_healing uses a deprecated name.

    Such a task expects the former name of the decision too.
    """

    former: bool

    @classmethod
    def read(cls, arguments: Mapping[str, Any]) -> HealingOptions:
        forgotten = arguments.get("state") == "forgotten"
        if forgotten:
            _warning.warn_deprecated(
                "The state forgotten of quorate.kubernetes.etcd_healing", instead="Use the state cancelled"
            )
        if "pause" in arguments:
            _warning.warn_deprecated(
                "The option pause of quorate.kubernetes.etcd_healing", instead="Rename it to cooldown"
            )
        return cls(former=forgotten or "pause" in arguments)

    def add_former_results(self, result: Mapping[str, Any]) -> dict[str, Any]:
        """Return the result with its deprecated values."""
        # Each host of each run loads this file, but only the playbook heal needs this code.
        from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _healing_plan

        complete = _results.add_deprecated_names("etcd_healing", result)
        if self.former and complete.get("decision", {}).get("action") == _healing_plan.CANCEL:
            complete["decision"] = {**complete["decision"], "action": "forget"}
        return complete
