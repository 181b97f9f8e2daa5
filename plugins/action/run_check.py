# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module run_check. It holds the plan of a run against the last observations. No host is contacted."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _decision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _host_plans, _model, _run_plan, _verify

RESULTS = {
    _host_plans.ETCD: ("etcd", "snapshot_timer"),
    _host_plans.EVENTS: ("events",),
    _host_plans.OPTIONS: ("options",),
    _host_plans.CONTROL_PLANE: ("control_plane",),
    _host_plans.NODE: ("node",),
}
"""The registered result of each comparison, and the fields of a HostPlan that come from it."""

SHOWN_ABSENT = 200

NEEDS = {
    "etcd": "member of etcd",
    "hosts": "host of the cluster",
    "inventory": "host of the cluster",
    "localhost": "control node",
    "masters": "master",
}

NO_PLAN = (
    "The run has changed no component, because it ended before it had a plan. Correct the errors above. If there are none, --limit has no host of the "
    "cluster."
)

TAGS = (
    "Nothing was changed, because --tags or --skip-tags leaves out the tasks of quorate.kubernetes. They have no tags: a run plans all changes together, "
    "and changes only what differs. Leave these options out, or use --limit. In a playbook of your own, give import_playbook a tag."
)

NOT_KEPT = "Nothing was changed, because Ansible has not kept the plan of the run as a variable of localhost. Report this with your version of ansible-core."


def missing(plan: _model.Plan, topology: Mapping[str, Any], hostvars: Mapping[str, Any]) -> dict[str, list[str]]:
    """The steps of each host that the run has not done."""
    found, lacked_programs = {}, set(plan.programs.hosts)
    for name in plan.changes.verify:
        variables, planned = _ansible.raw_variables(hostvars, name), plan.changes.hosts[name]
        steps = _verify.missing(planned, _left(planned, variables, run=topology["run"], kinds=topology["hosts"][name]["kinds"]))
        if name in lacked_programs and variables[_host_plans.PROGRAMS].get("plan", True):
            steps.insert(0, _verify.INSTALL_PROGRAMS)
        if steps:
            found[name] = steps
    return found


def _left(planned: HostPlan, variables: Mapping[str, Any], *, run: str, kinds: list[str]) -> HostPlan:
    """What is still to do on a host.

    If it was not observed and compared again, its results are those that the plan was made from. If a comparison has failed, its steps are still to do.
    """
    observation = _observation.of_host(variables, run=run)
    results = {name: variables[name] for name in RESULTS if _host_plans.has_succeeded(variables.get(name))}
    unknown = {field: getattr(planned, field) for name, fields in RESULTS.items() if name not in results for field in fields}
    return dataclasses.replace(_host_plans.plan(results, observation, kinds=kinds), boot=_host_plans.boot(observation), **unknown)


def _check_limit(needs: str, plan: _model.Plan, task_vars: Mapping[str, Any]) -> None:
    control_node = _ansible.raw_variables(task_vars["hostvars"], "localhost")["inventory_hostname"]
    needed = [control_node] if needs == "localhost" else getattr(plan.cluster, needs)
    if not set(needed) & set(task_vars["ansible_play_hosts_all"]):
        raise _decision.Refused(
            f"Nothing was changed, because --limit has no {NEEDS[needs]}, and this playbook works there. Leave --limit out, or add {needed[0]} to it."
        )


class ActionModule(_decision.DecisionAction):
    """Fail if the run has not begun, or with the planned steps that the hosts do not show."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "needs": {"type": "str", "choices": list(NEEDS)},
        "required": {"type": "bool", "default": True},
        "state": {"type": "str", "choices": ["begun", "done"], "default": "done"},
    }

    def decide(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        plan = _run_plan.current(task_vars)
        if arguments["state"] == "begun":
            # This task has the tag always. Further tags come from an import, so the user has chosen to leave the playbook out.
            if not plan.decided and not set(self._task.tags) - {"always"}:
                raise _decision.Refused(NOT_KEPT if "cluster_topology" in task_vars else TAGS)
            if plan.decided and arguments["needs"]:
                _check_limit(arguments["needs"], plan, task_vars)
            return {"verified": []}
        if arguments["required"] and "changes" not in plan.decided:
            raise _decision.Refused(NO_PLAN)
        changes = dataclasses.replace(plan.changes, verify=_run_plan.remaining(plan.changes.verify, task_vars))
        plan = dataclasses.replace(plan, changes=changes)
        if steps := missing(plan, task_vars["cluster_topology"], task_vars["hostvars"]):
            raise _decision.Refused(_verify.report(steps))
        if absent := sorted({*_run_plan.left_out(task_vars), *_run_plan.lost(task_vars).intersection(plan.cluster.hosts)}):
            self._display.display(f"The run has done its plan on all hosts but {show_hosts(absent, most=SHOWN_ABSENT)}.")
        return {"verified": list(plan.changes.verify), "left_out": absent}
