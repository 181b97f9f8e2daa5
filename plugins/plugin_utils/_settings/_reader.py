# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the variables of all hosts that belong to the collection. Other variables are not evaluated."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _empty_values,
    _other_tools,
    _text_values,
    _value_types,
    _variables,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import (
    _expressions,
    _scopes,
    _shadowing_facts,
    _ungathered_facts,
    _value_checks,
)

CLUSTER_PREFIX = "cluster_"  # variables of this prefix have one value for the whole cluster
CONTROL_NODE = "localhost"  # it has the variables of the group all
CONNECTIONS = ("ansible_host", "ansible_ssh_host")

# Facts that are collected later. A variable that needs one cannot be computed yet, which is no error.
LATER_FACTS = ("cluster_topology", "host_observation")

# An error of such an expression names a file or an environment variable, and no secret.
ONLY_A_LOOKUP = re.compile(r"""\{\{ *lookup\(['"](ansible\.builtin\.)?(file|env)['"][^{}]*\}\}\s*""")

# Roles read these variables only from the topology.
IN_TOPOLOGY = re.compile(
    r"cluster_\w+|node_(address|address_ipv6|ignores_network_policy|name|labels|taints|zone|region|metrics|logs)"
)

# Playbooks set these for some of their tasks. A converted value would win over that.
SET_BY_PLAYBOOKS = ("artifacts_state", "etcd_restore_path", "pki_renew_before_days", "upgrade_minor")


@dataclasses.dataclass(frozen=True)
class Read:
    """What the variables of an inventory say.

    Attributes:
        inventory: the inventory with its valid variables.
        settings: the same variables, and the names of all that each host sets.
        converted: for each host, the variables that the roles must not read as the inventory has them.
        of_other_tools: for each host, the settings that it has for other installers.
        problems: the problems with all other variables.
        warnings: what may be a mistake.
    """

    inventory: Inventory
    settings: _value_checks.Settings
    converted: Mapping[str, list[str]]
    of_other_tools: Mapping[str, Mapping[str, Any]]
    problems: list[Problem]
    warnings: list[str]


@dataclasses.dataclass
class _Host:
    """What was read of one host."""

    values: dict[str, Any] = dataclasses.field(default_factory=dict)
    given: set[str] = dataclasses.field(default_factory=set)
    results: dict[str, _expressions.Value] = dataclasses.field(default_factory=dict)
    converted: list[str] = dataclasses.field(default_factory=list)
    of_other_tools: dict[str, Any] = dataclasses.field(default_factory=dict)
    problems: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)
    connection: str = ""


