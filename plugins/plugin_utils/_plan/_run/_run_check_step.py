# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check that a run has completed its plan.

It compares the plan with the last observation and comparison of each host, and fails with the missing steps. If a host
was not observed again, all its steps are missing. Check mode expects none.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Annotated, Any, Literal

from ..._action import _base
from ..._common import _ansible
from ..._common._arguments import Choices
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _journal
from ..._observe import _outdated_pods
from .._rollout._rollout_plan import HostPlan
from . import _host_plans, _model, _plan_file, _run_plan, _steps, _verify

NEEDS = {
    "etcd": "etcd member",
    "hosts": "host of the cluster",
    "inventory": "host of the cluster",
    "localhost": "control node",
    "masters": "master",
}

NO_PLAN = (
    "The run has changed no component, because it ended before it had a plan. Correct the errors above. "
    "If there are none, --limit has no host of the cluster."
)

DIFFERS_AGAIN = (
    "The run has applied these changes, but the next one would apply them again. Find out what else changes them:"
)

TAGS = (
    "Nothing was changed, because --tags or --skip-tags leaves out the tasks of quorate.kubernetes. "
    "They have no tags: a run plans all changes together, and changes only what differs. "
    "Leave these options out, or use --limit. In a playbook of your own, give import_playbook a tag."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(done) checks the steps. C(begun) only checks that the run has a plan. In a task with the tag C(always),
            it refuses tags that leave out the other tasks.
        needs: with C(state=begun), the kind of host that the playbook works on. The step fails if the limit of the run
            has none. C(hosts) are all hosts of the cluster but unused spares. C(inventory) has these too.
        required: whether to fail if the run has not decided its changes.
    """

    state: Literal["begun", "done"] = "done"
    needs: Annotated[str, Choices(NEEDS)] | None = None
    required: bool = True


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    view = _run_plan.build_view(task.variables)
    plan = _model.parse(view)
    if arguments.state == "begun":
        _check_begun(task, plan, arguments.needs)
        return {"verified": []}
    if arguments.required and not view["run"]["has_planned"]:
        raise _base.Refused(NO_PLAN)

    hosts = _run_plan.without_left_out(plan.changes.verify, task.variables)
    changes = dataclasses.replace(plan.changes, verify=hosts)
    plan = dataclasses.replace(plan, changes=changes)
    missing_steps = find_missing_steps(plan, _cluster_topology.get_topology(task.variables), task.variables["hostvars"])
    if missing_steps:
        raise _base.Refused(_verify.format_report(missing_steps))
    _warn_about_repeated_changes(task)
    return {"verified": hosts, "left_out": sorted(set(view["run"]["absent"]))}


def _check_begun(task: _base.Action, plan: _model.Plan, needs: str | None) -> None:
    # This task has the tag always. Further tags come from an import, so the user has chosen to leave the playbook
    # out.
    import_tags = set(task.tags) - {"always"}
    if not plan.decided and not import_tags:
        raise _base.Refused(TAGS)
    if plan.decided and needs:
        _check_limit(needs, plan, task.variables)


def _warn_about_repeated_changes(task: _base.Action) -> None:
    """Something else may change objects and labels at any time, so it is not an error if they differ again."""
    planning_steps = {step.name for step in _steps.list_planning_steps()}
    messages = [
        (change.host, _plan_file.describe_change(vars(change)))
        for change in _journal.read_changes(phase=_journal.VERIFY)
        if change.task.step not in planning_steps
    ]
    if messages:
        lines = _plan_file.format_by_hosts(messages)
        task.display.warning(f"{DIFFERS_AGAIN} {'; '.join(lines)}")


def find_missing_steps(plan: _model.Plan, topology: Topology, hostvars: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return the planned steps that the run has not done, by host."""
    steps_by_host = {}
    for name in plan.changes.verify:
        variables = _ansible.get_raw_variables(hostvars, name)
        planned = plan.changes.hosts[name]
        differing = _host_plans.get_differing_parts(variables, survey=plan.survey.number, phase=_journal.VERIFY)
        kinds = topology["hosts"][name]["kinds"]
        remaining = _plan_remaining(planned, variables, differing=differing, run=topology["run"], kinds=kinds)
        remaining = _host_plans.respect_maintenance(
            remaining, is_out=name in _cluster_topology.get_maintenance(topology)
        )
        steps = _verify.find_missing_steps(planned, remaining)
        if steps:
            steps_by_host[name] = steps
    return steps_by_host


def _plan_remaining(
    planned: HostPlan, variables: Mapping[str, Any], *, differing: list[str] | None, run: str, kinds: list[str]
) -> HostPlan:
    """Plan what is still to do on a host. C(differing) has the parts in which the module compare_host found a change.

    If the host was not observed and compared again, its results are those that the plan was made from. If a comparison
    has failed, its steps are still to do.
    """
    observation = _observation.get_for_host(variables, run=run)
    steps = [step for step in _steps.list_planning_steps() if differing is None or step.part in differing]
    results = {}
    unverified_fields = {}
    for step in steps:
        if _host_plans.has_succeeded(variables.get(step.registers)):
            results[step.registers] = variables[step.registers]
        else:
            for field in step.plans:
                unverified_fields[field] = getattr(planned, field)
    remaining = _host_plans.build_plan(results, observation, kinds=kinds)
    return dataclasses.replace(
        remaining,
        boot=_host_plans.get_boot_id(observation),
        outdated_pods=list(_outdated_pods.read_reasons(observation)),
        **unverified_fields,
    )


def _check_limit(needs: str, plan: _model.Plan, task_vars: Mapping[str, Any]) -> None:
    """Refuse a limit that has none of the hosts on which the playbook works."""
    control_node = _ansible.get_raw_variables(task_vars["hostvars"], "localhost")["inventory_hostname"]
    needed = [control_node] if needs == "localhost" else getattr(plan.cluster, needs)
    if needs != "localhost":
        # The module maintenance_check judges these, once the records are up to date.
        needed = [*needed, *plan.cluster.in_maintenance]
    if not set(needed) & set(task_vars["ansible_play_hosts_all"]):
        raise _base.Refused(
            f"Nothing was changed, because --limit has no {NEEDS[needs]}, and this playbook works there. "
            f"Leave --limit out, or add {needed[0]} to it."
        )
