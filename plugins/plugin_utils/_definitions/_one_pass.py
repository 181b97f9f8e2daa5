# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs all comparisons of a host in one process, from the tasks of the roles.

It repeats a little of what Ansible does with a tasks file. So it only ever concludes that a host has no changes, and gives up on all that it does not know.
"""

from __future__ import annotations

import collections
import dataclasses
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import UNCHANGED
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _host_plans, _run_plan, _steps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

PREFIX = "quorate.kubernetes."
KEYWORDS = frozenset({"name", "vars", "when", "register", "run_once", "changed_when"})

WORD = re.compile(r"\w+")

FETCHES = "artifacts"
"""The only module that runs outside of check mode. It changes no host, but pins the digests that the lock file lacks."""


class Undecided(Exception):
    """Ansible has to run these tasks."""


@dataclasses.dataclass(frozen=True)
class Call:
    """A task with a module of the collection. Nothing of it is evaluated yet."""

    module: str
    arguments: Mapping[str, Any]
    variables: Mapping[str, Any]
    condition: str | None
    register: str


def first_difference(action: _base.Action, task_vars: Mapping[str, Any]) -> str:
    """The name of the first step that has to compare the host of a task. Empty if it has no changes."""
    host, plan = task_vars["inventory_hostname"], _run_plan.build_view(task_vars)
    if host not in plan["survey"]["to_compare"]:
        return "the plan does not say what to compare"
    # Only Ansible knows which of two definitions wins. The last check of a run calls this from the role cluster, which brings its own.
    own = _expressions.of_role("cluster")
    if shadowed := [name for name in _expressions.internal_names().intersection(task_vars) if own.get(name) != task_vars[name]]:
        return f"the variable {min(shadowed)}"
    # The expressions of the roles read it in place of the topology. Without it, each that needs the folder would be evaluated twice.
    folder = {"cluster_state_directory": _cluster_topology.of(task_vars)["directory"]}
    variables = {**_expressions.Evaluator(action._templar, task_vars).given(), **folder}
    for step in _steps.list_planning_steps():
        try:
            if host in _steps.select_hosts(step, plan) and _differs(action, step, variables):
                return step.name
        except (Undecided, AnsibleError, _expressions.ExpressionError) as error:
            return f"{step.name}: {error}"
    return ""


def _differs(action: _base.Action, step: _steps.Step, given: Mapping[str, Any]) -> bool:
    folder = str(_templates.ROLES / step.role)
    own = {"role_path": folder, "ansible_search_path": [folder, *given["ansible_search_path"]], "__etcd_instance": step.instance}
    roles = [step.role]
    results: dict[str, Mapping[str, Any]] = {}
    for call in _calls(step.role, _expressions.tasks(f"{step.role}/tasks/{step.tasks}.yml"), {}, roles=roles):
        of_roles = {key: value for one in roles for key, value in _expressions.of_role(one).items()}
        evaluator = _expressions.Evaluator(action._templar, {**of_roles, **given, **own, **results, **call.variables})
        if call.condition is None or evaluator.evaluate(_ansible.trusted(f"{{{{ 'x' if {call.condition} else '' }}}}")).value:
            evaluator.settle(_used_often(call.arguments, {key: value for key, value in of_roles.items() if key not in given}))
            arguments = evaluator.evaluate(call.arguments).value
            results[call.register] = result = _result(action, call.module, arguments, dict(evaluator.given()))
            if _has_findings(result):
                return True
            # The next task reads it. Ansible would mark it as text of a host.
            if not _expressions.is_plain(json.dumps(result, default=str)):
                raise Undecided(call.module)
    kinds = _cluster_topology.of(given)["hosts"][given["inventory_hostname"]]["kinds"]
    return step.registers not in results or _host_plans.build_plan(results, _observation.current(given), kinds=kinds) != HostPlan()


def _used_often(arguments: Mapping[str, Any], of_roles: Mapping[str, Any]) -> list[str]:
    """The expressions among these variables that the arguments use more than once, each after those that it uses. A wrong guess only costs time."""
    uses: collections.Counter[str] = collections.Counter()
    order: list[str] = []

    def visit(value: Any) -> None:
        for name in WORD.findall(str(value)):
            uses[name] += 1
            if uses[name] == 1 and name in of_roles:
                visit(of_roles[name])
                order.append(name)

    visit(list(arguments.values()))
    return [name for name in order if uses[name] > 1 and isinstance(of_roles[name], str) and not _expressions.is_plain(of_roles[name])]


def _has_findings(result: Mapping[str, Any]) -> bool:
    found = any(result.get(key) for key in ("failed", "changed", "plan", "warnings", "differing_files"))
    return found or result.get("action", UNCHANGED) != UNCHANGED or any(result.get("also", {}).values())


def _calls(role: str, tasks: Iterable[Mapping[str, Any]], inherited: Mapping[str, Any], *, roles: list[str]) -> Iterator[Call]:
    """The calls of some tasks. Roles whose variables they load are added to C(roles)."""
    for task in tasks:
        variables, (kind, *others) = {**inherited, **task.get("vars", {})}, task.keys() - KEYWORDS
        if others or not isinstance(task.get("when", ""), str) or ("when" in task and not kind.startswith(PREFIX)):
            raise Undecided(task["name"])
        if kind.startswith(PREFIX):
            yield Call(kind.removeprefix(PREFIX), task[kind] or {}, variables, task.get("when"), task.get("register", ""))
        elif kind == "block":
            yield from _calls(role, task[kind], variables, roles=roles)
        elif kind == "ansible.builtin.import_tasks":
            yield from _calls(role, _expressions.tasks(f"{role}/tasks/{task[kind]}"), variables, roles=roles)
        elif kind == "ansible.builtin.import_role" and task[kind].get("tasks_from") == "definition":
            roles.append(task[kind]["name"].removeprefix(PREFIX))
        else:
            raise Undecided(task["name"])


def _result(action: _base.Action, module: str, arguments: Mapping[str, Any], variables: dict[str, Any]) -> Mapping[str, Any]:
    other: _base.Action = _ansible.other_action(action, PREFIX + module, module=PREFIX + module, arguments=arguments)
    other._task.check_mode = action._task.check_mode or module != FETCHES
    # They are not saved, because the steps compare a host with changes again.
    other.notes = _journal.Notes(action.notes.task)
    errors: tuple[type[Exception], ...] = (_base.Refused, *other.ERRORS)
    try:
        return other.perform(variables)
    except errors as error:
        raise Undecided(str(error)) from None
