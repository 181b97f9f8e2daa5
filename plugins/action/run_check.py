# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module run_check. It holds the plan of a run against the last observations. No host is contacted."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation, _outdated_pods
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _host_plans, _model, _plan_file, _run_plan, _steps, _verify

NEEDS = {
    "etcd": "etcd member",
    "hosts": "host of the cluster",
    "inventory": "host of the cluster",
    "localhost": "control node",
    "masters": "master",
}

NO_PLAN = (
    "The run has changed no component, because it ended before it had a plan. Correct the errors above. If there are none, --limit has no host of the "
    "cluster."
)

DIFFERS_AGAIN = "The run has applied these changes, but the next one would apply them again. Find out what else changes them:"

TAGS = (
    "Nothing was changed, because --tags or --skip-tags leaves out the tasks of quorate.kubernetes. They have no tags: a run plans all changes together, "
    "and changes only what differs. Leave these options out, or use --limit. In a playbook of your own, give import_playbook a tag."
)


def missing(plan: _model.Plan, topology: Topology, hostvars: Mapping[str, Any]) -> dict[str, list[str]]:
    """The steps of each host that the run has not done."""
    found = {}
    for name in plan.changes.verify:
        variables, planned = _ansible.raw_variables(hostvars, name), plan.changes.hosts[name]
        matches = _host_plans.is_unchanged(variables, survey=plan.survey.number, phase=_journal.VERIFY)
        left = _left(planned, variables, matches=matches, run=topology["run"], kinds=topology["hosts"][name]["kinds"])
        steps = _verify.missing(planned, left)
        if steps:
            found[name] = steps
    return found


def _left(planned: HostPlan, variables: Mapping[str, Any], *, matches: bool, run: str, kinds: list[str]) -> HostPlan:
    """What is still to do on a host. C(matches) says that the module compare_host has found no difference.

    If it was not observed and compared again, its results are those that the plan was made from. If a comparison has failed, its steps are still to do.
    """
    observation = _observation.of_host(variables, run=run)
    steps = [] if matches else _steps.comparisons()
    results = {step.registers: variables[step.registers] for step in steps if _host_plans.has_succeeded(variables.get(step.registers))}
    unknown = {field: getattr(planned, field) for step in steps if step.registers not in results for field in step.plans}
    left = _host_plans.plan(results, observation, kinds=kinds)
    return dataclasses.replace(left, boot=_host_plans.boot(observation), outdated_pods=list(_outdated_pods.of(observation)), **unknown)


def _check_limit(needs: str, plan: _model.Plan, task_vars: Mapping[str, Any]) -> None:
    control_node = _ansible.raw_variables(task_vars["hostvars"], "localhost")["inventory_hostname"]
    needed = [control_node] if needs == "localhost" else getattr(plan.cluster, needs)
    if not set(needed) & set(task_vars["ansible_play_hosts_all"]):
        raise _base.Refused(
            f"Nothing was changed, because --limit has no {NEEDS[needs]}, and this playbook works there. Leave --limit out, or add {needed[0]} to it."
        )


class ActionModule(_base.LocalAction):
    """Fail if the run has not begun, or with the planned steps that the hosts do not show."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "needs": {"type": "str", "choices": list(NEEDS)},
        "required": {"type": "bool", "default": True},
        "state": {"type": "str", "choices": ["begun", "done"], "default": "done"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        view = _run_plan.view(task_vars)
        plan, run = _model.parse(view), view["run"]
        if arguments["state"] == "begun":
            # This task has the tag always. Further tags come from an import, so the user has chosen to leave the playbook out.
            if not plan.decided and not set(self._task.tags) - {"always"}:
                raise _base.Refused(TAGS)
            if plan.decided and arguments["needs"]:
                _check_limit(arguments["needs"], plan, task_vars)
            return {"verified": []}
        if arguments["required"] and not run["has_planned"]:
            raise _base.Refused(NO_PLAN)
        changes = dataclasses.replace(plan.changes, verify=_run_plan.remaining(plan.changes.verify, task_vars))
        plan = dataclasses.replace(plan, changes=changes)
        if steps := missing(plan, _cluster_topology.of(task_vars), task_vars["hostvars"]):
            raise _base.Refused(_verify.report(steps))
        # Something else may change objects and labels at any time, so this is no error.
        planned = {step.name for step in _steps.comparisons()}
        if again := [change for change in _journal.read_changes(phase=_journal.VERIFY) if change.task.step not in planned]:
            lines = _plan_file.by_hosts((change.host, _plan_file.words(vars(change))) for change in again)
            self._display.warning(f"{DIFFERS_AGAIN} {'; '.join(lines)}")
        return {"verified": list(plan.changes.verify), "left_out": sorted(set(run["absent"]))}
