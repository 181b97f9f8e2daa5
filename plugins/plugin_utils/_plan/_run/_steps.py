# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the table of steps in playbooks/files/steps.yml, and which hosts take them.

A plan is the data of L(_run_plan.build_view). The preview, the last check and the comparisons have no list of their
own: they are chosen from this table.
"""

from __future__ import annotations

import dataclasses
import functools
import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from .._rollout._rollout_plan import HostPlan

TABLE = Path(__file__).parents[4] / "playbooks/files/steps.yml"

# These stages are not in the table. Their steps are derived from those of the other stages.
PREVIEW_HOSTS = "preview_hosts"
PREVIEW_CLUSTER = "preview_cluster"
VERIFY = "verify"
VERIFY_STEPS = "verify_steps"

COMPARE = "compare"
"""The stage whose results each host needs for its plan."""

Plan = Mapping[str, Any]


class PlanError(Exception):
    """A stage or a field of the plan does not exist."""


@dataclasses.dataclass(frozen=True)
class Step:
    """A task file of a role, and the hosts that run it. The head of steps.yml describes the attributes."""

    name: str
    run: str
    hosts: str = ""
    each: str = ""
    once: str = ""
    needs: str = ""
    unless: str = ""
    always: bool = False
    instance: str = "objects"
    hook: str = ""
    hook_step: str = ""
    has_hooks: bool = False
    preview: str = ""
    compares: bool | str = False
    part: str = ""
    checks: bool = False
    registers: str = ""
    plans: Sequence[str] = ()

    @property
    def field(self) -> str:
        """The field of the plan that has the hosts of the step."""
        return self.hosts or self.each or self.once

    @property
    def role(self) -> str:
        return self.run.partition("/")[0]

    @property
    def tasks(self) -> str:
        return self.run.partition("/")[2]

    def as_comparison(self) -> Step:
        """Return the step as it runs when it only compares. Some steps have another task file for that."""
        if isinstance(self.compares, str):
            return dataclasses.replace(self, run=self.compares)
        return self


OBSERVE = Step("Observe the host again", "cluster/observe")
COMPARE_HOST = Step("Compare the host again", "cluster/compare")


@dataclasses.dataclass(frozen=True)
class Turn:
    """The hosts that take a step together. C(queue) has all hosts of a step that takes one after the other."""

    step: Step
    hosts: Sequence[str]
    queue: Sequence[str] = ()
    only_compares: bool = False

    @property
    def is_routine(self) -> bool:
        """Whether it only looks at hosts, or works once for the cluster. Most runs have such steps, with no effect."""
        return self.only_compares or bool(self.step.once) or self.step.name.startswith(("Compare ", "Observe "))

    @property
    def title(self) -> str:
        if self.only_compares:
            return f"{self.step.name}, in check mode"
        if self.queue and len(self.hosts) == 1:
            return f"{self.step.name} on {self.hosts[0]}, {self.queue.index(self.hosts[0]) + 1} of {len(self.queue)}"
        return self.step.name


@functools.cache
def load_table() -> Mapping[str, Sequence[Step]]:
    """Read the steps of each stage from steps.yml."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    stages = yaml.load(TABLE.read_text("utf-8"), loader)  # noqa: S506 - safe loaders
    table = {}
    for name, rows in stages.items():
        table[name] = [Step(**row) for row in rows]
    return table


def list_comparing_steps() -> list[Step]:
    """Return the steps that find out themselves what differs."""
    all_steps = itertools.chain.from_iterable(load_table().values())
    return [step for step in all_steps if step.compares]


def list_planning_steps() -> list[Step]:
    """Return the comparing steps from whose results the plan of a host is made."""
    return [step for step in list_comparing_steps() if step.registers]


def get_field(plan: Plan, *path: str) -> Any:
    """Return the value of a field of the plan. Only the first part of the path is split at dots."""
    names = [*path[0].split("."), *path[1:]]
    value = plan
    for name in names:
        if not isinstance(value, Mapping) or name not in value:
            raise PlanError(f"The plan of the run has no field {'.'.join(names)}.")
        value = value[name]
    return value


