# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a host that stands for many workers.

It evaluates the definitions of the roles once for all of them.

Its name and addresses are placeholders, so a role may write them into a text, but must not decide anything by them.
What the roles read of anything else is either known, or an error.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from ...modules import artifacts
from .._common._facts import _cluster_topology
from .._settings._variables import _expressions, _templates, _visible_roles
from . import _certificate_plan, _component_definitions, _host_definition, _in_roles, _views

HOST = "quorate-mark-of-host"
"""Its name in the inventory."""

ROLES_OF_WORKERS = ("artifacts", "pki", *_visible_roles.NODE)

UNKNOWN = "variables_of_the_host"


class UnknownValueError(_component_definitions.DefinitionError):
    """An expression has read what the stand-in does not know. The message has the paths."""


def build_magic_variables(task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables that Ansible would give the stand-in if it were a real host."""
    return {
        # Roles name the files of others by relative paths, and the task need not be in a role.
        "ansible_search_path": [str(_templates.ROLES / "workers"), *(task_vars.get("ansible_search_path") or ())],
        "inventory_dir": _cluster_topology.get_topology(task_vars)["inventory_directory"],
        "inventory_hostname": HOST,
        "role_path": str(_templates.ROLES / "artifacts"),
    }


def build_unknown_variables(names: Iterable[str]) -> dict[str, Any]:
    """Define variables that the real hosts have, so that reading one is an error, even with the filter default."""
    variables: dict[str, Any] = {UNKNOWN: _views.PartialMapping({})}
    for name in names:
        variables[name] = trust_as_template(f"{{{{ {UNKNOWN}[{json.dumps(name)}] }}}}")
    return variables


class StandIn:
    """Evaluates what the roles want of a worker.

    C(variables) are those of the host. Those named in C(overriding) win over the internal ones of the roles.
    """

    def __init__(
        self,
        action: ActionBase,
        variables: Mapping[str, Any],
        *,
        overriding: Collection[str],
        templates: type[_in_roles.RoleTemplates] = _in_roles.RoleTemplates,
    ) -> None:
        # The passphrase may be costly to look up, and only signing needs it.
        self._variables = {**variables, "pki_passphrase": ""}
        self._overriding = overriding
        self._templar = action._templar
        self._templates = templates(action, self._add_role_variables(_visible_roles.NODE))

    def render_components(self) -> list[dict[str, Any]]:
        """Return the components of the worker, with rendered templates."""
        entries = self.evaluate(_host_definition.PARTS["node"].variable, roles=_visible_roles.NODE)["components"]
        with self._refuse_unknown_values():
            rendered, _components = _component_definitions.parse(entries, self._templates)
        return rendered

    def evaluate_certificate_arguments(self) -> dict[str, Any]:
        """Return the arguments that the role pki gives the module certificates."""
        return self._evaluate_arguments("certificates", _certificate_plan.ARGUMENT_SPEC)

    def evaluate_artifact_arguments(self) -> dict[str, Any]:
        """Return the arguments that the role artifacts gives its module."""
        return self._evaluate_arguments("binaries", artifacts.ARGUMENT_SPEC)

    def evaluate(self, expression: str, *, roles: tuple[str, ...] = ROLES_OF_WORKERS) -> Any:
        """Return the value that a Jinja expression has in some roles. It is given without braces."""
        template = trust_as_template(f"{{{{ {expression} }}}}")
        with self._refuse_unknown_values():
            return _expressions.Evaluator(self._templar, self._add_role_variables(roles)).evaluate(template).value

    def _add_role_variables(self, roles: tuple[str, ...]) -> dict[str, Any]:
        return _in_roles.add_role_variables(self._variables, roles, extra=self._overriding)

    def _evaluate_arguments(self, name: str, specification: Mapping[str, Any]) -> dict[str, Any]:
        part = _host_definition.PARTS[name]
        values = self.evaluate(part.variable, roles=part.roles)
        result = ArgumentSpecValidator(dict(specification)).validate(values)
        if result.error_messages:
            raise _component_definitions.DefinitionError(result.error_messages[0])
        return dict(result.validated_parameters)

    @contextlib.contextmanager
    def _refuse_unknown_values(self) -> Iterator[None]:
        """Fail after a block that has read something unknown. Another error of the block only follows from that."""
        try:
            yield
        finally:
            if paths := list(_find_unknown_reads(self._variables)):
                raise UnknownValueError(", ".join(paths))


def _find_unknown_reads(variables: Mapping[str, Any]) -> Iterator[str]:
    """Yield the path of each unknown value that was read, as a user would write it."""
    for name, value in variables.items():
        if name in ("ansible_facts", "cluster_topology", UNKNOWN):
            for path in _views.find_missing_keys(value, name=name):
                yield path.replace(f".{HOST}", "[inventory_hostname]")
