# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds facts that shadow variables of a run.

By default Ansible makes each fact a variable, which wins over the inventory and over the defaults of roles. A host
chooses the names of its facts. The tasks of the collection drop them. But hooks, earlier plays and fact caches can
bring any fact.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import jinja2

from ....module_utils._problem import Problem, show
from ..._common import _ansible

COLLECTION = Path(__file__).resolve().parents[4]

OWN_FACTS = ("host_observation", "pki_authorities")
"""The facts that the collection sets itself."""

ANSIBLE_VARIABLE = re.compile(
    r"inventory_(dir|file|hostname|hostname_short)|group_names|omit|ansible_(\w+_executable|control_path\w*|host_key_checking|private_key\w*)"
)
"""Variables of Ansible that a run relies on, and that Ansible does not protect from facts."""

REMEDY = (
    "Find the task or the hook that brings this fact: if a module returned it, the host may be compromised. Run with --flush-cache if it is in a fact "
    "cache. To use a fact on purpose, give it another name, and read it as ansible_facts.NAME"
)


def list_injected(hostvars: Mapping[str, Any], host: str) -> frozenset[str]:
    """Return the variables of a host whose value is a fact."""
    return _ansible.get_fact_names(hostvars, host) if _ansible.get_setting("INJECT_FACTS_AS_VARS") else frozenset()


def find_problems(hostvars: Mapping[str, Any], hosts: Iterable[str]) -> list[Problem]:
    """Report each fact that replaces a variable which the run reads."""
    reported = []
    for host in hosts:
        for name in _find_shadowing(hostvars, host):
            what = f"the fact {show(name)} shadows the variable of the same name"
            reported.append(Problem(what=what, remedy=REMEDY, hosts=(host,)))
    return reported


def _find_shadowing(hostvars: Mapping[str, Any], host: str) -> list[str]:
    names = list_injected(hostvars, host).difference(OWN_FACTS)
    shadowing = {name for name in names if ANSIBLE_VARIABLE.fullmatch(name) or _is_collection_variable(name)}
    # An expression that names a fact of the module setup means this fact.
    others = {name for name in names - shadowing if not name.startswith(("ansible_", "discovered_interpreter_"))}
    if others:
        shadowing |= others & _find_dependencies(_ansible.get_raw_variables(hostvars, host), facts=names)
    return sorted(shadowing)


def _is_collection_variable(name: str) -> bool:
    return name.startswith(_list_prefixes()) and name in _collect_words()


@functools.cache
def _list_prefixes() -> tuple[str, ...]:
    role_prefixes = [f"{role.name}_" for role in (COLLECTION / "roles").iterdir()]
    return ("__", *role_prefixes)


@functools.cache
def _collect_words() -> frozenset[str]:
    """Return the words of all roles and playbooks.

    Besides the documented variables, they have the internal ones and the registered results.
    """
    words: set[str] = set()
    for pattern in ("roles/**/[!.]*.yml", "roles/**/[!.]*.j2", "playbooks/**/[!.]*.yml"):
        for path in COLLECTION.glob(pattern):
            words.update(re.findall(r"\w+", path.read_text(encoding="utf-8")))
    return frozenset(words)


def _find_dependencies(variables: Mapping[str, Any], *, facts: frozenset[str]) -> set[str]:
    """Return the variables that the settings of the collection and of the connection use, directly or not."""
    pending = [
        name for name in variables if name.startswith((*_list_prefixes(), "ansible_")) and name != "ansible_facts"
    ]
    used: set[str] = set()
    while pending:
        name = pending.pop()
        if name not in facts and name not in OWN_FACTS:
            new = set(_find_referenced_names(variables.get(name))) - used - {"ansible_facts"}
            used |= new
            pending += new
    return used


def _find_referenced_names(value: Any) -> Iterator[str]:
    if isinstance(value, (Mapping, list, tuple)):
        items = value.values() if isinstance(value, Mapping) else value
        for item in items:
            yield from _find_referenced_names(item)
    elif isinstance(value, str) and "{" in value:
        try:
            # It is only parsed, and never rendered.
            tree = jinja2.Environment(autoescape=True).parse(value)
        except jinja2.TemplateSyntaxError:
            yield from re.findall(r"\w+", value)
        else:
            yield from (node.name for node in tree.find_all(jinja2.nodes.Name))
