# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates expressions and templates as a task of some roles would. See README.md."""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Callable, Collection, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from .._common._plain import to_plain
from .._settings._variables import _expressions, _references, _templates

_UNDEFINED_NAME = re.compile(r"'(\w+)' (?:is undefined|not defined|was found)|with this name: (\w+)")


def add_role_variables(
    variables: Mapping[str, Any], roles: tuple[str, ...], *, extra: Collection[str]
) -> dict[str, Any]:
    """Add the variables of some roles, at the precedence that Ansible gives them. C(extra) names those of C(-e)."""
    internal = _expressions.load_internal_variables(*roles)
    overriding = {name: value for name, value in internal.items() if name not in extra}
    return _expressions.with_vars({**_expressions.load_role_variables(*roles), **variables, **overriding})


def evaluate_reused(templar: Any, expression: str, variables: dict[str, Any]) -> None:
    """Replace the variables of roles that an expression of the collection needs several times by their values.

    Ansible would evaluate them again at each use. What the user has set stays as it is written.
    """
    of_roles = {name: value for name, value in variables.items() if _expressions.is_of_role(name, value)}
    for name, count in _references.count_words([expression], of_roles).items():
        text = of_roles.get(name)
        if count == 1 or not isinstance(text, str) or _expressions.is_plain(text):
            continue
        # This host may not need it. If it does, the expression fails with the same error.
        with contextlib.suppress(AnsibleError, RecursionError):
            value = _evaluate(templar, text, variables)
            # is_plain also evaluates the items of a list or mapping, which Ansible returns unevaluated.
            if _expressions.is_plain(value):
                variables[name] = value


def evaluate(templar: Any, expression: str, variables: dict[str, Any]) -> Any:
    """Return the value of an expression as plain data."""
    render = functools.partial(_evaluate, templar, expression)
    return to_plain(_add_missing_defaults(render, variables, templar=templar))


def _evaluate(templar: Any, expression: str, variables: dict[str, Any]) -> Any:
    # A copy of the templar would look for each filter again.
    variables_of_the_task = templar.available_variables
    templar.available_variables = variables
    try:
        return templar.template(expression)
    finally:
        templar.available_variables = variables_of_the_task


class RoleTemplates(_templates.Templates):
    """Renders the templates of a definition. They may also name the variables of other roles."""

    def __init__(self, action: ActionBase, variables: dict[str, Any]) -> None:
        super().__init__(action, variables, search_path=variables["ansible_search_path"])

    def _render(self, templar: Any, text: str, variables: dict[str, Any]) -> str:
        # An attempt that fails would still run the lookups.
        printed = _references.list_printed(text) if text in self.other_sources else set()
        render = functools.partial(super()._render, templar, text)
        return str(_add_missing_defaults(render, variables, templar=templar, needed=printed))


def _add_missing_defaults(
    render: Callable[[dict[str, Any]], Any], variables: dict[str, Any], *, templar: Any, needed: Collection[str] = ()
) -> Any:
    """Render a text. While that fails, add the variables of other roles that the error names.

    A text that Ansible accepts gets none, and in any other the filter C(default) keeps its meaning.
    """
    of_roles = _expressions.load_all_role_variables()
    attempt = variables
    missing = {name for name in needed if name in of_roles and name not in variables}
    while True:
        if missing:
            settings = _evaluate_settings(templar, variables, reading=missing)
            attempt = _expressions.with_vars({**{name: of_roles[name] for name in missing}, **attempt, **settings})
        try:
            return render(attempt)
        except AnsibleError as error:
            absent = of_roles.keys() - attempt.keys()
            if not absent:
                raise
            named = {"".join(groups) for groups in _UNDEFINED_NAME.findall(str(error))}
        # Not each error names its variable.
        missing = absent & named or absent


def _evaluate_settings(templar: Any, variables: Mapping[str, Any], *, reading: set[str]) -> dict[str, Any]:
    """Return the values of the user's settings that may read some names, as the inventory check has judged them."""
    evaluator = _expressions.Evaluator(templar, variables)
    values = {}
    for name in _expressions.list_expression_settings(variables):
        reads = _references.find_reads(variables[name], variables)
        if reads is not None and reads.isdisjoint(reading):
            continue
        # If the text needs one that fails, it reports the error itself.
        with contextlib.suppress(_expressions.ExpressionError):
            values[name] = evaluator.evaluate_setting(name).value
    return values
