# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates the variables of one host, with the defaults of the roles where they are needed."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.template import trust_as_template

from ..._common import _ansible
from ..._common._formats import _jinja
from ..._common._plain import to_plain
from .._values import _variables
from . import _references, _role_files, _visible_roles
from ._templates import ROLES

# Each version of Ansible has another kind of value for omit. This one is the same in all.
OMIT = "__quorate_omit__"

STATE_DIRECTORY = (
    "((cluster_state_directory | ansible.builtin.expanduser) if cluster_state_directory else inventory_dir)"
)


class ExpressionError(Exception):
    """An expression cannot be evaluated."""


@dataclasses.dataclass(frozen=True)
class EvaluatedValue:
    """The value of a variable.

    Attributes:
        value: plain data, or C(OMIT).
        differs: whether it has omit, or fails in a task without the defaults of some role.
        varies: whether a task that has the defaults of other roles would come to another value.
    """

    value: Any
    differs: bool = False
    varies: bool = False


@functools.cache
def load_declared_variables() -> _variables.DeclaredVariables:
    """Return the variables that the roles declare."""
    return _variables.collect_declared(
        {path.parents[1].name: _role_files.load_yaml(path) for path in ROLES.glob("*/meta/argument_specs.yml")}
    )


@functools.cache
def load_role_defaults() -> dict[str, Any]:
    """Return the defaults of all roles. A specification lacks most of those that are expressions."""
    defaults = {}
    for variables in _role_files.load_by_role(_role_files.DEFAULTS).values():
        defaults.update(variables)
    return defaults


@functools.cache
def load_role_variables(*roles: str) -> dict[str, Any]:
    """Return the defaults and the internal variables of some roles, as Ansible would load them."""
    variables = load_all_role_variables()
    return {name: variables[name] for role in roles for name in _role_files.load_variables(role)}


@functools.cache
def load_all_role_variables() -> dict[str, Any]:
    """Return the defaults and the internal variables of all roles."""
    variables = {}
    for role in _list_roles():
        variables.update(_prepare_templates(_role_files.load_variables(role)))
    return variables


@functools.cache
def load_internal_variables(*roles: str) -> dict[str, Any]:
    """Return the variables below C(vars) of some roles. In a role, they win over the inventory."""
    names_by_role = _role_files.load_by_role(_role_files.INTERNAL)
    return {name: load_all_role_variables()[name] for role in roles for name in names_by_role[role]}


def _list_roles() -> tuple[str, ...]:
    return tuple(_role_files.load_by_role(_role_files.DEFAULTS))


def is_of_role(name: str, value: Any) -> bool:
    """Return whether a variable has the value that its role gives it."""
    variables = load_all_role_variables()
    # The comparison would decrypt a value of the vault, which is none of these.
    return (
        name in variables and isinstance(value, (str, int, float, list, dict, type(None))) and value == variables[name]
    )


def without_defaults(
    task_vars: Mapping[str, Any], *, of_play: Collection[str], keep: Collection[str] = ()
) -> dict[str, Any]:
    """Return the variables of a task without the settings that only come from the defaults of its roles.

    C(of_play) names the variables of the play. Those of C(keep) stay in any case.
    """
    specs = load_declared_variables().specs
    defaults = {
        name for name in specs.keys() & task_vars.keys() if name not in keep and is_of_role(name, task_vars[name])
    }
    if defaults:
        of_host = _ansible.get_raw_variables(task_vars["hostvars"], task_vars["inventory_hostname"])
        defaults = defaults.difference(of_host, of_play)
    return {name: value for name, value in task_vars.items() if name not in defaults}


