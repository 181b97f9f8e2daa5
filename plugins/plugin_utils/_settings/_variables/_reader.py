# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the variables of all hosts that belong to the collection.

Other variables are not evaluated.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible.template import trust_as_template

from ....module_utils._problem import Problem, show, show_hosts
from ..._common import _ansible
from ..._common._plain import to_plain
from .._hosts import _other_tools, _partial_answers
from .._model import Inventory
from .._values import _empty_values, _text_values, _value_types, _variables
from . import _expressions, _references, _scopes, _shadowing_facts, _ungathered_facts, _value_checks, _visible_roles

CLUSTER_PREFIX = "cluster_"  # variables of this prefix have one value for the whole cluster
CONTROL_NODE = "localhost"  # it has the variables of the group all
CONNECTIONS = ("ansible_host", "ansible_ssh_host")

# Facts that are collected later. A variable that needs one cannot be computed yet, which is not an error.
LATER_FACTS = ("cluster_topology", "host_observation")
# If it were only undefined, the filter default would give the check another value than the host gets.
TOPOLOGY_NOT_YET = "{{ undef() | mandatory('cluster_topology does not exist yet') }}"

# An error of such an expression names a file or an environment variable, and no secret.
ONLY_A_LOOKUP = re.compile(r"""\{\{ *lookup\(['"](ansible\.builtin\.)?(file|env)['"][^{}]*\}\}\s*""")

# Playbooks set these for some of their tasks. A converted value would win over that.
SET_BY_PLAYBOOKS = ("artifacts_state", "etcd_restore_path", "pki_renew_before_days")

SIZE_REMEDY = "Look for a mistake in its indentation or its aliases. See roles/cluster/README.md#values"


@dataclasses.dataclass(frozen=True)
class ParsedInventory:
    """What the variables of an inventory say.

    Attributes:
        inventory: the inventory with its valid variables.
        settings: the same variables, and the names of all that each host sets.
        converted: for each host, the variables that the roles must not read as the inventory has them.
        other_installer_settings: for each host, the settings that it has for other installers.
        problems: the problems with all other variables.
        warnings: what may be a mistake.
        ineffective: valid variables that are set for hosts on which nothing reads them.
    """

    inventory: Inventory
    settings: _value_checks.InventorySettings
    converted: Mapping[str, list[str]]
    other_installer_settings: Mapping[str, Mapping[str, Any]]
    problems: list[Problem]
    warnings: list[str]
    ineffective: list[Problem]


@dataclasses.dataclass
class _HostReading:
    """What was read of one host.

    Attributes:
        values: its evaluated variables that are not empty, and those that may be misspelled.
        given: the declared variables that it sets, even if they cannot be evaluated.
        results: its evaluated variables, also the empty ones.
        converted: the variables that have to be replaced for the roles.
        problems: what is wrong, each with the remedy.
        connection: its C(ansible_host).
        blank: the variables that describe its machine and are empty, each with its raw value.
    """

    values: dict[str, Any] = dataclasses.field(default_factory=dict)
    given: set[str] = dataclasses.field(default_factory=set)
    results: dict[str, _expressions.EvaluatedValue] = dataclasses.field(default_factory=dict)
    converted: list[str] = dataclasses.field(default_factory=list)
    other_installer_settings: dict[str, Any] = dataclasses.field(default_factory=dict)
    problems: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)
    connection: str = ""
    blank: dict[str, Any] = dataclasses.field(default_factory=dict)


@dataclasses.dataclass(frozen=True)
class _Inspection:
    """What is known of a raw value without the variables of a host.

    Attributes:
        raw: the value itself. While it is referenced here, no other object gets its ID.
        size_problem: why it is too large; empty if it is not.
        literal: its result, if it has no expression.
        words: those of its expressions, among which are the variables that they name.
    """

    raw: Any
    size_problem: str
    literal: _expressions.EvaluatedValue | None
    words: Sequence[str]


