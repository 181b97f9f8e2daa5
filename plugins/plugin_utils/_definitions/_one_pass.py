# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs all comparisons of a host in one process, from the tasks of the roles.

This is a small second interpreter of task files; README.md says what it understands. So it only ever concludes that a
host has no changes, and gives up on all that it does not know.
"""

from __future__ import annotations

import collections
import dataclasses
import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._components._plan import UNCHANGED
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _host_plans, _run_plan, _steps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

PREFIX = "quorate.kubernetes."
KEYWORDS = frozenset({"name", "vars", "when", "register", "run_once", "changed_when"})


FETCHING_MODULE = "artifacts"
"""The only module that runs outside of check mode.

It changes no host, but pins the digests that the lock file lacks.
"""


class Undecided(Exception):
    """Ansible has to run these tasks."""


@dataclasses.dataclass(frozen=True)
class ModuleCall:
    """A task with a module of the collection. Nothing of it is evaluated yet."""

    module: str
    arguments: Mapping[str, Any]
    variables: Mapping[str, Any]
    condition: str | None
    register: str


def find_first_difference(action: _base.Action, task_vars: Mapping[str, Any]) -> str:
    """Return why Ansible has to compare the host of a task, or an empty string if the host has no changes.

    The reason is usually the name of the first step that finds a difference.
    """
    host = task_vars["inventory_hostname"]
    plan = _run_plan.build_view(task_vars)
    if host not in plan["survey"]["to_compare"]:
        return "the plan does not say what to compare"
    # Only Ansible knows which of two definitions of a variable wins. The last check of a run calls this from the role
    # cluster, which brings its own variables.
    cluster_variables = _expressions.load_role_variables("cluster")
    internal_names = _expressions.list_internal_names().intersection(task_vars)
    shadowed = [name for name in internal_names if cluster_variables.get(name) != task_vars[name]]
    if shadowed:
        return f"the variable {min(shadowed)}"

    variables = dict(_expressions.Evaluator(action._templar, task_vars).given())
    # The evaluator reads this in place of the topology if it falls back on the defaults of other roles.
    variables["cluster_state_directory"] = _cluster_topology.get_topology(task_vars)["directory"]
    for step in _steps.list_planning_steps():
        try:
            if host in _steps.select_hosts(step, plan) and _differs(action, step, variables):
                return step.name
        except (Undecided, AnsibleError, _expressions.ExpressionError) as error:
            return f"{step.name}: {error}"
    return ""


def _differs(action: _base.Action, step: _steps.Step, host_variables: Mapping[str, Any]) -> bool:
    """Run the tasks of a step, and return whether they find anything to do on the host."""
    role_path = str(_templates.ROLES / step.role)
    step_variables = {
        "role_path": role_path,
        "ansible_search_path": [role_path, *host_variables["ansible_search_path"]],
        "__etcd_instance": step.instance,
    }
    tasks = _expressions.load_tasks(f"{step.role}/tasks/{step.tasks}.yml")
    roles = [step.role]
    results: dict[str, Mapping[str, Any]] = {}
    for call in _list_calls(step.role, tasks, {}, roles=roles):
        role_variables: dict[str, Any] = {}
        for role in roles:
            role_variables.update(_expressions.load_role_variables(role))
        variables = {**role_variables, **host_variables, **step_variables, **results, **call.variables}
        evaluator = _expressions.Evaluator(action._templar, variables)
        if not _is_condition_met(call.condition, evaluator):
            continue
        not_overridden = {name: value for name, value in role_variables.items() if name not in host_variables}
        evaluator.settle(_find_reused_variables(call.arguments, not_overridden))
        arguments = evaluator.evaluate(call.arguments).value
        result = _run_action(action, call.module, arguments, dict(evaluator.given()))
        if _has_findings(result):
            return True
        # The next task reads the result. Ansible would mark it as text of a host, which must not be evaluated.
        if not _expressions.is_plain(json.dumps(result, default=str)):
            raise Undecided(call.module)
        results[call.register] = result

    if step.registers not in results:
        return True
    host = _cluster_topology.get_topology(host_variables)["hosts"][host_variables["inventory_hostname"]]
    plan = _host_plans.build_plan(results, _observation.get_current(host_variables), kinds=host["kinds"])
    return plan != HostPlan()


def _is_condition_met(condition: str | None, evaluator: _expressions.Evaluator) -> bool:
    if condition is None:
        return True
    # ansible-core 2.18 has no public way to evaluate a condition, and wraps it like this itself.
    template = _ansible.trust_as_template("{% if " + condition + " %}met{% else %}unmet{% endif %}")
    return bool(evaluator.evaluate(template).value == "met")


def _find_reused_variables(arguments: Mapping[str, Any], role_variables: Mapping[str, Any]) -> list[str]:
    """List the variables that the arguments use more than once, so that they can be evaluated once in advance.

    Each name comes after those that it uses. A use that the parser cannot see, as in a lookup, only costs time.
    """
    uses: collections.Counter[str] = collections.Counter()
    order: list[str] = []

    def visit(value: Any) -> None:
        for name in _jinja.list_variables(value):
            uses[name] += 1
            if uses[name] == 1 and name in role_variables:
                visit(role_variables[name])
                order.append(name)

    visit(arguments)
    reused = {name: role_variables[name] for name in order if uses[name] > 1}
    return [name for name, value in reused.items() if isinstance(value, str) and not _expressions.is_plain(value)]


def _has_findings(result: Mapping[str, Any]) -> bool:
    if any(result.get(key) for key in ("failed", "changed", "plan", "warnings", "differing_files")):
        return True
    return result.get("action", UNCHANGED) != UNCHANGED or any(result.get("also", {}).values())


def _list_calls(
    role: str, tasks: Iterable[Mapping[str, Any]], inherited: Mapping[str, Any], *, roles: list[str]
) -> Iterator[ModuleCall]:
    """Yield the module calls of some tasks, following blocks and imports.

    Roles whose variables they load are added to C(roles).
    """
    for task in tasks:
        variables = {**inherited, **task.get("vars", {})}
        kind, *unknown_keywords = task.keys() - KEYWORDS
        if unknown_keywords:
            raise Undecided(task["name"])
        if "when" in task and not (isinstance(task["when"], str) and kind.startswith(PREFIX)):
            raise Undecided(task["name"])
        if kind.startswith(PREFIX):
            yield ModuleCall(
                kind.removeprefix(PREFIX), task[kind] or {}, variables, task.get("when"), task.get("register", "")
            )
        elif kind == "block":
            yield from _list_calls(role, task[kind], variables, roles=roles)
        elif kind == "ansible.builtin.import_tasks":
            yield from _list_calls(role, _expressions.load_tasks(f"{role}/tasks/{task[kind]}"), variables, roles=roles)
        elif kind == "ansible.builtin.import_role" and task[kind].get("tasks_from") == "definition":
            roles.append(task[kind]["name"].removeprefix(PREFIX))
        else:
            raise Undecided(task["name"])


def _run_action(
    action: _base.Action, module: str, arguments: Mapping[str, Any], variables: dict[str, Any]
) -> Mapping[str, Any]:
    """Run the action plugin of a module in this process, without changing the host."""
    other: _base.Action = _ansible.load_action(action, PREFIX + module, module=PREFIX + module, arguments=arguments)
    other._task.check_mode = action._task.check_mode or module != FETCHING_MODULE
    # These notes are not saved, because the steps compare a host with changes again.
    other.notes = _journal.Notes(action.notes.task)
    errors: tuple[type[Exception], ...] = (_base.Refused, *other.ERRORS)
    try:
        return other.perform(variables)
    except errors as error:
        raise Undecided(str(error)) from None
