# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates the variables of one host, with the defaults of the roles where they are needed."""

from __future__ import annotations

import dataclasses
import functools
import itertools
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import to_plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._templates import ROLES

# Each version of Ansible has another kind of value for omit. This one is the same in all.
OMIT = "__quorate_omit__"

# ansible-core 2.18 could evaluate such a text, also if a host has chosen it. The header #jinja2: sets other delimiters.
EXPRESSION = re.compile(r"\{[{%#]|#jinja2:")

DEFAULTS = "defaults/main.yml"
INTERNAL = "vars/**/*.yml"

STATE_DIRECTORY = (
    "((cluster_state_directory | ansible.builtin.expanduser) if cluster_state_directory else inventory_dir)"
)


class ExpressionError(Exception):
    """An expression cannot be evaluated."""


@dataclasses.dataclass(frozen=True)
class EvaluatedValue:
    """The value of a variable. C(differs) is true if Ansible would not come to the same one in a role."""

    value: Any
    differs: bool = False


def _load_yaml(path: Path) -> Any:
    return yaml.load(path.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders


@functools.cache
def load_declared_variables() -> _variables.DeclaredVariables:
    """Return the variables that the roles declare."""
    return _variables.collect_declared(
        {path.parents[1].name: _load_yaml(path) for path in ROLES.glob("*/meta/argument_specs.yml")}
    )


@functools.cache
def _load_by_role(pattern: str) -> dict[str, dict[str, Any]]:
    """Load the variables from the files of each role that match this pattern."""
    variables_by_role: dict[str, dict[str, Any]] = {}
    for role in ROLES.iterdir():
        variables_by_role[role.name] = {}
        for path in sorted(role.glob(pattern)):
            variables_by_role[role.name].update(_load_yaml(path) or {})
    return variables_by_role


@functools.cache
def load_role_defaults() -> dict[str, Any]:
    """Return the defaults of all roles. A specification lacks most of those that are expressions."""
    defaults = {}
    for variables in _load_by_role(DEFAULTS).values():
        defaults.update(variables)
    return defaults


@functools.cache
def load_role_variables(role: str) -> dict[str, Any]:
    """Return the defaults of a role, and the internal variables that they use, as Ansible would load them."""
    variables = {**_load_by_role(INTERNAL)[role], **_load_by_role(DEFAULTS)[role]}
    return {name: _prepare_templates(value) for name, value in variables.items()}


@functools.cache
def load_all_role_variables() -> dict[str, Any]:
    """Return the defaults and the internal variables of all roles."""
    variables = {}
    for role in _load_by_role(DEFAULTS):
        variables.update(load_role_variables(role))
    return variables


@functools.cache
def load_internal_variables() -> dict[str, Any]:
    """Return the variables below C(vars) of all roles. In a role, they win over the inventory."""
    names = itertools.chain.from_iterable(_load_by_role(INTERNAL).values())
    return {name: load_all_role_variables()[name] for name in names}


def list_internal_names() -> frozenset[str]:
    """Return the variables of the roles that are no settings."""
    return frozenset(load_all_role_variables()).difference(load_role_defaults())


@functools.cache
def list_role_flags(variable: str) -> frozenset[str]:
    """Return the flags that a role sets in every cluster, and that this variable is merged over."""
    role = variable.partition("_")[0]
    names: set[str] = set()
    for internal_variable in (f"__{variable}", f"__{role}_tls_flags"):
        flags = load_all_role_variables().get(internal_variable, {})
        # A flag with a conditional expression is set only in some clusters.
        names.update(name for name, value in flags.items() if not _jinja.has_condition(value))
    return frozenset(names)


def preload_roles() -> None:
    """Read the roles into the caches.

    Call this at the top of an action plugin. Ansible imports it before it forks, so the roles are then read once, and
    not in each task.
    """
    load_declared_variables()
    _load_fallback_variables()


def _prepare_templates(value: Any) -> Any:
    """Mark all texts in a value from a role as templates that may be evaluated."""
    if isinstance(value, dict):
        return {key: _prepare_templates(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_prepare_templates(item) for item in value]
    return _ansible.trust_as_template(value) if isinstance(value, str) else value


@functools.cache
def _load_fallback_variables() -> dict[str, Any]:
    """Return the variables of all roles, so that paths in the state directory work before the topology exists."""
    return {name: _provide_directory(value) for name, value in load_all_role_variables().items()}


def _provide_directory(value: Any) -> Any:
    """Put each template that needs only the directory of the topology into a scope that has it.

    For all other templates, also those of the user, the topology has to stay undefined.
    """
    if isinstance(value, dict):
        return {key: _provide_directory(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_provide_directory(item) for item in value]
    if isinstance(value, str) and _jinja.reads_only_attribute(
        value, variable="cluster_topology", attribute="directory"
    ):
        scope = "{% with cluster_topology = {'directory': " + STATE_DIRECTORY + "} %}"
        return _ansible.trust_as_template(scope + value + "{% endwith %}")
    return value


def is_plain(value: Any) -> bool:
    """Return whether a value needs no templating and no decryption."""
    if isinstance(value, str):
        return not EXPRESSION.search(value)
    if isinstance(value, Mapping):
        return all(is_plain(item) for item in value.values())
    if isinstance(value, (list, tuple)):
        return all(is_plain(item) for item in value)
    return value is None or isinstance(value, (bool, int, float))


def _drop_omitted(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _drop_omitted(item) for key, item in value.items() if item != OMIT}
    if isinstance(value, list):
        return [_drop_omitted(item) for item in value if item != OMIT]
    return value


class Evaluator:
    """Evaluates expressions with the variables of one host."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._templar = templar
        self._variables = variables

    @functools.cached_property
    def _host_variables(self) -> dict[str, Any]:
        non_empty = {
            name: value
            for name, value in self._variables.items()
            if not load_declared_variables().means_default(name, value)
        }
        return {**non_empty, "omit": OMIT}

    @functools.cached_property
    def _templar_without_defaults(self) -> Any:
        return _ansible.copy_templar(self._templar, available_variables=self._host_variables)

    @functools.cached_property
    def _templar_with_defaults(self) -> Any:
        return _ansible.copy_templar(
            self._templar, available_variables={**_load_fallback_variables(), **self._host_variables}
        )

    def given(self) -> Mapping[str, Any]:
        """Return the variables that are not empty."""
        return self._host_variables

    def as_in_roles(self, converted: Iterable[str]) -> dict[str, Any]:
        """Return all variables that a task of the roles would have, with these converted as by L(evaluate_for_roles)."""
        variables = {**load_all_role_variables(), **self._host_variables}
        for name in converted:
            variables[name] = self.evaluate_for_roles(name)
        return variables

    def evaluate(self, expression: Any) -> EvaluatedValue:
        """Return the value of an expression, or C(OMIT).

        The defaults are tried second, so that the filter C(default) keeps its meaning.
        """
        try:
            value = self._render(self._templar_without_defaults, expression)
            needs_defaults = False
        except ExpressionError:
            value = self._render(self._templar_with_defaults, expression)
            needs_defaults = True
        cleaned = _drop_omitted(value)
        return EvaluatedValue(cleaned, differs=needs_defaults or cleaned != value)

    def evaluate_for_roles(self, name: str) -> Any:
        """Return the value of a variable as the roles need it: converted to its type, or the default if it is empty."""
        value = self.evaluate(self._variables.get(name)).value
        if value == OMIT or load_declared_variables().means_default(name, value):
            value = self._render(self._templar_with_defaults, _load_fallback_variables()[name])
            # A default may be another variable, which may have a unit.
            if not isinstance(value, str) or "unit" not in load_declared_variables().get_type(name):
                return value
        return load_declared_variables().read(name, value)

    @staticmethod
    def _render(templar: Any, expression: Any) -> Any:
        try:
            return to_plain(templar.template(expression))
        except (AnsibleError, RecursionError) as error:
            raise ExpressionError(" ".join(str(error).split())) from None
