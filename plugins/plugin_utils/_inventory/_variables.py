# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the variables of an inventory against the argument specifications of the roles.

Ansible checks the arguments of a role only when the role runs. It stops at the first host, and ignores misspelt names. This check covers all variables
of all hosts before anything runs.

C(ArgumentSpecValidator) is not used. It accepts a list as text, and splits the text C([a, b]) at its comma. Its messages also have the values of secrets,
and no position in a list.
"""

from __future__ import annotations

import dataclasses
import fnmatch
import re
from collections.abc import Iterable, Mapping
from typing import Any, Callable, Optional

from ansible.module_utils.parsing.convert_bool import BOOLEANS, boolean

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import closest, distance
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _empty_values, _text_values, _variable_rules

# Variables that the collection sets during a run. This includes facts, which Ansible also makes variables by default.
RUNTIME_NAMES = ("cluster_topology", "*_plan", "pki_authorities")
FOREIGN = "cluster_foreign_variables"

# For these variables null does not mean the default. It turns a file off, like the empty text.
NULL_IS_NONE = ("etcd_restore_path", "etcd_snapshot_destination", "node_firewall_networks", "status_directory")

# The programs that get these settings refuse 800.0 for a whole number. Kubernetes accepts it in its configuration files.
NEED_WHOLE_NUMBERS = re.compile(r"container_runtime_config|flannel_(backend|network|cni_config)|node_(sysctls|journald_config)")

# They differ from the name of a role by one letter, but are no misspellings.
WORDS = ("clutter", "remote", "states")

TYPES = {
    "str": "text",
    "path": "a path",
    "bool": "true or false",
    "int": "a whole number",
    "float": "a number",
    "list": "a list",
    "dict": "a mapping of names to values",
}
SAMPLES = {"list": "[a, b]", "dict": "{a: 1, b: 2}"}


class VariableError(Exception):
    """A value does not match its specification."""


@dataclasses.dataclass(frozen=True)
class Declared:
    """All variables of the roles: the argument specification of each, by name."""

    specs: Mapping[str, Mapping[str, Any]]
    roles: tuple[str, ...]

    @property
    def prefixes(self) -> tuple[str, ...]:
        return tuple(f"{role}_" for role in self.roles)

    def default(self, name: str) -> Any:
        return self.specs[name].get("default")

    def means_default(self, name: str, value: Any) -> bool:
        """Whether a value is empty, and so stands for the default. An empty text is a value of its own where the specification says so."""
        if name not in self.specs or not _empty_values.is_empty(value):
            return False
        spec = self.specs[name]
        if value is None:
            return name not in NULL_IS_NONE
        if name.startswith("cluster_") or spec.get("type", "str") not in ("str", "path", "raw"):
            return True
        return spec.get("default") not in ("", []) and (bool(value) or not _empty_values.says(spec, _empty_values.HAS_MEANING))

    def meant(self, name: str, value: Any) -> Any:
        """A value as the roles have to get it: empty for C(none), and 800 for 800.0. The same object if nothing differs."""
        spec = self.specs[name]
        if _empty_values.is_off(value, spec):
            return ""
        # Before ansible-core 2.19, a number that a template computes is a text.
        if spec.get("type") == "int" and isinstance(value, str) and re.fullmatch(r"[0-9]+\.0", value):
            return value.removesuffix(".0")
        return _text_values.whole_numbers(value) if spec.get("type") == "int" or NEED_WHOLE_NUMBERS.fullmatch(name) else value


def declared(specifications: Mapping[str, Mapping[str, Any]]) -> Declared:
    """Collect the variables of all roles. `specifications` has the content of meta/argument_specs.yml by role."""
    specs: dict[str, Mapping[str, Any]] = {}
    for content in specifications.values():
        for entry in (content.get("argument_specs") or {}).values():
            for name, spec in (entry.get("options") or {}).items():
                specs[name] = spec
                specs.update(dict.fromkeys(spec.get("aliases") or (), spec))
    return Declared(specs=specs, roles=tuple(sorted(specifications)))


@dataclasses.dataclass(frozen=True)
class Checked:
    """The valid variables of each host, converted to their type, and the problems with all others.

    C(doubtful) are unknown names that start like ours or resemble one of them, but may well belong to something else.
    """

    values: Mapping[str, Mapping[str, Any]]
    problems: tuple[Problem, ...]
    doubtful: tuple[str, ...] = ()


def check(hosts: Mapping[str, Mapping[str, Any]], *, known: Declared) -> Checked:
    """Check the variables of each host."""
    values: dict[str, dict[str, Any]] = {}
    problems: list[Problem] = []
    # Hosts share the values of their groups, so each is checked once.
    results: dict[tuple[str, int], tuple[Any, list[str]]] = {}
    others: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    samples: dict[str, Any] = {}
    for host, variables in hosts.items():
        fitting = values.setdefault(host, {})
        foreign = foreign_patterns(variables, known=known)
        for name, value in variables.items():
            if name not in known.specs:
                others.setdefault((name, foreign), []).append(host)
                samples[name] = value
                continue
            if (name, id(value)) not in results:
                results[name, id(value)] = _checked(name, value, known=known)
            result, reasons = results[name, id(value)]
            if result is not _UNFIT:
                fitting[name] = result
            problems += [_wrong(name, reason=reason, host=host) for reason in reasons]
    doubtful = set()
    for (name, foreign), names in others.items():
        if problem := unknown(name, known=known, foreign=foreign, value=samples[name]):
            problems.append(dataclasses.replace(problem, hosts=tuple(names)))
        elif not is_foreign(name, foreign) and (name.startswith(known.prefixes) or resembled(name, known=known)):
            doubtful.add(name)
    return Checked(values=values, problems=tuple(problems), doubtful=tuple(sorted(doubtful)))


def _checked(name: str, value: Any, *, known: Declared) -> tuple[Any, list[str]]:
    try:
        result = coerce(value, spec=known.specs[name])
    except VariableError as error:
        return _UNFIT, [str(error)]
    return result, list(_variable_rules.reasons(name, result, default=known.default(name)))


def foreign_patterns(variables: Mapping[str, Any], *, known: Declared) -> tuple[str, ...]:
    """The patterns of the variables that belong to something else. Those of a host add to the default."""
    given = _text_values.as_list(variables.get(FOREIGN))
    default = known.default(FOREIGN) if FOREIGN in known.specs else ()
    return tuple(str(item) for item in (*default, *(given if isinstance(given, (list, tuple)) else ())))


def is_foreign(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in (*RUNTIME_NAMES, *patterns))


def _wrong(name: str, *, reason: str, host: str) -> Problem:
    return Problem(what=f"{name}{reason}", remedy=f"Correct {name}; the README of its role lists the valid values", hosts=(host,))


def unknown(name: str, *, known: Declared, foreign: Iterable[str] = (), value: Any = None) -> Optional[Problem]:
    """The problem with a variable that no role declares. None unless it is likely a misspelling of one that they do."""
    meant = "" if is_foreign(name, foreign) else resembled(name, known=known)
    if not meant or _has_own_prefix(name, meant) or _has_other_type(value, spec=known.specs[meant]):
        return None
    return Problem(
        what=f"{show(name)[1:-1]} is no variable of quorate.kubernetes and would have no effect",
        remedy=f"Did you mean {meant}? If it belongs to something else, add it to {FOREIGN}",
    )


def _has_own_prefix(name: str, meant: str) -> bool:
    """Whether a short name starts with a word of its own, as remote_hosts and worker_batch do. Most letters make another word of a short one."""
    first, *rest = _words(name)
    ours = _words(meant)[0]
    is_word = len(ours) < 6 or first in WORDS or first.rstrip("sd") == ours.rstrip("sd")
    return len(rest) < 2 and is_word and sorted(first) != sorted(ours)


def _has_other_type(value: Any, *, spec: Mapping[str, Any]) -> bool:
    """Whether a value cannot be meant for a number or a switch. So cluster_site: paris is no misspelling of cluster_size."""
    return value is not None and spec.get("type") in ("int", "float", "bool") and _CONVERSIONS[spec["type"]](value, spec) is _UNFIT


def _words(name: str) -> list[str]:
    return name.lower().replace("-", "_").split("_")


def resembled(name: str, *, known: Declared) -> str:
    """The variable of the roles that another name resembles; empty if there is none."""
    words = _words(name)
    if not any(distance(words[0], role.split("_")[0]) <= 1 for role in known.roles if abs(len(words[0]) - len(role.split("_")[0])) <= 1):
        return ""
    written = "_".join(words)
    # Two letters make another word of a short one: node_role is no misspelling of node_zone.
    allowed = 1 if len(written) - len(words[0]) < 10 else 2
    near = [(distance(written, other), other) for other in known.specs if abs(len(written) - len(other)) <= allowed]
    if near and min(near)[0] <= allowed:
        return min(near)[1]
    return next((other for other in sorted(known.specs) if _abbreviates(words, other.split("_"))), "")


def _abbreviates(words: list[str], ours: list[str]) -> bool:
    """Whether these are our words in another order, or their beginnings, as in pki_dir. A time is no timeout."""
    return sorted(words) == sorted(ours) or (
        len(words) == len(ours)
        and all(word == our or (len(word) > 2 and word != "time" and our.startswith(word)) for word, our in zip(words, ours))
    )


def coerce(value: Any, *, spec: Mapping[str, Any]) -> Any:
    """Convert a value to the type in its specification."""
    if value is None:
        if spec.get("default") is None and not spec.get("required"):
            return None
        raise VariableError(" has no value (null)")
    wanted = spec.get("type", "str")
    result = _CONVERSIONS.get(wanted, _as_it_is)(value, spec)
    choices = spec.get("choices") or ()
    if result is _UNFIT and choices and wanted == "str":
        result = value  # YAML reads on and no as truth values
    if result is _UNFIT:
        shown = "(secret)" if spec.get("no_log") else show(value)
        hint = (
            f", such as {SAMPLES[wanted]}. With -e, quote a value that has spaces" if wanted in SAMPLES and isinstance(value, str) else ""
        )
        raise VariableError(f" is {shown}, but {TYPES[wanted]} is needed{hint}")
    wrong = [item for item in (result if wanted == "list" else [result]) if choices and item not in choices]
    if wrong:
        raise VariableError(f" is {show(wrong[0])}, but only {', '.join(str(choice) for choice in choices)} are possible")
    return result


_UNFIT = object()


def _as_it_is(value: Any, spec: Mapping[str, Any]) -> Any:  # noqa: ARG001 - one signature for all conversions
    return value


def _text(value: Any, spec: Mapping[str, Any]) -> Any:  # noqa: ARG001
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        return str(value)
    return str(value) if isinstance(value, str) else _UNFIT


def _truth(value: Any, spec: Mapping[str, Any]) -> Any:  # noqa: ARG001
    if isinstance(value, bool):
        return value
    text = str(value).lower() if isinstance(value, (str, int)) else ""
    return boolean(text) if text in BOOLEANS else _UNFIT


def _whole(value: Any, spec: Mapping[str, Any]) -> Any:  # noqa: ARG001
    if isinstance(value, bool) or not isinstance(value, (int, str)):
        return _UNFIT
    try:
        return int(value)
    except ValueError:
        return _UNFIT


def _number(value: Any, spec: Mapping[str, Any]) -> Any:  # noqa: ARG001
    if isinstance(value, bool) or not isinstance(value, (int, float, str)):
        return _UNFIT
    try:
        return float(value)
    except ValueError:
        return _UNFIT


def _from_text(value: Any, parse: Callable[[Any], Any]) -> Any:
    parsed = parse(value)
    if isinstance(value, str) and (reason := _text_values.size_problem(parsed)):
        raise VariableError(f" {reason}")
    return parsed


def _list(value: Any, spec: Mapping[str, Any]) -> Any:
    value = _from_text(value, _text_values.as_list)
    if not isinstance(value, (list, tuple)):
        return _UNFIT
    element = {**spec, "type": spec.get("elements", "raw"), "required": True, "choices": None}
    result = []
    for number, item in enumerate(value):
        try:
            result.append(coerce(item, spec=element))
        except VariableError as error:
            raise VariableError(f"[{number}]{error}") from None
    return result


def _mapping(value: Any, spec: Mapping[str, Any]) -> Any:
    value = _from_text(value, _text_values.as_mapping)
    if not isinstance(value, Mapping):
        return _UNFIT
    options = spec.get("options")
    if not options:
        return {str(key): item for key, item in value.items()}
    missing = [key for key, option in options.items() if option.get("required") and key not in value]
    if missing:
        raise VariableError(f" has no {missing[0]}")
    result = {}
    for key, item in value.items():
        if key not in options:
            meant = closest(str(key), options)
            hint = f"; did you mean {meant}?" if meant else f"; known are {', '.join(options)}"
            raise VariableError(f" has an unknown key {show(str(key))}{hint}")
        try:
            result[str(key)] = coerce(item, spec=options[key])
        except VariableError as error:
            raise VariableError(f".{key}{error}") from None
    return result


_CONVERSIONS: Mapping[str, Callable[[Any, Mapping[str, Any]], Any]] = {
    "str": _text,
    "path": _text,
    "bool": _truth,
    "int": _whole,
    "float": _number,
    "list": _list,
    "dict": _mapping,
}