def with_vars(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Add the variable C(vars), in which a task has all of its other variables."""
    others = {name: value for name, value in variables.items() if name != "vars"}
    return {**others, "vars": others}


def list_expression_settings(variables: Mapping[str, Any]) -> list[str]:
    """Return the settings for which the user has written an expression. A passphrase may be costly to look up."""
    specs = load_declared_variables().specs
    names = [name for name in variables if name in specs and "passphrase" not in name]
    return [name for name in names if not is_plain(variables[name]) and not is_of_role(name, variables[name])]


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


def map_role_flags() -> dict[str, frozenset[str]]:
    """Return L(list_role_flags) for each variable with flags."""
    return {name: list_role_flags(name) for name in load_declared_variables().specs if name.endswith("_flags")}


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
    return trust_as_template(value) if isinstance(value, str) else value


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
        return trust_as_template(scope + value + "{% endwith %}")
    return value


def is_plain(value: Any) -> bool:
    """Return whether a value needs no templating and no decryption."""
    if isinstance(value, str):
        return not _jinja.is_template(value)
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
        self._templars: dict[tuple[str, ...], Any] = {}

    @functools.cached_property
    def _host_variables(self) -> dict[str, Any]:
        non_empty = {
            name: value
            for name, value in self._variables.items()
            if not load_declared_variables().means_default(name, value)
        }
        return {**non_empty, "omit": OMIT}

    def given(self) -> Mapping[str, Any]:
        """Return the variables that are not empty."""
        return self._host_variables

    def convert(self, names: Iterable[str]) -> dict[str, Any]:
        """Return the variables that are not empty, with these converted as by L(evaluate_for_roles)."""
        return {**self._host_variables, **{name: self.evaluate_for_roles(name) for name in names}}

    def evaluate(self, expression: Any) -> EvaluatedValue:
        """Return the value of an expression that belongs to no role.

        The defaults are tried second, so that the filter C(default) keeps its meaning.
        """
        return self._evaluate(expression, attempts=[(), _list_roles()])

    def evaluate_setting(self, name: str) -> EvaluatedValue:
        """Return the value that Ansible gives a variable in the role that reads it.

        Only if that fails, it gets the defaults of the role cluster, and then those of all roles.
        """
        expression = self._variables.get(name)
        if is_plain(expression):
            return EvaluatedValue(to_plain(expression))
        roles = self._list_visible_roles(name)
        if not roles:
            return self.evaluate(expression)
        return self._evaluate(expression, attempts=[roles, (*roles, "cluster"), _list_roles()])

    def examine_setting(self, name: str) -> EvaluatedValue:
        """Return what L(evaluate_setting) does, and whether the tasks of other roles come to the same value.

        These lack the defaults of its role, and many have those of the role cluster.
        """
        result = self.evaluate_setting(name)
        roles = self._list_visible_roles(name)
        if result.differs or not roles:
            return result
        expression = self._variables[name]
        reads = _references.find_reads(expression, self._host_variables)
        unset = load_role_variables(*roles, "cluster").keys() - self._host_variables.keys()
        if reads is not None and reads.isdisjoint(unset):
            return result
        try:
            values = [self._render(expression, others) for others in ((), (*roles, "cluster"))]
        except ExpressionError:
            return dataclasses.replace(result, differs=True)
        varies = any(value != result.value for value in values)
        return dataclasses.replace(result, varies=varies and not self._may_change_later(reads))

    def evaluate_for_roles(self, name: str) -> Any:
        """Return the value of a variable as the roles need it: converted to its type, or the default if it is empty."""
        value = self.evaluate_setting(name).value
        if value == OMIT or load_declared_variables().means_default(name, value):
            value = self._render(_load_fallback_variables()[name], _list_roles())
            # A default may be another variable, which may have a unit.
            if not isinstance(value, str) or "unit" not in load_declared_variables().get_type(name):
                return value
        return load_declared_variables().read(name, value)

    def _list_visible_roles(self, name: str) -> tuple[str, ...]:
        return _visible_roles.list_for_setting(name, groups=self._variables.get("group_names", ()))

    def _may_change_later(self, reads: set[str] | None) -> bool:
        """Return whether an expression reads a fact, or a variable that a hook may define."""
        if reads is None:
            return False
        undefined = reads.difference(self._host_variables, load_all_role_variables(), ["cluster_topology"])
        has_hooks = bool(self._host_variables.get("cluster_hooks"))
        return not reads.isdisjoint(["ansible_facts", "host_observation"]) or (has_hooks and bool(undefined))

    def _evaluate(self, expression: Any, *, attempts: list[tuple[str, ...]]) -> EvaluatedValue:
        """Return the value with the defaults of the first roles with which the expression works."""
        *first_attempts, last_attempt = attempts
        for position, roles in enumerate(first_attempts):
            with contextlib.suppress(ExpressionError):
                value = self._render(expression, roles)
                cleaned = _drop_omitted(value)
                return EvaluatedValue(cleaned, differs=position > 0 or cleaned != value)
        return EvaluatedValue(_drop_omitted(self._render(expression, last_attempt)), differs=True)

    def _render(self, expression: Any, roles: tuple[str, ...]) -> Any:
        if roles not in self._templars:
            defaults = {name: _load_fallback_variables()[name] for name in load_role_variables(*roles)}
            variables = with_vars({**defaults, **self._host_variables})
            self._templars[roles] = self._templar.copy_with_new_env(available_variables=variables)
        try:
            return to_plain(self._templars[roles].template(expression))
        except (AnsibleError, RecursionError) as error:
            raise ExpressionError(" ".join(str(error).split())) from None