class Reader:
    """Reads the variables of hosts that belong to the collection."""

    def __init__(
        self,
        *,
        templar: Any,
        task_vars: Mapping[str, Any],
        of_play: Collection[str],
        again: bool = False,
        unneeded: Collection[str] = (),
    ) -> None:
        """Nothing is read yet.

        Args:
            templar: that of the task.
            task_vars: the variables of the task.
            of_play: the names of the variables that the play and the task define.
            again: whether this run has read them before. Its tasks may have registered other variables since, and have converted these.
            unneeded: variables that may be empty, because this run does not need them.
        """
        self._known = _expressions.known()
        self._templar = templar
        self._task_vars = task_vars
        self._hostvars = task_vars["hostvars"]
        self._of_play = of_play
        self._again = again
        self._unneeded = unneeded
        # Hosts share the values of their groups. Each is kept with its result, so that its ID is not used again.
        self._seen: dict[int, tuple[Any, str, _expressions.Value | None]] = {}
        self._usable: dict[tuple[str, int], tuple[Any, bool]] = {}

    def read(self, groups: Mapping[str, list[str]], *, variables: Mapping[str, Mapping[str, Any]], folder: str) -> Read:
        """Read the hosts of C(variables), which has what the inventory says about each. C(folder) is their C(inventory_dir)."""
        below, above = self._play()
        common = _ansible.raw_variables(self._hostvars, CONTROL_NODE)
        written = {}
        contexts = {}
        for name, own in {CONTROL_NODE: common, **variables}.items():
            written[name] = {
                variable: value for variable, value in {**own, **above}.items() if variable != "inventory_dir"
            }
            contexts[name] = {
                **below,
                **written[name],
                "hostvars": self._hostvars,
                **({"inventory_dir": folder} if folder else {}),
            }
        found = {name: self._host(name, written[name], context=contexts[name]) for name in variables}
        checked = _variables.check({name: host.values for name, host in found.items()}, known=self._known)
        for name, host in found.items():
            self._plan_conversions(host, checked.values[name])
        control_node = self._read_control_node(written[CONTROL_NODE], context=contexts[CONTROL_NODE])
        defaults = {name: self._known.default(name) for name in self._known.specs}
        problems = [
            Problem(what=what, remedy=remedy, hosts=(name,))
            for name, host in found.items()
            for what, remedy in host.problems
        ]
        inventory = Inventory(
            groups=groups,
            variables=checked.values,
            connections={name: host.connection for name, host in found.items()},
            defaults={name: value for name, value in defaults.items() if name.startswith(CLUSTER_PREFIX)},
            host_defaults={name: value for name, value in defaults.items() if not name.startswith(CLUSTER_PREFIX)},
        )
        warnings = [
            *self._doubt(checked.doubtful),
            *sorted({warning for host in found.values() for warning in host.warnings}),
        ]
        if not self._again:
            warnings += self._find_cut_values(common)
            warnings += _scopes.find_ignored(inventory, written=written, common=written[CONTROL_NODE])
        return Read(
            inventory=inventory,
            settings=_value_checks.Settings(
                values=checked.values, given={name: host.given for name, host in found.items()}, known=self._known
            ),
            converted={
                name: host.converted for name, host in {CONTROL_NODE: control_node, **found}.items() if host.converted
            },
            of_other_tools={name: host.of_other_tools for name, host in found.items()},
            problems=[*problems, *checked.problems],
            warnings=warnings,
        )

    def _read_control_node(self, raw: Mapping[str, Any], *, context: Mapping[str, Any]) -> _Host:
        """The plays that install timers need converted variables too. The other hosts report the mistakes in them."""
        own = {name: value for name, value in raw.items() if _scopes.is_read_by_control_node(name)}
        host = self._host(CONTROL_NODE, own, context=context)
        checked = _variables.check({CONTROL_NODE: host.values}, known=self._known)
        self._plan_conversions(host, checked.values[CONTROL_NODE])
        return host

    def _find_cut_values(self, variables: Mapping[str, Any]) -> Iterator[str]:
        """Ansible ends the value of C(-e NAME=VALUE) at a space. It keeps the words without an equals sign in C(_raw_params)."""
        extra = _ansible.extra_names(self._hostvars)
        texts = [name for name in extra if name in self._known.specs and isinstance(variables.get(name), str)]
        cut = [
            name for name in texts if self._known.type_of(name).get("type") == "list" and variables[name].endswith(",")
        ]
        if "_raw_params" in extra:
            cut = cut or texts
        if cut:
            yield (
                f"{' or '.join(cut)} may be cut off, because -e ends a value at a space. "
                "Write a list like -e NAME=a,b, and a text with spaces like -e \"NAME='a b'\"."
            )

    def _doubt(self, names: Collection[str]) -> Iterator[str]:
        if names:
            similar = set(filter(None, (_variables.suggest(name, known=self._known) for name in names)))
            hint = f" It has {show_hosts(similar)}." if similar else ""
            yield f"quorate.kubernetes has no variable {show_hosts(names)}.{hint} Correct the name, or add it to {_variables.FOREIGN}."

    def _play(self) -> tuple[dict[str, Any], dict[str, Any]]:
        """What the task adds to the variables of all hosts: variables that the inventory wins over, and those that win over it."""
        own = _ansible.raw_variables(self._hostvars, self._task_vars["inventory_hostname"])
        below, above = {}, {}
        for name, value in self._task_vars.items():
            if name in self._of_play:
                above[name] = value
            elif not name.startswith(self._known.prefixes):
                if name not in own and not name.startswith("ansible_"):
                    below[name] = value
            elif name not in self._known.specs:
                above.update({} if name in own else {name: value})
            elif not self._size_problem(value) and value != own.get(name, _expressions.role_defaults().get(name)):
                # It is neither from the inventory nor from the defaults of our roles, so it is from a role of the user.
                above[name] = value
        return below, above

    def _host(self, name: str, raw: Mapping[str, Any], *, context: Mapping[str, Any]) -> _Host:
        host = _Host()
        evaluator = _expressions.Evaluator(self._templar, context)
        for variable, value in raw.items():
            if variable in self._known.specs:
                self._variable(host, variable, value, evaluator=evaluator, context=context)
        # ceph-ansible has a network in a variable of this name.
        if "/" in str(host.values.get("cluster_network")) and _variables.is_foreign(
            "cluster_network", _variables.foreign_patterns(host.values, known=self._known)
        ):
            host.values.pop("cluster_network", None)
            host.given.discard("cluster_network")
        if connection := next((variable for variable in CONNECTIONS if raw.get(variable)), None):
            try:
                address = self._evaluate(raw[connection], evaluator).value
                host.connection = "" if address in (None, _expressions.OMIT) else str(address)
            except _expressions.ExpressionError as error:
                host.problems += _not_computed(connection, str(error), expression=raw[connection], context=context)
        if not self._again:
            # Facts that shadow a variable were refused before. The others are no settings, whatever their names look like.
            self._others(host, raw, evaluator=evaluator, facts=_shadowing_facts.injected(self._hostvars, name))
        return host

    def _others(
        self, host: _Host, raw: Mapping[str, Any], *, evaluator: _expressions.Evaluator, facts: Collection[str]
    ) -> None:
        foreign = _variables.foreign_patterns(host.values, known=self._known)
        for variable, value in raw.items():
            is_result = isinstance(value, Mapping) and "changed" in value
            if variable in self._known.specs or variable in facts or variable.startswith("ansible_") or is_result:
                continue
            if not _other_tools.is_setting(variable, groups=raw.get("group_names", ())):
                # It can be a misspelled variable of a role.
                host.values[variable] = value if isinstance(value, str) and _expressions.is_plain(value) else None
            elif not _variables.is_foreign(variable, foreign) and not self._size_problem(value):
                try:
                    host.of_other_tools[variable] = self._evaluate(value, evaluator).value
                except _expressions.ExpressionError:
                    host.of_other_tools[variable] = "(an expression)"

    def _variable(
        self, host: _Host, name: str, raw: Any, *, evaluator: _expressions.Evaluator, context: Mapping[str, Any]
    ) -> None:
        host.given.add(name)
        if (result := self._computed(host, name, raw, evaluator=evaluator, context=context)) is None:
            return
        host.results[name] = result
        if result.value == _expressions.OMIT or self._known.means_default(name, result.value):
            host.given.remove(name)
        else:
            host.values[name] = result.value

    def _plan_conversions(self, host: _Host, values: Mapping[str, Any]) -> None:
        """Note the variables that have to be replaced for the roles. Refuse those that cannot be. C(values) are the valid ones."""
        for name, result in host.results.items():
            is_empty = name not in host.given
            if IN_TOPOLOGY.fullmatch(name) or not (is_empty or name in values):
                continue
            spec = self._known.specs[name]
            is_usable = is_empty or self._is_usable(name, result.value, values[name])
            if name not in SET_BY_PLAYBOOKS and name not in _ansible.extra_names(self._hostvars):
                is_text = isinstance(result.value, str) and spec.get("type") in ("list", "dict", "bool")
                if is_empty or is_text or result.differs or not is_usable:
                    host.converted.append(name)
            elif is_empty:
                # The filters of the roles make an empty list or mapping of it.
                is_default = spec.get("type") in ("list", "dict") and spec.get("default") in ([], {})
                if result.differs or result.value == _expressions.OMIT or not is_default:
                    host.problems.append(
                        (
                            f"{name} is empty, but cannot get its default, because {_why_fixed(name)}",
                            f"Leave {name} out",
                        )
                    )
            elif result.differs:
                what = f"{name} uses omit or the default of a role, but cannot be computed for the roles, because {_why_fixed(name)}"
                host.problems.append((what, "Write the value out"))
            elif not is_usable:
                what = f"{name} has to be converted for the roles, but cannot be, because {_why_fixed(name)}"
                host.problems.append((what, _show_converted(values[name], is_secret=bool(spec.get("no_log")))))

    def _is_usable(self, name: str, written: Any, value: Any) -> bool:
        key = (name, id(written))
        if key not in self._usable:
            self._usable[key] = (
                written,
                name in _value_types.STRUCTURES or _text_values.is_usable_as_written(written, value),
            )
        return self._usable[key][1]

    def _computed(
        self, host: _Host, name: str, raw: Any, *, evaluator: _expressions.Evaluator, context: Mapping[str, Any]
    ) -> _expressions.Value | None:
        """None if a value is refused, or can be computed only later."""
        spec = self._known.specs[name]
        _raw, too_large, literal = self._look_at(raw)
        try:
            result = None if too_large else literal or evaluator.evaluate(raw)
        except _expressions.ExpressionError as error:
            host.problems += _not_computed(
                name, str(error), expression=raw, context=context, is_secret=bool(spec.get("no_log"))
            )
            return None
        if result is None or (not literal and (too_large := _text_values.size_problem(result.value))):
            host.problems.append(
                (
                    f"{name} {too_large}",
                    "Look for a mistake in its indentation or its aliases. See roles/cluster/README.md#values",
                )
            )
            return None
        if self._again or name in self._unneeded:
            return result
        is_literal = bool(literal) and (raw is None or name not in _ansible.extra_names(self._hostvars))
        if problem := _empty_values.problem(name, result.value, spec=spec, is_literal=is_literal):
            host.problems.append(problem)
            return None
        if not literal and (facts := _ungathered_facts.missing(raw, variables=context)):
            host.warnings.append(
                f"{name} asks for {', '.join(facts)}, but the playbooks gather no facts. So it has the value for a host without them. Write it out."
            )
        return result

    def _size_problem(self, value: Any) -> str:
        return self._look_at(value)[1]

    def _evaluate(self, value: Any, evaluator: _expressions.Evaluator) -> _expressions.Value:
        return self._look_at(value)[2] or evaluator.evaluate(value)

    def _look_at(self, value: Any) -> tuple[Any, str, _expressions.Value | None]:
        """The value, why it is too large, and its result if it has no expression."""
        if id(value) not in self._seen:
            reason = _text_values.size_problem(value)
            self._seen[id(value)] = (
                value,
                reason,
                None if reason or not _expressions.is_plain(value) else _expressions.Value(plain(value)),
            )
        return self._seen[id(value)]