class InventoryReader:
    """Reads the variables of hosts that belong to the collection."""

    def __init__(
        self,
        *,
        templar: Any,
        task_vars: Mapping[str, Any],
        play_variable_names: Collection[str],
        again: bool = False,
        unneeded: Collection[str] = (),
    ) -> None:
        """Prepare a reader for one task.

        Args:
            templar: that of the task.
            task_vars: the variables of the task.
            play_variable_names: the names of the variables that the play and the task define.
            again: whether this run has read them before. Its tasks may have registered other variables since, and have
                converted these.
            unneeded: variables that may be empty, because this run does not need them.
        """
        self._known = _expressions.load_declared_variables()
        self._templar = templar
        self._task_vars = task_vars
        self._hostvars = task_vars["hostvars"]
        self._play_variable_names = play_variable_names
        self._is_repeated_read = again
        self._unneeded = unneeded
        # Hosts share the values of their groups. Each is kept with its result, so that its ID is not used again.
        self._inspections: dict[int, _Inspection] = {}
        self._usable: dict[tuple[str, int], tuple[Any, bool]] = {}

    def read(
        self, groups: Mapping[str, list[str]], *, variables: Mapping[str, Mapping[str, Any]], folder: str
    ) -> ParsedInventory:
        """Read the hosts of C(variables), which has what the inventory says about each.

        C(folder) is their C(inventory_dir).
        """
        fallbacks, overrides = self._split_task_variables()
        common = _ansible.get_raw_variables(self._hostvars, CONTROL_NODE)
        written = {}
        contexts = {}
        for name, host_variables in {CONTROL_NODE: common, **variables}.items():
            written[name] = {**host_variables, **overrides}
            written[name].pop("inventory_dir", None)
            contexts[name] = {**fallbacks, **written[name], "hostvars": self._hostvars}
            if folder:
                contexts[name]["inventory_dir"] = folder
        readings = {name: self._read_host(name, written[name], context=contexts[name]) for name in variables}
        checked = _variables.check({name: host.values for name, host in readings.items()}, known=self._known)
        for name, host in readings.items():
            self._plan_conversions(host, checked.values[name])
        control_node = self._read_control_node(written[CONTROL_NODE], context=contexts[CONTROL_NODE])
        inventory = self._build_inventory(groups, checked.values, readings)

        problems = []
        host_warnings: set[str] = set()
        for name, host in readings.items():
            problems += [Problem(what=what, remedy=remedy, hosts=(name,)) for what, remedy in host.problems]
            host_warnings.update(host.warnings)
        warnings = [*self._warn_about_unknown(checked.doubtful), *sorted(host_warnings)]
        ineffective: list[Problem] = []
        if not self._is_repeated_read:
            warnings += self._find_cut_values(common)
            ineffective += _scopes.find_ignored(inventory, written=written, common=written[CONTROL_NODE])
        given = {name: host.given for name, host in readings.items()}
        all_readings = {CONTROL_NODE: control_node, **readings}
        return ParsedInventory(
            inventory=inventory,
            settings=_value_checks.InventorySettings(values=checked.values, given=given, known=self._known),
            converted={name: host.converted for name, host in all_readings.items() if host.converted},
            other_installer_settings={name: host.other_installer_settings for name, host in readings.items()},
            problems=[*problems, *checked.problems],
            warnings=warnings,
            ineffective=ineffective,
        )

    def _build_inventory(
        self,
        groups: Mapping[str, list[str]],
        values: Mapping[str, Mapping[str, Any]],
        readings: Mapping[str, _HostReading],
    ) -> Inventory:
        defaults = {name: self._known.get_default(name) for name in self._known.specs}
        return Inventory(
            groups=groups,
            variables=values,
            connections={name: host.connection for name, host in readings.items()},
            defaults={name: value for name, value in defaults.items() if name.startswith(CLUSTER_PREFIX)},
            role_flags=_expressions.map_role_flags(),
            host_defaults={name: value for name, value in defaults.items() if not name.startswith(CLUSTER_PREFIX)},
            unanswered=_list_unanswered(readings),
        )

    def _read_control_node(self, raw: Mapping[str, Any], *, context: Mapping[str, Any]) -> _HostReading:
        """Read the variables of localhost.

        The plays that install timers need converted variables too. The other hosts report the mistakes in them.
        """
        host_variables = {name: value for name, value in raw.items() if _scopes.is_read_by_control_node(name)}
        host = self._read_host(CONTROL_NODE, host_variables, context=context)
        checked = _variables.check({CONTROL_NODE: host.values}, known=self._known)
        self._plan_conversions(host, checked.values[CONTROL_NODE])
        return host

    def _find_cut_values(self, variables: Mapping[str, Any]) -> Iterator[str]:
        """Warn about extra variables that may be cut off.

        Ansible ends the value of C(-e NAME=VALUE) at a space. It keeps the words without an equals sign in
        C(_raw_params).
        """
        extra = _ansible.get_extra_variable_names(self._hostvars)
        texts = [name for name in extra if name in self._known.specs and isinstance(variables.get(name), str)]
        cut = [
            name for name in texts if self._known.get_type(name).get("type") == "list" and variables[name].endswith(",")
        ]
        if not cut and "_raw_params" in extra:
            cut = texts
        if cut:
            yield (
                f"{' or '.join(cut)} may be cut off, because -e ends a value at a space. "
                "Write a list like -e NAME=a,b, and a text with spaces like -e \"NAME='a b'\"."
            )

    def _warn_about_unknown(self, names: Collection[str]) -> Iterator[str]:
        if names:
            similar = {_variables.suggest(name, known=self._known) for name in names} - {""}
            hint = f" It has {show_hosts(similar)}." if similar else ""
            yield f"quorate.kubernetes has no variable {show_hosts(names)}.{hint} Correct the name, or add it to {_variables.FOREIGN_VARIABLE}."

    def _split_task_variables(self) -> tuple[dict[str, Any], dict[str, Any]]:
        """Return the variables that the task adds to all hosts: fallbacks for the inventory, and overrides of it."""
        host_variables = _ansible.get_raw_variables(self._hostvars, self._task_vars["inventory_hostname"])
        fallbacks = {"cluster_topology": trust_as_template(TOPOLOGY_NOT_YET)}
        overrides = {}
        for name, value in self._task_vars.items():
            if name in self._play_variable_names:
                overrides[name] = value
            elif not name.startswith(self._known.prefixes):
                if name not in host_variables and not name.startswith("ansible_"):
                    fallbacks[name] = value
            elif name not in self._known.specs:
                if name not in host_variables:
                    overrides[name] = value
            elif not self._check_size(value):
                usual_value = host_variables.get(name, _expressions.load_role_defaults().get(name))
                # A value that is neither from the inventory nor from our defaults is from a role of the user.
                if value != usual_value:
                    overrides[name] = value
        return fallbacks, overrides

    def _read_host(self, name: str, raw: Mapping[str, Any], *, context: Mapping[str, Any]) -> _HostReading:
        host = _HostReading()
        evaluator = _expressions.Evaluator(self._templar, context)
        for variable, value in raw.items():
            if variable in self._known.specs:
                self._read_variable(host, variable, value, evaluator=evaluator, context=context)
        # ceph-ansible has a network in a variable of this name.
        if "/" in str(host.values.get("cluster_network")):
            foreign = _variables.list_foreign_patterns(host.values, known=self._known)
            if _variables.is_foreign("cluster_network", foreign):
                host.values.pop("cluster_network", None)
                host.given.discard("cluster_network")
        connection = next((variable for variable in CONNECTIONS if raw.get(variable)), None)
        if connection:
            try:
                address = self._evaluate(raw[connection], evaluator).value
                host.connection = "" if address in (None, _expressions.OMIT) else str(address)
                _note_if_blank(host, _partial_answers.CONNECTION, address, raw=raw[connection])
            except _expressions.ExpressionError as error:
                host.problems += _explain_failure(connection, str(error), expression=raw[connection], context=context)
        elif _partial_answers.CONNECTION in raw:
            _note_if_blank(host, _partial_answers.CONNECTION, None, raw=None)
        if not self._is_repeated_read:
            # Facts that shadow a variable were refused before. The others are no settings, whatever their names look
            # like.
            self._read_undeclared(
                host, raw, evaluator=evaluator, facts=_shadowing_facts.list_injected(self._hostvars, name)
            )
        return host

    def _read_undeclared(
        self, host: _HostReading, raw: Mapping[str, Any], *, evaluator: _expressions.Evaluator, facts: Collection[str]
    ) -> None:
        """Collect the settings of other installers, and the variables that may be misspelled."""
        foreign = _variables.list_foreign_patterns(host.values, known=self._known)
        for variable, value in raw.items():
            is_result = isinstance(value, Mapping) and "changed" in value
            if variable in self._known.specs or variable in facts or variable.startswith("ansible_") or is_result:
                continue
            if not _other_tools.is_setting(variable, groups=raw.get("group_names", ())):
                # It can be a misspelled variable of a role.
                host.values[variable] = value if isinstance(value, str) and _expressions.is_plain(value) else None
            elif not _variables.is_foreign(variable, foreign) and not self._check_size(value):
                try:
                    host.other_installer_settings[variable] = self._evaluate(value, evaluator).value
                except _expressions.ExpressionError:
                    host.other_installer_settings[variable] = "(an expression)"

    def _read_variable(
        self, host: _HostReading, name: str, raw: Any, *, evaluator: _expressions.Evaluator, context: Mapping[str, Any]
    ) -> None:
        host.given.add(name)
        result = self._compute_value(host, name, raw, evaluator=evaluator, context=context)
        if result is None:
            return
        host.results[name] = result
        _note_if_blank(host, name, result.value, raw=raw)
        if result.value == _expressions.OMIT or self._known.means_default(name, result.value):
            host.given.remove(name)
        else:
            host.values[name] = result.value

    def _plan_conversions(self, host: _HostReading, values: Mapping[str, Any]) -> None:
        """Note the variables that have to be replaced for the roles.

        Refuse those that cannot be. C(values) are the valid ones.
        """
        for name, result in host.results.items():
            is_empty = name not in host.given
            if _visible_roles.IN_TOPOLOGY.fullmatch(name) or not (is_empty or name in values):
                continue
            spec = self._known.specs[name]
            is_usable = is_empty or self._is_usable(name, result.value, values[name])
            is_replaceable = name not in SET_BY_PLAYBOOKS and name not in _ansible.get_extra_variable_names(
                self._hostvars
            )
            if is_replaceable:
                is_text = isinstance(result.value, str) and spec.get("type") in ("list", "dict", "bool")
                if is_empty or is_text or result.differs or result.varies or not is_usable:
                    host.converted.append(name)
            elif is_empty:
                # The filters of the roles make an empty list or mapping of it.
                is_default = spec.get("type") in ("list", "dict") and spec.get("default") in ([], {})
                if result.differs or result.value == _expressions.OMIT or not is_default:
                    what = f"{name} is empty, but cannot get its default, because {_explain_why_fixed(name)}"
                    host.problems.append((what, f"Leave {name} out"))
            elif result.differs:
                what = f"{name} uses omit or the default of a role, but cannot be computed for the roles, because {_explain_why_fixed(name)}"
                host.problems.append((what, "Write the value out"))
            elif not is_usable:
                what = f"{name} has to be converted for the roles, but cannot be, because {_explain_why_fixed(name)}"
                host.problems.append((what, _show_converted(name, values[name], is_secret=bool(spec.get("no_log")))))

    def _is_usable(self, name: str, written: Any, value: Any) -> bool:
        """Return whether the roles can read a variable as it is written."""
        key = (name, id(written))
        if key not in self._usable:
            is_usable = name in _value_types.STRUCTURES or _text_values.is_usable_as_written(written, value)
            self._usable[key] = (written, is_usable)
        return self._usable[key][1]

    def _compute_value(
        self, host: _HostReading, name: str, raw: Any, *, evaluator: _expressions.Evaluator, context: Mapping[str, Any]
    ) -> _expressions.EvaluatedValue | None:
        """Evaluate a variable. Return None if its value is refused, or can be computed only later."""
        spec = self._known.specs[name]
        inspection = self._inspect(raw)
        if inspection.size_problem:
            host.problems.append((f"{name} {inspection.size_problem}", SIZE_REMEDY))
            return None
        literal = inspection.literal
        if not literal and (reason := self._check_size_of_references(raw, context=context)):
            host.problems.append((f"{name} uses {reason}", SIZE_REMEDY))
            return None
        try:
            result = literal or evaluator.examine_setting(name)
        except _expressions.ExpressionError as error:
            is_secret = bool(spec.get("no_log"))
            host.problems += _explain_failure(name, str(error), expression=raw, context=context, is_secret=is_secret)
            return None
        if not literal and (reason := _text_values.check_size(result.value)):
            host.problems.append((f"{name} {reason}", SIZE_REMEDY))
            return None
        if self._is_repeated_read or name in self._unneeded:
            return result
        is_literal = bool(literal) and (raw is None or name not in _ansible.get_extra_variable_names(self._hostvars))
        if problem := _empty_values.check_value(name, result.value, spec=spec, is_literal=is_literal):
            host.problems.append(problem)
            return None
        if not literal and (facts := _ungathered_facts.find_missing(raw, variables=context)):
            host.warnings.append(
                f"{name} asks for {', '.join(facts)}, but the playbooks gather no facts. So it has the value for a host without them. Write it out."
            )
        return result

    def _check_size(self, value: Any) -> str:
        return self._inspect(value).size_problem

    def _check_size_of_references(self, raw: Any, *, context: Mapping[str, Any]) -> str:
        """Describe a variable that is too large, and that an expression names. Evaluating it would not end."""
        seen = set(_references.WITHOUT_EXPRESSIONS)
        pending = [raw]
        while pending:
            for name in self._inspect(pending.pop()).words:
                if name in seen or name not in context:
                    continue
                seen.add(name)
                if reason := self._check_size(context[name]):
                    return f"{name}, which {reason}"
                pending.append(context[name])
        return ""

    def _evaluate(self, value: Any, evaluator: _expressions.Evaluator) -> _expressions.EvaluatedValue:
        return self._inspect(value).literal or evaluator.evaluate(value)

    def _inspect(self, value: Any) -> _Inspection:
        """Inspect a value, once for all hosts that share it."""
        if id(value) not in self._inspections:
            size_problem = _text_values.check_size(value)
            literal = None
            if not size_problem and _expressions.is_plain(value):
                literal = _expressions.EvaluatedValue(to_plain(value))
            words = () if size_problem or literal else _references.list_words(value)
            self._inspections[id(value)] = _Inspection(value, size_problem, literal, words)
        return self._inspections[id(value)]


