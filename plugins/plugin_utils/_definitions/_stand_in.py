# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a host that stands for many workers. It evaluates the tasks of the roles once for all of them.

Its name and addresses are marks, so a role may write them into a text, but must not decide anything by them. What the roles read of anything
else is either known, or an error.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.modules import artifacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _certificate_plan, _component_definitions, _views
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

HOST = "quorate-mark-of-host"
"""Its name in the inventory."""

OWN_ENTRY = "{{ cluster_topology.hosts[inventory_hostname] }}"
UNKNOWN = "variables_of_the_host"


class Unknown(_component_definitions.DefinitionError):
    """An expression has read what the stand-in does not know. The message has the paths."""


def identity(task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The variables that Ansible would give it."""
    return {
        # Roles name the files of others by relative paths, and the task need not be in a role.
        "ansible_search_path": [str(_templates.ROLES / "workers"), *(task_vars.get("ansible_search_path") or ())],
        "inventory_dir": _cluster_topology.of(task_vars)["inventory_directory"],
        "inventory_hostname": HOST,
        "role_path": str(_templates.ROLES / "artifacts"),
    }


def unknown(names: Iterable[str]) -> dict[str, Any]:
    """Variables that the real hosts have, but it does not. Reading one is an error, also with the filter default."""
    return {UNKNOWN: _views.Partial({}), **{name: _ansible.trusted(f"{{{{ {UNKNOWN}[{json.dumps(name)}] }}}}") for name in names}}


class StandIn:
    """What the roles want of it. C(variables) are all that a task of the roles would have."""

    def __init__(self, action: ActionBase, variables: Mapping[str, Any], *, templates: type[_templates.Templates]) -> None:
        # ansible-core 2.18 evaluates such a variable to a text, and would read all keys for it.
        aliases = [name for name, value in variables.items() if isinstance(value, str) and value == OWN_ENTRY]
        self._variables = {**variables, **dict.fromkeys(aliases, _cluster_topology.of(variables)["hosts"][HOST])}
        self._evaluator = _expressions.Evaluator(action._templar, self._variables)
        self._templates = templates(action, self._variables)

    def components(self) -> list[dict[str, Any]]:
        """Its components, with rendered templates."""
        with self._knowing():
            entries = self._evaluator.evaluate(_expressions.task_arguments("workers/tasks/plan.yml", "component_plan")["components"])
            return _component_definitions.parse(entries.value, self._templates)[0]

    def certificates(self) -> dict[str, Any]:
        """The arguments of the module certificates. The passphrase may be costly to look up, and only signing needs it."""
        given = _expressions.task_arguments("pki/tasks/certificates.yml", "certificates")
        return self._arguments({**given, "passphrase": ""}, _certificate_plan.ARGUMENT_SPEC)

    def programs(self) -> dict[str, Any]:
        """The arguments of the module artifacts."""
        return self._arguments(_expressions.task_arguments("artifacts/tasks/install.yml", "artifacts"), artifacts.ARGUMENT_SPEC)

    def value(self, expression: str) -> Any:
        with self._knowing():
            return self._evaluator.evaluate(_ansible.trusted(f"{{{{ {expression} }}}}")).value

    def _arguments(self, given: Mapping[str, Any], specification: Mapping[str, Any]) -> dict[str, Any]:
        with self._knowing():
            result = ArgumentSpecValidator(dict(specification)).validate(self._evaluator.evaluate(given).value)
        if result.error_messages:
            raise _component_definitions.DefinitionError(result.error_messages[0])
        return dict(result.validated_parameters)

    @contextlib.contextmanager
    def _knowing(self) -> Iterator[None]:
        """Fail after a block that has read something unknown. Another error of the block only follows from that."""
        try:
            yield
        finally:
            if paths := [path for name, value in self._variables.items() for path in _lacking(name, value)]:
                raise Unknown(", ".join(paths))


def _lacking(name: str, value: Any) -> Iterator[str]:
    if name in ("ansible_facts", "cluster_topology", UNKNOWN):
        yield from (path.replace(f".{HOST}", "[inventory_hostname]") for path in _views.lacking(value, name=name))