def _not_computed(
    name: str, reason: str, *, expression: Any, context: Mapping[str, Any], is_secret: bool = False
) -> Iterator[tuple[str, str]]:
    shown = _without_text(reason) if is_secret and not ONLY_A_LOOKUP.fullmatch(_text(expression)) else reason
    if any(fact in reason for fact in LATER_FACTS):
        if IN_TOPOLOGY.fullmatch(name):
            yield (
                f"{name} cannot be computed, because it is needed before {' and '.join(LATER_FACTS)} exist",
                "Use other variables in it",
            )
    elif any(
        word == "ansible_facts" or word not in context
        for word in re.findall(r"\bansible_\w+", f"{reason} {_text(expression)}")
    ):
        derived = (
            "Leave node_address out, and the run derives the address. Or write it out"
            if name == "node_address"
            else "Write the value out"
        )
        yield f"{name} cannot be computed, because it uses a fact, and the playbooks gather no facts: {shown}", derived
    else:
        remedy = f"Correct the expression in {name}, or define what it uses. To keep double braces as text, write !unsafe before the value"
        yield f"{name} cannot be computed: {shown}", remedy


def _without_text(reason: str) -> str:
    """Ansible may quote the whole value in an error. Only the name of an undefined variable is safe to show."""
    names = re.findall(r"'\w+' is undefined", reason)
    return names[-1] if names else "its error is not shown, because it may quote a secret"


def _text(expression: Any) -> str:
    return expression if isinstance(expression, str) else ""


def _why_fixed(name: str) -> str:
    return (
        "playbooks set it too"
        if name in SET_BY_PLAYBOOKS
        else "it was passed with -e, which overrides every other value"
    )


def _show_converted(value: Any, *, is_secret: bool) -> str:
    if isinstance(value, Mapping):
        return "Write whole numbers without a point, or use the filter int"
    return "Set it in the inventory" if is_secret or value == "" else f"Write it as {show(value)}"
