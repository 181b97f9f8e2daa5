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

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.template import trust_as_template

from .._common import _ansible
from .._common._facts import _cluster_topology
from .._common._run_files import _journal
from .._settings._variables import _expressions, _templates, _visible_roles
from . import _component_definitions, _definition_store, _in_roles

HOOKS_AROUND_THE_RUN = frozenset({"before_run", "after_run", "before_upgrade", "after_upgrade"})
"""Any other hook runs between two tasks that read a definition, and may change a file or a host that it comes from."""


@dataclasses.dataclass(frozen=True)
class Part:
    """A part of the definition of a host.

    Attributes:
        roles: the role that defines it, and then the other roles whose variables it has.
        variable: its variable with the arguments of C(module).
        module: the module that applies it.
        etcd_instance: see roles/etcd/vars/main/instances.yml.
    """

    roles: tuple[str, ...]
    variable: str
    module: str = "components"
    etcd_instance: str = "objects"

    @property
    def has_components(self) -> bool:
        return self.module == "components"


PARTS = {
    "binaries": Part(("artifacts",), "__artifacts_definition", module="artifacts"),
    "certificates": Part(("pki",), "__pki_definition", module="certificates"),
    "etcd": Part(("etcd",), "__etcd_definition"),
    "events": Part(("etcd",), "__etcd_events_definition", etcd_instance="events"),
    "options": Part(_visible_roles.ETCD_OPTIONS, "__etcd_options_definition"),
    "control_plane": Part(("masters",), "__masters_definition"),
    "node": Part(_visible_roles.NODE, "__workers_definition"),
}

MODULES = ("artifacts", "certificates", "components")
"""The modules that apply a part."""


def preload() -> None:
    """Import the actions of these modules, and read the roles, before Ansible forks the processes of the tasks."""
    _expressions.preload_roles()
    for module in MODULES:
        importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.action.{module}")


def read_part(action: ActionBase, task_vars: Mapping[str, Any], name: str) -> dict[str, Any]:
    """Return a part, and keep it for later tasks. An error in it fails the task."""
    definition = PartDefinition(action, task_vars, name)
    try:
        arguments = definition.get_arguments()
    except _component_definitions.DefinitionError as error:
        raise AnsibleActionFail(str(error)) from None
    definition.save()
    return arguments


class PartDefinition:
    """One part of the definition of the host of a task."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any], name: str) -> None:
        self._action = action
        self._name = name
        self._variables = _build_variables(action, PARTS[name], task_vars)
        self._expression = trust_as_template(f"{{{{ {PARTS[name].variable} }}}}")
        self._unsaved: tuple[dict[str, Any], _templates.Templates] | None = None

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
        if not self._unsaved or not HOOKS_AROUND_THE_RUN.issuperset(hooks) or is_preview:
            return
        arguments, templates = self._unsaved
        inputs = _definition_store.find_inputs(
            self._variables,
            own_texts=[self._expression, *templates.own_sources],
            other_texts=templates.other_sources,
        )
        if inputs is not None:
            _definition_store.save(self._name, arguments, variables=self._variables, inputs=inputs)

    def _evaluate(self) -> tuple[dict[str, Any], _templates.Templates]:
        """Return the arguments, and what has rendered their templates."""
        variables = dict(self._variables)
        _in_roles.evaluate_reused(self._action._templar, self._expression, variables)
        templates = _in_roles.RoleTemplates(self._action, variables)
        arguments: dict[str, Any] = _in_roles.evaluate(self._action._templar, self._expression, variables)
        if PARTS[self._name].has_components:
            arguments["components"], _parsed = _component_definitions.parse(arguments["components"], templates)
            arguments["files"] = _component_definitions.render_files(arguments.get("files", ()), templates)
        return arguments, templates


def _build_variables(action: ActionBase, part: Part, task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the variables that a task of the roles of a part would have, whatever roles this task is in."""
    given = _expressions.without_defaults(
        task_vars, of_play=_ansible.get_play_variable_names(action), keep=_expressions.load_role_variables(*part.roles)
    )
    extra = _ansible.get_extra_variable_names(task_vars["hostvars"])
    role_path = str(_templates.ROLES / part.roles[0])
    return {
        **_in_roles.add_role_variables(given, part.roles, extra=extra),
        "__etcd_instance": part.etcd_instance,
        "ansible_search_path": [role_path, *task_vars["ansible_search_path"]],
        "role_path": role_path,
    }