def _note_if_blank(host: _HostReading, name: str, value: Any, *, raw: Any) -> None:
    if name in _partial_answers.EFFECTS and _empty_values.is_empty(value) and not _partial_answers.has_fallback(raw):
        host.blank[name] = raw


def _list_unanswered(readings: Mapping[str, _HostReading]) -> dict[str, list[str]]:
    """Return the empty variables of each host. An empty literal counts only if another host has a value."""
    with_value = {name for name in _partial_answers.EFFECTS if any(host.values.get(name) for host in readings.values())}
    if any(host.connection for host in readings.values()):
        with_value.add(_partial_answers.CONNECTION)
    return {
        name: [variable for variable, raw in host.blank.items() if variable in with_value or "{" in str(raw)]
        for name, host in readings.items()
        if host.blank
    }


def _explain_failure(
    name: str, reason: str, *, expression: Any, context: Mapping[str, Any], is_secret: bool = False
) -> Iterator[tuple[str, str]]:
    """Yield why an expression has failed, and the remedy. Yield nothing if it can be computed later."""
    shown = _redact_error(reason) if is_secret and not ONLY_A_LOOKUP.fullmatch(_get_text(expression)) else reason
    if any(fact in reason for fact in LATER_FACTS):
        if _visible_roles.IN_TOPOLOGY.fullmatch(name):
            yield (
                f"{name} cannot be computed, because it is needed before {' and '.join(LATER_FACTS)} exist",
                "Use other variables in it",
            )
        return
    ansible_names = re.findall(r"\bansible_\w+", f"{reason} {_get_text(expression)}")
    uses_fact = any(word == "ansible_facts" or word not in context for word in ansible_names)
    if uses_fact:
        remedy = "Write the value out"
        if name == "node_address":
            remedy = "Leave node_address out, and the run derives the address. Or write it out"
        yield f"{name} cannot be computed, because it uses a fact, and the playbooks gather no facts: {shown}", remedy
    else:
        remedy = f"Correct the expression in {name}, or define what it uses. To keep double braces as text, write !unsafe before the value"
        yield f"{name} cannot be computed: {shown}", remedy


def _redact_error(reason: str) -> str:
    """Reduce an error to the name of an undefined variable. Ansible may quote the whole value in it."""
    names = re.findall(r"'\w+' is undefined", reason)
    return names[-1] if names else "its error is not shown, because it may quote a secret"


def _get_text(expression: Any) -> str:
    return expression if isinstance(expression, str) else ""


def _explain_why_fixed(name: str) -> str:
    if name in SET_BY_PLAYBOOKS:
        return "playbooks set it too"
    return "it was passed with -e, which overrides every other value"


def _show_converted(name: str, value: Any, *, is_secret: bool) -> str:
    if name.endswith("_flags"):
        return "Write a mapping of flags without their dashes, or set it in the inventory"
    if isinstance(value, Mapping) and not is_secret:
        return "Write a mapping, and whole numbers without a point. Or set it in the inventory"
    return "Set it in the inventory" if is_secret or value == "" else f"Write it as {show(value)}"
