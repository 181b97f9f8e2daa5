# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the variables of all hosts that belong to the collection, and evaluates their expressions."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _facts, _setting_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._variables import Declared, check, declared
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

ROLES = Path(__file__).resolve().parents[3] / "roles"
CLUSTER_PREFIX = "cluster_"  # variables of this prefix have one value for the whole cluster

# Facts that are collected later. A variable that needs one cannot be computed yet, which is no error.
LATER_FACTS = ("cluster_topology", "host_observation")


def specifications(roles: Path) -> dict[str, Any]:
    """The argument specifications of all roles of the collection, by role."""
    return {path.parents[1].name: _load(path) for path in roles.glob("*/meta/argument_specs.yml")}


@functools.cache
def _role_defaults() -> dict[str, Any]:
    """The defaults of all roles. A specification lacks one that is an expression, if its variable is a number."""
    return {name: value for path in ROLES.glob("*/defaults/main.yml") for name, value in (_load(path) or {}).items()}


def _load(path: Path) -> Any:
    return yaml.load(path.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders


def is_plain(value: Any) -> bool:
    """Whether a value needs no templating and no decryption."""
    if isinstance(value, str):
        return "{{" not in value and "{%" not in value
    if isinstance(value, Mapping):
        return all(is_plain(item) for item in value.values())
    if isinstance(value, (list, tuple)):
        return all(is_plain(item) for item in value)
    return value is None or isinstance(value, (bool, int, float))


class Reader:
    """Reads the variables of hosts that belong to the collection."""

    def __init__(self, *, known: Declared, templar: Any, task_vars: Mapping[str, Any], again: bool = False) -> None:
        """Nothing is read yet. With C(again), variables that no role declares are ignored: earlier tasks of this run may have registered them."""
        self._known = known
        self._templar = templar
        self._task_vars = task_vars
        self._hostvars = task_vars["hostvars"]
        self._again = again
        self.problems: list[Problem] = []
        self.given: dict[str, set[str]] = {}

    def play(self) -> dict[str, Any]:
        """Variables that the play or the task sets for all hosts. Defaults of roles are excluded."""
        own = _ansible.raw_variables(self._hostvars, self._task_vars["inventory_hostname"])
        return {
            name: value
            for name, value in self._task_vars.items()
            if name.startswith(self._known.prefixes)
            and not (name in own and own[name] == value)
            and not (name in self._known.specs and _role_defaults().get(name) == value)
        }

    def host(self, name: str, *, overlay: Mapping[str, Any]) -> tuple[dict[str, Any], str]:
        """The variables of a host, and its ansible_host."""
        raw: dict[str, Any] = {**_ansible.raw_variables(self._hostvars, name), **overlay, "hostvars": self._hostvars}
        # Facts that shadow a variable were refused before. The others are no settings, whatever their names look like.
        facts = _facts.injected(self._hostvars, name)
        self.given[name] = {variable for variable in raw if variable not in facts and variable.startswith(self._known.prefixes)}
        templar = None
        values: dict[str, Any] = {}
        for variable, value in raw.items():
            if (self._again or variable in facts) and variable not in self._known.specs and variable != "ansible_host":
                continue
            if variable != "ansible_host" and not variable.startswith(self._known.prefixes):
                if not variable.startswith("ansible_"):
                    values[variable] = None  # keep the name, because it can be a misspelled variable of a role
                continue
            if not is_plain(value):
                templar = templar or _ansible.templar_with(self._templar, available_variables=raw)
                if not self._compute(variable, host=name, templar=templar, values=values, value=value):
                    continue
            else:
                values[variable] = plain(value)
        return values, str(values.pop("ansible_host", "") or "")

    def _compute(self, variable: str, *, host: str, templar: Any, values: dict[str, Any], value: Any) -> bool:
        try:
            values[variable] = plain(templar.template(value))
        except AnsibleError as error:
            reason = " ".join(str(error).split())
            if not any(fact in reason for fact in LATER_FACTS):
                self.problems.append(
                    Problem(
                        what=f"{variable} cannot be computed: {reason}",
                        remedy=f"Correct the expression in {variable}, or define what it uses",
                        hosts=(host,),
                    )
                )
            return False
        return True


def read(
    groups: Mapping[str, list[str]], *, hosts: Iterable[str], templar: Any, task_vars: Mapping[str, Any], again: bool
) -> tuple[Inventory, _setting_checks.Settings, list[Problem]]:
    """The inventory with its valid variables, the settings of each host, and the problems with all other variables."""
    known = declared(specifications(ROLES))
    reader = Reader(known=known, templar=templar, task_vars=task_vars, again=again)
    overlay = reader.play()
    found = {host: reader.host(host, overlay=overlay) for host in hosts}
    checked = check({host: variables for host, (variables, _connection) in found.items()}, known=known)
    inventory = Inventory(
        groups=groups,
        variables=checked.values,
        connections={host: connection for host, (_variables, connection) in found.items()},
        defaults={name: known.default(name) for name in known.specs if name.startswith(CLUSTER_PREFIX)},
        host_defaults={name: known.default(name) for name in known.specs if not name.startswith(CLUSTER_PREFIX)},
    )
    settings = _setting_checks.Settings(values=checked.values, given=reader.given, known=known)
    return inventory, settings, [*reader.problems, *checked.problems]
