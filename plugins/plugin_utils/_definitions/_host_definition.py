# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: evaluates what a host should have, and keeps it for the later tasks of the run.

Each part of a definition is one variable of a role, with the arguments of a module. See README.md.
"""

from __future__ import annotations

import dataclasses
import importlib
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import (
    _component_definitions,
    _definition_store,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import to_plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _references, _templates

HOOKS_AROUND_THE_RUN = frozenset({"before_run", "after_run", "before_upgrade", "after_upgrade"})
"""Any other hook runs between two tasks that read a definition, and may change a file or a host that it comes from."""


@dataclasses.dataclass(frozen=True)
class Part:
    """A part of the definition of a host.

    Attributes:
        role: the role that defines it.
        variable: its variable with the arguments of C(module).
        module: the module that compares it with the host.
        etcd_instance: see roles/etcd/vars/main/instances.yml.
    """

    role: str
    variable: str
    module: str = "component_plan"
    etcd_instance: str = "objects"

    @property
    def has_components(self) -> bool:
        return self.module == "component_plan"


PARTS = {
    "binaries": Part("artifacts", "__artifacts_definition", module="artifacts"),
    "certificates": Part("pki", "__pki_definition", module="certificates"),
    "etcd": Part("etcd", "__etcd_definition"),
    "events": Part("etcd", "__etcd_events_definition", etcd_instance="events"),
    "options": Part("etcd", "__etcd_options_definition"),
    "control_plane": Part("masters", "__masters_definition"),
    "node": Part("workers", "__workers_definition"),
}

MODULES = ("artifacts", "certificates", "component_plan", "components")
"""The modules that compare or apply a part."""


def preload() -> None:
    """Import the actions of these modules, and read the roles, before Ansible forks the processes of the tasks."""
    _expressions.preload_roles()
    for module in MODULES:
        importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.action.{module}")


class PartDefinition:
    """One part of the definition of the host of a task."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any], name: str) -> None:
        self._action = action
        self._name = name
        self._variables = _build_variables(PARTS[name], task_vars)
        self._unsaved: tuple[dict[str, Any], list[str]] | None = None

    def get_arguments(self) -> dict[str, Any]:
        """Return the part as plain data, with rendered templates. It is evaluated unless an earlier task has saved it."""
        saved = _definition_store.load(self._name, self._variables)
        if saved is not None:
            return saved
        self._unsaved = self._evaluate()
        return self._unsaved[0]

    def save(self) -> None:
        """Keep the part for later tasks."""
        hooks = _cluster_topology.get_topology(self._variables).get("hooks", {})
        # The preview comes before the installation of packages and certificates, on which components depend.
        is_preview = _journal.get_phase(self._variables) == _journal.PREVIEW
        if self._unsaved and HOOKS_AROUND_THE_RUN.issuperset(hooks) and not is_preview:
            arguments, texts = self._unsaved
            inputs = _references.count_uses(texts, self._variables)
            _definition_store.save(self._name, arguments, variables=self._variables, inputs=inputs)

    def _evaluate(self) -> tuple[dict[str, Any], list[str]]:
        """Return the arguments, and the expression and templates that they come from."""
        part = PARTS[self._name]
        expression = _ansible.trust_as_template(f"{{{{ {part.variable} }}}}")
        templar = self._action._templar
        of_roles = _expressions.load_all_role_variables()
        variables = _references.without_unused(self._variables, expression, optional=of_roles)
        # A copy of the templar would look for each filter again.
        variables_of_the_task = templar.available_variables
        templar.available_variables = variables
        try:
            _evaluate_reused_variables(templar, variables, expression)
            arguments = to_plain(templar.template(expression))
        finally:
            templar.available_variables = variables_of_the_task
        if not part.has_components:
            return arguments, [expression]
        templates = _templates.Templates(
            self._action, self._variables | variables, search_path=variables["ansible_search_path"], optional=of_roles
        )
        arguments["components"], _components = _component_definitions.parse(arguments["components"], templates)
        arguments["files"] = _component_definitions.render_files(arguments.get("files", ()), templates)
        return arguments, [expression, *templates.rendered_sources]


def _build_variables(part: Part, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables of a task, with those of all roles at the precedence that Ansible gives them."""
    overridden = _ansible.get_extra_variable_names(task_vars["hostvars"])
    internal = {name: value for name, value in _expressions.load_internal_variables().items() if name not in overridden}
    role_path = str(_templates.ROLES / part.role)
    return {
        **_expressions.load_all_role_variables(),
        **task_vars,
        **internal,
        "__etcd_instance": part.etcd_instance,
        "ansible_search_path": [role_path, *task_vars["ansible_search_path"]],
        "role_path": role_path,
    }


def _evaluate_reused_variables(templar: Any, variables: dict[str, Any], expression: str) -> None:
    """Replace the variables of roles that an expression needs several times by their values.

    Ansible would evaluate them again at each use.
    """
    role_variables = _expressions.load_all_role_variables()
    for name, uses in _references.count_uses([expression], variables).items():
        text = variables.get(name)
        if uses == 1 or name not in role_variables or not isinstance(text, str) or _expressions.is_plain(text):
            continue
        try:
            value = templar.template(text)
        except (AnsibleError, RecursionError):
            # This host may not need it. If it does, the expression fails with the same error.
            continue
        # ansible-core 2.18 would evaluate a value that looks like an expression.
        if _expressions.is_plain(value):
            variables[name] = value
