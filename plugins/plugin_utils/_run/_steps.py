# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the table of steps in playbooks/files/steps.yml, and which hosts take them.

A plan is the data of L(_run_plan.view). The preview, the last check and the comparisons have no list of their own: they are chosen from this table.
"""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan

TABLE = Path(__file__).parents[3] / "playbooks/files/steps.yml"

PREVIEW_HOSTS, PREVIEW_CLUSTER, VERIFY, VERIFY_STEPS = "preview_hosts", "preview_cluster", "verify", "verify_steps"
"""The stages that follow from the others."""

COMPARE = "compare"
"""The stage whose results each host needs for its plan."""

Plan = Mapping[str, Any]


class PlanError(Exception):
    """A stage or a field of the plan does not exist."""


@dataclasses.dataclass(frozen=True)
class Step:
    """A row of the table, which describes the attributes."""

    name: str
    run: str
    hosts: str = ""
    each: str = ""
    once: str = ""
    needs: str = ""
    unless: str = ""
    instance: str = "objects"
    compares: bool | str = False
    registers: str = ""
    plans: Sequence[str] = ()

    @property
    def field(self) -> str:
        return self.hosts or self.each or self.once

    @property
    def role(self) -> str:
        return self.run.partition("/")[0]

    @property
    def tasks(self) -> str:
        return self.run.partition("/")[2]

    def comparing(self) -> Step:
        return dataclasses.replace(self, run=self.compares) if isinstance(self.compares, str) else self


OBSERVE = Step("Observe the host again", "cluster/observe")
COMPARE_HOST = Step("Compare the host again", "cluster/compare")


@dataclasses.dataclass(frozen=True)
class Turn:
    """Some hosts take a step together. C(queue) has all hosts of a step that takes one after the other."""

    step: Step
    hosts: Sequence[str]
    queue: Sequence[str] = ()
    only_compares: bool = False

    @property
    def earlier(self) -> Sequence[str]:
        return self.queue[: self.queue.index(self.hosts[0])] if self.queue else []

    @property
    def title(self) -> str:
        if self.only_compares:
            return f"{self.step.name}, in check mode"
        return f"{self.step.name} on {self.hosts[0]}, {len(self.earlier) + 1} of {len(self.queue)}" if self.queue else self.step.name


@functools.cache
def table() -> Mapping[str, Sequence[Step]]:
    stages = yaml.load(TABLE.read_text("utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders
    return {name: [Step(**row) for row in rows] for name, rows in stages.items()}


def comparing() -> list[Step]:
    """The steps that find out themselves what differs."""
    return [step for steps in table().values() for step in steps if step.compares]


def comparisons() -> list[Step]:
    """Those of them from whose results the plan of a host is made."""
    return [step for step in comparing() if step.registers]


def field(plan: Plan, *path: str) -> Any:
    """The value of a field. The names in the first part of the path are joined by dots."""
    names, value = [*path[0].split("."), *path[1:]], plan
    for name in names:
        if not isinstance(value, Mapping) or name not in value:
            raise PlanError(f"The plan of the run has no field {'.'.join(names)}.")
        value = value[name]
    return value


def hosts_of(step: Step, plan: Plan) -> list[str]:
    """The hosts that take a step. A host that has failed takes none."""
    named, failed = field(plan, step.field), set(plan["run"]["failed"])
    # Both are read in any case, so that a syntax check finds a wrong name.
    needed, excluded = field(plan, step.needs) if step.needs else True, field(plan, step.unless) if step.unless else False
    hosts = [name for name in named if name not in failed] if needed and not excluded else []
    if step.once:
        answered = set(plan["survey"]["hosts"])
        return [name for name in hosts if name in answered][:1]
    return hosts


def turns(stage: str, plan: Plan, *, changed: Collection[tuple[str, str]] = ()) -> list[Turn]:
    """What a stage does, in its order. C(changed) has step and host of each task that has changed something so far."""
    if stage in (VERIFY, VERIFY_STEPS):
        return [turn for turn in (_observing(plan) if stage == VERIFY else _verifying(plan, changed)) if turn.hosts]
    if stage in (PREVIEW_HOSTS, PREVIEW_CLUSTER):
        plan = {**plan, **plan["preview"]}
        chosen = [step.comparing() for step in comparing() if bool(step.once) == (stage == PREVIEW_CLUSTER)]
        return [Turn(step, hosts, only_compares=True) for step in chosen if (hosts := hosts_of(step, plan))]
    if stage not in table():
        raise PlanError(f"{TABLE.name} has no stage {stage}.")
    found: list[Turn] = []
    for step in table()[stage]:
        hosts = hosts_of(step, plan)
        if step.each:
            found += [Turn(step, [name], hosts) for name in hosts]
        elif hosts:
            found.append(Turn(step, hosts))
    return found


def _planned(plan: Plan, fields: Collection[str] = ()) -> list[str]:
    """The hosts that the run has changed. With C(fields), only those whose plan has one of them."""
    failed, planned, unchanged = set(plan["run"]["failed"]), plan["changes"]["hosts"], dataclasses.asdict(HostPlan())
    hosts = [name for name in plan["changes"]["verify"] if name not in failed]
    return [name for name in hosts if any(planned[name][one] != unchanged[one] for one in fields)] if fields else hosts


def _observing(plan: Plan) -> Iterator[Turn]:
    yield Turn(OBSERVE, _planned(plan))
    yield Turn(COMPARE_HOST, _planned(plan, [one for step in comparisons() for one in step.plans]))


def _verifying(plan: Plan, changed: Collection[tuple[str, str]]) -> Iterator[Turn]:
    for step in comparing():
        hosts = _planned(plan, step.plans) if step.plans else sorted({host for name, host in changed if name == step.name})
        yield Turn(step.comparing(), [name for name in hosts if name not in plan["run"]["failed"]], only_compares=True)


def play_hosts(stages: Collection[str], plan: Plan, found: Sequence[Turn]) -> list[str]:
    """The hosts of the play of some stages."""
    hosts = list(dict.fromkeys(name for turn in found for name in turn.hosts))
    # Its last task has to report a run without a plan.
    if VERIFY in stages and not hosts and not plan["run"]["has_planned"]:
        return [name for name in plan["survey"]["hosts"] if name not in plan["run"]["failed"]][:1]
    return hosts
