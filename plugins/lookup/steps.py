# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: steps
short_description: Internal. List the steps of a stage that the plan of the run has hosts for
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - C(playbooks/files/steps.yml) has the stages and their steps. C(playbooks/tasks/steps.yml) includes those that this lookup returns.
  - An unknown stage or field of the plan is an error, also in a syntax check.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - The name of the stage. Several can share a play.
    type: list
    elements: str
    required: true
  want:
    description:
      - What to return.
    type: str
    required: true
    choices:
      hosts: The hosts of its play.
      in_order: The same steps for all hosts of the play, so that none begins before the one before has ended.
      own: Only the steps of the host. It saves tasks where the order does not matter, except for first steps that all hosts take.
      once: All steps, for the one host that takes them for the whole play.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._plan._run import _host_plans, _run_plan, _steps

HOST_FILTER_TASKS = {"role": "quorate.kubernetes.cluster", "tasks": "step"}
"""The task file that includes a step for its hosts, and skips it for the other hosts of the play."""


def _build_loop_item(turn: _steps.Turn, *, is_for_all: bool) -> dict[str, Any]:
    """Describe a step for the loop that includes its tasks.

    The item must be the same for all hosts, or Ansible would include the tasks once for each host.
    It has no long list of hosts, because each host would keep a copy in memory.
    """
    step_tasks = {"role": f"quorate.kubernetes.{turn.step.role}", "tasks": turn.step.tasks}
    return {
        **step_tasks,
        "name": turn.step.name,
        "title": turn.title,
        "is_routine": turn.is_routine,
        "instance": turn.step.instance,
        "hook": turn.step.hook,
        "hook_step": turn.step.hook_step,
        "queue": list(turn.queue),
        "includes": step_tasks if is_for_all else HOST_FILTER_TASKS,
        "field": turn.step.field,
        "only": [] if is_for_all or turn.step.hosts else list(turn.hosts),
    }


def _plan_stage(stage: str, variables: Mapping[str, Any], *, plan: _steps.Plan, want: str) -> list[_steps.Turn]:
    """List the steps of a stage with their hosts. For the verification, they depend on what the run has changed."""
    if stage != _steps.VERIFY_STEPS:
        return _steps.plan_turns(stage, plan)
    host = str(variables["inventory_hostname"]) if want == "own" else None
    changed_steps = () if plan["run"]["is_check"] else _journal.read_changed_steps(host)
    turns = _steps.plan_turns(stage, plan, changed=changed_steps)
    differing = _host_plans.get_differing_parts(variables, survey=plan["survey"]["number"], phase=_journal.VERIFY)
    if not host or differing is None:
        return turns
    return [turn for turn in turns if turn.step.part in differing or turn.step.checks or not turn.step.plans]


def _build_loop(turns: Sequence[_steps.Turn], variables: Mapping[str, Any], *, want: str) -> list[dict[str, Any]]:
    """Build the loop of the current host. The option C(want) describes the choices."""
    if want == "in_order":
        batch = {str(name) for name in variables["ansible_play_batch"]}
        batch_turns = [turn for turn in turns if not batch.isdisjoint(turn.hosts)]
        return [_build_loop_item(turn, is_for_all=batch.issubset(turn.hosts)) for turn in batch_turns]
    if want == "own":
        turns = [turn for turn in turns if variables["inventory_hostname"] in turn.hosts]
    return [_build_loop_item(turn, is_for_all=True) for turn in turns]


class LookupModule(LookupBase):
    """Lists the steps."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(direct=kwargs)
        variables = variables or {}
        stages = [str(term) for term in terms]
        want = self.get_option("want")
        plan = _run_plan.build_view(variables)
        turns = []
        try:
            for stage in stages:
                turns.extend(_plan_stage(stage, variables, plan=plan, want=want))
        except _steps.PlanError as error:
            raise AnsibleLookupError(str(error)) from None
        if want == "hosts":
            return [_steps.select_play_hosts(stages, plan, turns)]
        return [_build_loop(turns, variables, want=want)]
