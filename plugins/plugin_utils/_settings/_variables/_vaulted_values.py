# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the texts in variables that come from Ansible Vault.

An expression forgets where its parts came from. So the variables are searched as they are written, whatever their
names are, and the texts are later hidden wherever they occur.
"""

from __future__ import annotations

import contextlib
import functools
import os
import re
from collections.abc import Iterator, Mapping
from typing import Any

import tomllib
import yaml
from ansible.errors import AnsibleError
from ansible.template import trust_as_template

from ..._common import _ansible
from ..._common._formats import _vault
from ..._common._run_files import _vaulted
from . import _expressions

NOT_WRITTEN_BY_USERS = frozenset(
    {"ansible_delegated_vars", "ansible_facts", "cluster_topology", "groups", "host_observation", "hostvars", "vars"}
)

_EXPRESSION = re.compile(r"\{\{.*?\}\}|\{%.*?%\}|\{#.*?#\}", re.DOTALL)
_FILE_LOOKUP = re.compile(
    r"""\b(?:lookup|query|q)\(\s*['"](?:ansible\.builtin\.)?(?:file|unvault)['"]\s*,((?:[^(),]|\([^()]*\))+)"""
)


def search(action: Any, task_vars: Mapping[str, Any], *, hosts: Mapping[str, Mapping[str, Any]]) -> dict[str, str]:
    """Hide the vaulted texts in the variables of a task for the rest of the run, and those in the raw ones of hosts.

    Return the files that these variables look up, each with one such variable.
    """
    finder = _Finder(action, task_vars)
    for variables in hosts.values():
        finder.search(variables)
    if finder.reads_other_hosts:
        for name in {*task_vars["groups"]["all"], "localhost"}.difference(hosts):
            # The run may lack the password for the files of a host that it does not use.
            with contextlib.suppress(AnsibleError):
                finder.search(_ansible.get_raw_variables(task_vars["hostvars"], name))
    if hosts:
        finder.search_toml_inventories()
    finder.search(task_vars)
    if finder.has_met_vault or _ansible.has_vault_password():
        _vaulted.add(finder.texts)
    return finder.looked_up


def list_texts(data: Any) -> Iterator[str]:
    """Yield the values in nested data as text."""
    for value in _list_new_values(data, seen={}):
        yield str(value)


def _is_written_by_user(name: str, value: Any) -> bool:
    """Facts and the results that the collection registers are large, and each host has its own."""
    is_own_result = name.startswith("__") and isinstance(value, dict) and "changed" in value
    return name not in NOT_WRITTEN_BY_USERS and not is_own_result


def _list_new_values(data: Any, *, seen: dict[int, Any]) -> Iterator[Any]:
    """Yield the values in nested data, each object once. C(seen) keeps them, so that their IDs are not used again."""
    pending = [data]
    while pending:
        value = pending.pop()
        if id(value) in seen:
            continue
        seen[id(value)] = value
        if isinstance(value, dict):
            pending.extend(value.values())
        elif isinstance(value, (list, tuple, set)):
            pending.extend(value)
        elif value is not None:
            yield value


class _Finder:
    """Collects the vaulted texts. Hosts share the values of their groups, and each is examined once.

    Attributes:
        texts: what it has found.
        has_met_vault: whether any value is encrypted, also if the run cannot decrypt it.
        reads_other_hosts: whether an expression names C(hostvars).
        looked_up: the files of lookups, each with a variable that reads it.
    """

    def __init__(self, action: Any, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._task_vars = task_vars
        self._seen: dict[int, Any] = {}
        self._paths_of_each_host: dict[str, str] = {}
        self.looked_up: dict[str, str] = {}
        self.texts: set[str] = set()
        self.has_met_vault = False
        self.reads_other_hosts = False

    def search(self, variables: Mapping[str, Any]) -> None:
        paths = {}
        for name, value in variables.items():
            if id(value) not in self._seen and _is_written_by_user(name, value):
                paths.update(dict.fromkeys(self._search_value(value), name))

        self._paths_of_each_host.update({path: name for path, name in paths.items() if "inventory_hostname" in path})
        for path, name in (paths | self._paths_of_each_host).items():
            self._search_looked_up_file(path, variables, name=name)

    def _search_value(self, data: Any) -> list[str]:
        """Collect the vaulted texts of a variable. Return the expressions for the files that it looks up."""
        paths = []
        for value in _list_new_values(data, seen=self._seen):
            if _ansible.is_encrypted_value(value):
                self.has_met_vault = True
                # What the run cannot decrypt, it cannot show.
                with contextlib.suppress(AnsibleError):
                    self._add_decrypted(str(value))
                continue
            file = _ansible.get_source_file(value)
            if file and _may_be_encrypted(file):
                self.has_met_vault = True
                self.texts.update([str(value), *_EXPRESSION.split(str(value))])
            # Only the user's own expressions may be evaluated, and no text from a host.
            if _ansible.is_trusted_template(value):
                self.reads_other_hosts |= "hostvars" in value
                paths += _FILE_LOOKUP.findall(value)
        return paths

    def search_toml_inventories(self) -> None:
        """Ansible does not note the origin of their values."""
        for source in _ansible.get_parsed_sources(self._task_vars["hostvars"]):
            if source.endswith(".toml") and _may_be_encrypted(source):
                self.has_met_vault = True
                with contextlib.suppress(AnsibleError, tomllib.TOMLDecodeError):
                    self.texts.update(list_texts(tomllib.loads(self._action._loader.get_text_file_contents(source))))

    def _search_looked_up_file(self, expression: str, variables: Mapping[str, Any], *, name: str) -> None:
        loader = self._action._loader
        evaluator = _expressions.Evaluator(self._action._templar, {**self._task_vars, **variables})
        with contextlib.suppress(AnsibleError, _expressions.ExpressionError):
            file = evaluator.evaluate(trust_as_template("{{ " + expression + " }}")).value
            search_path = self._task_vars.get("ansible_search_path") or []
            path = loader.path_dwim_relative_stack(list(search_path), "files", str(file))
            if path in self.looked_up or not os.path.isfile(path):
                return
            self.looked_up[path] = name
            if _may_be_encrypted(path):
                self.has_met_vault = True
                self._add_decrypted(str(loader.get_text_file_contents(path)))

    def _add_decrypted(self, text: str) -> None:
        self.texts.add(text)
        # A text may stand for a mapping or a list, whose values are then used one by one.
        with contextlib.suppress(yaml.YAMLError, RecursionError):
            self.texts.update(list_texts(yaml.load(str.encode(text, "utf-8", "replace"), yaml.BaseLoader)))  # noqa: S506 - it makes only texts


@functools.cache
def _may_be_encrypted(path: str) -> bool:
    """Return whether a file is encrypted, or cannot be read again to find that out, as a pipe."""
    with contextlib.suppress(OSError):
        if os.path.isfile(path):
            with open(path, "rb") as file:
                return _vault.is_encrypted(file.read(100))
    return True