def select_hosts(step: Step, plan: Plan) -> list[str]:
    """Return the hosts that take a step. A host that has failed takes none."""
    # All three fields are read in any case, so that a syntax check finds a wrong name.
    named_hosts = get_field(plan, step.field)
    is_needed = get_field(plan, step.needs) if step.needs else True
    is_excluded = get_field(plan, step.unless) if step.unless else False
    is_postponed = plan["postponed"]["hosts"] and not step.always
    if is_excluded or is_postponed or not is_needed:
        return []
    hosts = _without_failed(named_hosts, plan)
    if step.once:
        observed = set(plan["survey"]["hosts"])
        return [name for name in hosts if name in observed][:1]
    return hosts


def _without_failed(hosts: Sequence[str], plan: Plan) -> list[str]:
    failed = set(plan["run"]["failed"])
    return [name for name in hosts if name not in failed]


def plan_turns(stage: str, plan: Plan, *, changed: Collection[tuple[str, str]] = ()) -> list[Turn]:
    """Return the turns of a stage in their order.

    C(changed) has the step and the host of each task that has changed something so far.
    """
    if stage == VERIFY:
        turns = _plan_last_observation(plan)
    elif stage == VERIFY_STEPS:
        turns = _plan_last_comparison(plan, changed)
    elif stage in (PREVIEW_HOSTS, PREVIEW_CLUSTER):
        turns = _plan_preview(plan, for_cluster=stage == PREVIEW_CLUSTER)
    elif stage in load_table():
        turns = _plan_table_stage(stage, plan)
    else:
        raise PlanError(f"{TABLE.name} has no stage {stage}.")
    return [turn for turn in turns if turn.hosts]


def _plan_table_stage(stage: str, plan: Plan) -> Iterator[Turn]:
    are_hooks_set = plan["run"]["has_before_host_hook"] or plan["run"]["has_after_host_hook"]
    for step in load_table()[stage]:
        hosts = select_hosts(step, plan)
        if not step.each:
            yield Turn(step, hosts)
        elif step.preview and plan["run"]["is_check"] and not (step.has_hooks and are_hooks_set):
            yield Turn(dataclasses.replace(step, run=step.preview), hosts, queue=hosts)
        else:
            yield from _queue_turns(step, hosts)


def _queue_turns(step: Step, hosts: Sequence[str]) -> list[Turn]:
    return [Turn(step, [name], queue=hosts) for name in hosts]


def _plan_preview(plan: Plan, *, for_cluster: bool) -> Iterator[Turn]:
    """Yield the comparisons that run once for the cluster, or those that run on each host."""
    preview_plan = {**plan, **plan["preview"]}
    for step in list_comparing_steps():
        if bool(step.once) == for_cluster:
            yield Turn(step.as_comparison(), select_hosts(step, preview_plan), only_compares=True)


def _select_changed_hosts(plan: Plan, fields: Collection[str] = ()) -> list[str]:
    """Return the hosts that the run has changed. With C(fields), return only those whose plan sets one of them."""
    hosts = _without_failed(plan["changes"]["verify"], plan)
    if not fields:
        return hosts
    empty_plan = dataclasses.asdict(HostPlan())
    selected = []
    for name in hosts:
        host_plan = plan["changes"]["hosts"][name]
        if any(host_plan[field] != empty_plan[field] for field in fields):
            selected.append(name)
    return selected


def _plan_last_observation(plan: Plan) -> Iterator[Turn]:
    yield Turn(OBSERVE, _select_changed_hosts(plan))
    compared_fields: list[str] = []
    for step in list_planning_steps():
        compared_fields.extend(step.plans)
    yield Turn(COMPARE_HOST, _select_changed_hosts(plan, compared_fields))


def _plan_last_comparison(plan: Plan, changed: Collection[tuple[str, str]]) -> Iterator[Turn]:
    for step in list_comparing_steps():
        if step.plans:
            hosts = _select_changed_hosts(plan, step.plans)
        else:
            changed_hosts = {host for step_name, host in changed if step_name == step.name}
            hosts = _without_failed(sorted(changed_hosts), plan)
        yield Turn(step.as_comparison(), hosts, only_compares=True)


def select_play_hosts(stages: Collection[str], plan: Plan, turns: Sequence[Turn]) -> list[str]:
    """Return the hosts of the play that runs the turns of some stages."""
    hosts: list[str] = []
    for turn in turns:
        hosts.extend(turn.hosts)
    if VERIFY in stages and not hosts and not plan["run"]["has_planned"]:
        # The last task needs one host to report that the run has no plan.
        return _without_failed(plan["survey"]["hosts"], plan)[:1]
    return list(dict.fromkeys(hosts))
