# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the variables of an inventory against the argument specifications of the roles.

Ansible checks the arguments of a role only when the role runs. It stops at the first host, and ignores misspelt names.
This check covers all variables of all hosts before anything runs.
"""

from __future__ import annotations

import dataclasses
import fnmatch
import re
from collections.abc import Iterable, Mapping
from typing import Any, Optional

from ....module_utils._names import find_within_edits
from ....module_utils._problem import Problem, show
from . import _empty_values, _text_values, _value_reader, _value_types, _variable_rules
from ._value_reader import VariableError

# Variables that the collection sets during a run. This includes facts, which Ansible also makes variables by default.
RUNTIME_NAMES = ("cluster_topology", "*_plan", "pki_authorities")
FOREIGN_VARIABLE = "cluster_foreign_variables"

# Only runs that apply add-ons report the mistakes in its entries. A backup or a repair must not stop at them.
CHECKED_LATER = "addons_extra"

# They differ from the name of a role by one letter, but are no misspellings.
NOT_MISSPELLINGS = ("clutter", "remote", "states")

# The remedy for each variable that was removed. Ignoring one would lose its setting.
FORMER_VARIABLES = {
    "artifacts_refusals": "Use a task with ansible.builtin.assert instead",
    "etcd_snapshot_spread": "Rename it to etcd_snapshot_randomized_delay",
    "heal_pause": "Rename it to heal_cooldown",
}

# What people call a thing, and our words for it.
SYNONYMS = {
    "apiserver": "api_server",
    "args": "flags",
    "charts": "extra",
    "cidr": "network",
    "dashboard": "headlamp",
    "dir": "directory",
    "helm_charts": "extra",
    "extra_args": "flags",
    "loadbalancer": "load_balancer",
    "local_path": "storage",
    "manifests": "files",
    "metallb": "load_balancer",
    "mirrors": "registries",
    "path": "directory",
    "range": "addresses",
    "retention": "keep",
    "traefik": "ingress",
    "vip": "virtual_address",
}


_INVALID = object()


@dataclasses.dataclass(frozen=True)
class DeclaredVariables:
    """All variables of the roles: the argument specification of each, by name."""

    specs: Mapping[str, Mapping[str, Any]]
    roles: tuple[str, ...]

    @property
    def prefixes(self) -> tuple[str, ...]:
        return tuple(f"{role}_" for role in self.roles)

    def get_default(self, name: str) -> Any:
        return self.specs[name].get("default")

    def means_default(self, name: str, value: Any) -> bool:
        """Return whether a value is empty, and so stands for the default."""
        if name not in self.specs or not _empty_values.is_empty(value):
            return False
        spec = self.specs[name]
        if value is None:
            return name not in _empty_values.NULL_IS_OFF
        if name.startswith("cluster_") or spec.get("type", "str") not in ("str", "path", "raw"):
            return True
        if spec.get("default") in ("", []):
            return False
        return not (value == "" and name in _empty_values.EMPTY_IS_OFF)

    def get_type(self, name: str) -> _empty_values.Spec:
        return _value_types.complete_spec(name, self.specs[name])

    def read(self, name: str, value: Any) -> Any:
        """Return a value as the roles have to get it. Raises C(VariableError)."""
        if _empty_values.is_off(name, value):
            return ""
        try:
            return _value_reader.read(value, self.get_type(name), place=name)
        except VariableError:
            if name == CHECKED_LATER and isinstance(_text_values.as_mapping(value), Mapping):
                return _value_reader.read(value, self.specs[name], place=name)
            raise

    def read_structure(self, name: str, value: Any) -> Any:
        """Return a list or mapping with all its entries, at the place where it is used. Null is an empty one."""
        return _value_reader.read("" if value is None else value, self.get_type(name), place=name)


def collect_declared(specifications: Mapping[str, Mapping[str, Any]]) -> DeclaredVariables:
    """Collect the variables of all roles. `specifications` has the content of meta/argument_specs.yml by role."""
    specs: dict[str, Mapping[str, Any]] = {}
    for content in specifications.values():
        for entry in (content.get("argument_specs") or {}).values():
            for name, spec in (entry.get("options") or {}).items():
                specs[name] = spec
                specs.update(dict.fromkeys(spec.get("aliases") or (), spec))
    return DeclaredVariables(specs=specs, roles=tuple(sorted(specifications)))


@dataclasses.dataclass(frozen=True)
class CheckedVariables:
    """The valid variables of each host, converted to their type, and the problems with all others.

    C(doubtful) are unknown names that start like ours or resemble one of them, but may well belong to something else.
    """

    values: Mapping[str, Mapping[str, Any]]
    problems: tuple[Problem, ...]
    doubtful: tuple[str, ...] = ()


def check(hosts: Mapping[str, Mapping[str, Any]], *, known: DeclaredVariables) -> CheckedVariables:
    """Check the variables of each host."""
    values: dict[str, dict[str, Any]] = {}
    problems: list[Problem] = []
    # Hosts share the values of their groups, so each is checked once.
    results: dict[tuple[str, int], tuple[Any, list[Problem]]] = {}
    hosts_by_unknown_name: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    samples: dict[str, Any] = {}
    for host, variables in hosts.items():
        valid_values = values.setdefault(host, {})
        foreign = list_foreign_patterns(variables, known=known)
        for name, value in variables.items():
            if name not in known.specs:
                hosts_by_unknown_name.setdefault((name, foreign), []).append(host)
                samples[name] = value
                continue
            if (name, id(value)) not in results:
                results[name, id(value)] = _check_value(name, value, known=known)
            result, value_problems = results[name, id(value)]
            if result is not _INVALID:
                valid_values[name] = result
            problems += [dataclasses.replace(problem, hosts=(host,)) for problem in value_problems]
    doubtful = set()
    for (name, foreign), names in hosts_by_unknown_name.items():
        if problem := check_misspelling(name, known=known, foreign=foreign, value=samples[name]):
            problems.append(dataclasses.replace(problem, hosts=tuple(names)))
        elif not is_foreign(name, foreign) and (name.startswith(known.prefixes) or find_similar(name, known=known)):
            doubtful.add(name)
    return CheckedVariables(values=values, problems=tuple(problems), doubtful=tuple(sorted(doubtful)))


def _check_value(name: str, value: Any, *, known: DeclaredVariables) -> tuple[Any, list[Problem]]:
    try:
        result = known.read(name, value)
    except VariableError as error:
        return _INVALID, list(error.problems)
    spec = known.get_type(name)
    has_example = "example" in spec or (spec.get("default") and "{{" not in str(spec["default"]))
    # The words of a rule show the form too.
    remedy = _value_reader.suggest_example(spec) if has_example else f"Correct {name}, or leave it out"
    reasons = _variable_rules.check_value(name, result, default=known.get_default(name))
    return result, [Problem(what=f"{name}{reason}", remedy=remedy) for reason in reasons]


def list_foreign_patterns(variables: Mapping[str, Any], *, known: DeclaredVariables) -> tuple[str, ...]:
    """Return the patterns of the variables that belong to something else. Those of a host add to the default."""
    given = _text_values.as_list(variables.get(FOREIGN_VARIABLE))
    default = known.get_default(FOREIGN_VARIABLE) if FOREIGN_VARIABLE in known.specs else ()
    patterns = list(default)
    if isinstance(given, (list, tuple)):
        patterns.extend(given)
    return tuple(str(pattern) for pattern in patterns)


def is_foreign(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in (*RUNTIME_NAMES, *patterns))


def check_misspelling(
    name: str, *, known: DeclaredVariables, foreign: Iterable[str] = (), value: Any = None
) -> Optional[Problem]:
    """Return the problem with a variable that no role declares.

    None unless it is likely a misspelling of one that they do, or a former name.
    """
    if name in FORMER_VARIABLES and not is_foreign(name, foreign):
        return Problem(what=f"{name} was removed and would have no effect", remedy=FORMER_VARIABLES[name])
    intended = "" if is_foreign(name, foreign) else find_similar(name, known=known)
    if not intended or _has_own_prefix(name, intended) or _has_other_type(value, spec=known.get_type(intended)):
        return None
    return Problem(
        what=f"{show(name)[1:-1]} is not a variable of quorate.kubernetes and would have no effect",
        remedy=f"Did you mean {intended}? If it belongs to something else, add it to {FOREIGN_VARIABLE}",
    )


def _has_own_prefix(name: str, intended: str) -> bool:
    """Return whether a short name starts with a word of its own, as remote_hosts and worker_batch do.

    Most letters make another word of a short one.
    """
    words = _split_words(name)
    prefix = words[0]
    role_prefix = _split_words(intended)[0]
    has_same_letters = sorted(prefix) == sorted(role_prefix)
    if len(words) > 2 or has_same_letters:
        return False
    return len(role_prefix) < 6 or prefix in NOT_MISSPELLINGS or prefix.rstrip("sd") == role_prefix.rstrip("sd")


def _has_other_type(value: Any, *, spec: Mapping[str, Any]) -> bool:
    """Return whether a value cannot be meant for a number or a switch.

    So cluster_site: paris is not a misspelling of cluster_size.
    """
    if value is None or spec.get("type") not in ("int", "float", "bool"):
        return False
    try:
        _value_reader.read(value, spec, place="")
    except VariableError:
        return True
    return False


def _split_words(name: str) -> list[str]:
    return name.lower().replace("-", "_").split("_")


def find_similar(name: str, *, known: DeclaredVariables) -> str:
    """Return the variable of the roles that another name resembles; empty if there is none."""
    words = _split_words(name)
    role_prefixes = [role.split("_")[0] for role in known.roles]
    if not find_within_edits(words[0], role_prefixes, max_edits=1):
        return ""
    normalized = "_".join(words)
    # Two letters make another word of a short one: node_role is not a misspelling of node_zone.
    max_edits = 1 if len(normalized) - len(words[0]) < 10 else 2
    if similar := find_within_edits(normalized, known.specs, max_edits=max_edits):
        return similar
    for candidate in sorted(known.specs):
        if _has_same_words(words, candidate.split("_")):
            return candidate
    return ""


def _has_same_words(words: list[str], declared_words: list[str]) -> bool:
    """Return whether these are the declared words in another order, or their beginnings, as in pki_dir."""
    if len(words) != len(declared_words):
        return False
    if sorted(words) == sorted(declared_words):
        return True
    return all(_is_short_for(word, full_word) for word, full_word in zip(words, declared_words))


def _is_short_for(word: str, full_word: str) -> bool:
    if word == full_word:
        return True
    # A time is not a timeout.
    return len(word) > 2 and word != "time" and full_word.startswith(word)


def suggest(name: str, *, known: DeclaredVariables) -> str:
    """Return the variable that an unknown name may stand for: by its spelling, or else by its words.

    Empty if there is none.
    """
    if intended := find_similar(name, known=known):
        return intended
    normalized = "_".join(_split_words(name))
    translated = re.sub(rf"(?<=_)({'|'.join(SYNONYMS)})(?=_|$)", lambda match: SYNONYMS[match[1]], normalized)
    role, *rest = _split_words(translated)
    words = set(rest) - {"enable", "enabled", "install"}
    if not words:
        return ""
    with_all_words = [candidate for candidate in known.specs if {role, *words} <= set(_split_words(candidate))]
    if with_all_words:
        # Of names with as many words, a role declares the main one first.
        return min(with_all_words, key=lambda candidate: candidate.count("_"))
    in_other_roles = [candidate for candidate in known.specs if set(_split_words(candidate)[1:]) == words]
    return in_other_roles[0] if len(in_other_roles) == 1 else ""
