# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates the variables of one host, with the defaults of the roles where they are needed."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import re
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._templates import ROLES

# Each version of Ansible has another kind of value for omit. This one is the same in all.
OMIT = "__quorate_omit__"

# ansible-core 2.18 could evaluate such a text, also if a host has chosen it. The header #jinja2: sets other delimiters.
EXPRESSION = re.compile(r"\{[{%#]|#jinja2:")

DEFAULTS, INTERNAL = "defaults/main.yml", "vars/**/*.yml"

STATE_DIRECTORY = (
    "((cluster_state_directory | ansible.builtin.expanduser) if cluster_state_directory else inventory_dir)"
)


class ExpressionError(Exception):
    """An expression cannot be evaluated."""


@dataclasses.dataclass(frozen=True)
class Value:
    """The value of a variable. C(differs) is true if Ansible would not come to the same one in a role."""

    value: Any
    differs: bool = False


def _load(path: Path) -> Any:
    return yaml.load(path.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders


@functools.cache
def known() -> _variables.Declared:
    """The variables that the roles declare."""
    return _variables.declared({path.parents[1].name: _load(path) for path in ROLES.glob("*/meta/argument_specs.yml")})


@functools.cache
def _loaded(pattern: str) -> dict[str, dict[str, Any]]:
    """The variables in some files of each role."""
    return {
        role.name: {name: value for path in sorted(role.glob(pattern)) for name, value in (_load(path) or {}).items()}
        for role in ROLES.iterdir()
    }


@functools.cache
def role_defaults() -> dict[str, Any]:
    """The defaults of all roles. A specification lacks most of those that are expressions."""
    return {name: value for own in _loaded(DEFAULTS).values() for name, value in own.items()}


@functools.cache
def of_role(role: str) -> dict[str, Any]:
    """The defaults of a role, and the internal variables that they are computed from, as Ansible would load them."""
    return {name: _trusted(value) for name, value in {**_loaded(INTERNAL)[role], **_loaded(DEFAULTS)[role]}.items()}


@functools.cache
def _of_roles() -> dict[str, Any]:
    return {name: value for role in _loaded(DEFAULTS) for name, value in of_role(role).items()}


def internal_names() -> frozenset[str]:
    """The variables of the roles that are no settings."""
    return frozenset(_of_roles()).difference(role_defaults())


@functools.cache
def own_flags(variable: str) -> frozenset[str]:
    """The flags that a role sets in every cluster, and that this variable is merged over."""
    layers = (_of_roles().get(name, {}) for name in (f"__{variable}", f"__{variable.partition('_')[0]}_tls_flags"))
    return frozenset(name for layer in layers for name, value in layer.items() if " else " not in str(value))


def read_roles() -> None:
    """For the top of an action plugin. Ansible imports it before it forks, so the roles are then read once, and not in each task."""
    known()
    _of_roles()


def tasks(path: str) -> list[dict[str, Any]]:
    """The tasks of a file below the folder roles, not yet evaluated."""
    return list(_trusted(_load(ROLES / path)))


def task_arguments(path: str, module: str) -> dict[str, Any]:
    """The arguments of a module of the collection in such a file."""
    name = f"quorate.kubernetes.{module}"
    return dict(next(task[name] for task in tasks(path) if name in task))


def _trusted(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _trusted(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_trusted(item) for item in value]
    # The topology does not exist yet, but its folder is known.
    return (
        _ansible.trusted(value.replace("cluster_topology.directory", STATE_DIRECTORY))
        if isinstance(value, str)
        else value
    )


def is_plain(value: Any) -> bool:
    """Whether a value needs no templating and no decryption."""
    if isinstance(value, str):
        return not EXPRESSION.search(value)
    if isinstance(value, Mapping):
        return all(is_plain(item) for item in value.values())
    if isinstance(value, (list, tuple)):
        return all(is_plain(item) for item in value)
    return value is None or isinstance(value, (bool, int, float))


def _without_omitted(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _without_omitted(item) for key, item in value.items() if item != OMIT}
    if isinstance(value, list):
        return [_without_omitted(item) for item in value if item != OMIT]
    return value


class Evaluator:
    """Evaluates expressions with the variables of one host."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._templar = templar
        self._variables = variables

    @functools.cached_property
    def _own(self) -> dict[str, Any]:
        own = {name: value for name, value in self._variables.items() if not known().means_default(name, value)}
        return {**own, "omit": OMIT}

    @functools.cached_property
    def _without_defaults(self) -> Any:
        return _ansible.templar_with(self._templar, available_variables=self._own)

    @functools.cached_property
    def _with_defaults(self) -> Any:
        return _ansible.templar_with(self._templar, available_variables={**_of_roles(), **self._own})

    def given(self) -> Mapping[str, Any]:
        """The variables that are not empty."""
        return self._own

    def settle(self, names: Iterable[str]) -> None:
        """Replace these variables by their values, one after the other. Ansible evaluates a variable again at each use.

        One that fails stays as it is, because nothing may use it. So does one whose value looks like an expression.
        """
        for name in names:
            with contextlib.suppress(ExpressionError):
                if is_plain(value := self._render(self._without_defaults, self._own[name])):
                    self._own[name] = value

    def as_in_roles(self, converted: Iterable[str]) -> dict[str, Any]:
        """All variables that a task of the roles would have, with these converted as by L(for_roles)."""
        return {**_of_roles(), **self._own, **{name: self.for_roles(name) for name in converted}}

    def evaluate(self, expression: Any) -> Value:
        """The value of an expression, or C(OMIT). The defaults are tried second, so that the filter C(default) keeps its meaning."""
        try:
            value, differs = self._render(self._without_defaults, expression), False
        except ExpressionError:
            value, differs = self._render(self._with_defaults, expression), True
        cleaned = _without_omitted(value)
        return Value(cleaned, differs or cleaned != value)

    def for_roles(self, name: str) -> Any:
        """The value of a variable as the roles need it: converted to its type, or the default if it is empty."""
        value = self.evaluate(self._variables.get(name)).value
        if value == OMIT or known().means_default(name, value):
            value = self._render(self._with_defaults, _of_roles()[name])
            # A default may be another variable, which may have a unit.
            if not isinstance(value, str) or "unit" not in known().type_of(name):
                return value
        return known().read(name, value)

    @staticmethod
    def _render(templar: Any, expression: Any) -> Any:
        try:
            return plain(templar.template(expression))
        except (AnsibleError, RecursionError) as error:
            raise ExpressionError(" ".join(str(error).split())) from None
