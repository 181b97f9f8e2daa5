# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to fail if new hosts and their peers do not reach each other.

Judges what the module connection_probe has found. The message names protocols, ports, hosts and remedies. What could
not be checked becomes a next step in the summary of the run.
"""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Callable, Mapping, Sequence
from typing import Annotated, Any

from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common._arguments import Choices
from ..._common._facts import _cluster_topology
from ..._common._run_files import _run_folder
from ..._plan._run import _run_plan
from . import _answers, _causes, _gaps
from ._answers import Failure

HEADINGS = {
    _answers.PORTS: "The network blocks connections that the cluster needs. No component was started or restarted.",
    _answers.NETWORK: "The new hosts run, but have not passed the check of the network.",
}
REPEAT = "Then run the same command again. See docs/hosts.md#how-a-run-checks-the-network."
MAX_SHOWN_UNCHECKED = 3

Describe = Callable[[Sequence[Failure]], tuple[list[str], list[str]]]
"""Returns the causes of failures, and their remedies."""


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    stage: Annotated[str, Choices(_answers.STAGES)]


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    stage = arguments.stage
    topology = _cluster_topology.get_topology(task.variables)
    plan = _run_plan.load()
    connections = plan.connections
    answers = {name: _answers.read(stage, name) for name in connections.peers}
    failures = _causes.confirm(answers)
    flannel_nodes = set(topology["nodes"] if stage == _answers.NETWORK and not topology["network"]["is_own"] else ())
    new_answers = {name: answers[name] for name in connections.new if name in answers}
    unchecked = _causes.find_unchecked(new_answers, flannel_nodes=flannel_nodes)

    left_out = {}
    if failures or unchecked:
        stopped = _causes.list_stopped_firewalls(answers)
        describe = functools.partial(_causes.describe, peers=connections.peers, stopped_firewalls=stopped)
        report = _format_report(stage, failures, unchecked, describe)
        workers = set(plan.cluster.only_workers).intersection(connections.new)
        room = plan.cluster.may_leave_out - len(_run_plan.build_view(task.variables)["run"]["failed"]) - len(unchecked)
        blamed = _causes.blame_workers(failures, workers=workers, most=room)
        if room < 0 or not workers.issuperset(unchecked) or (failures and not blamed):
            raise _base.Refused(report)
        task.display.warning(report.partition("\n")[2])
        left_out = {**unchecked, **{name: _describe_worker(name, failures, describe) for name in blamed}}
    if stage == _answers.NETWORK:
        # A warning would be far from the end of the output.
        _run_folder.append(
            _run_folder.NEXT_STEPS,
            _gaps.suggest_tests(topology, answers, new=connections.new, peers=connections.peers),
        )
    return {"left_out": left_out}


def _format_report(stage: str, failures: Sequence[Failure], unchecked: Mapping[str, str], describe: Describe) -> str:
    sentences, remedies = describe(failures)
    names = sorted(unchecked)
    sentences += [f"{name} could not be checked: {unchecked[name]}" for name in names[:MAX_SHOWN_UNCHECKED]]
    if names[MAX_SHOWN_UNCHECKED:]:
        sentences.append(f"{show_hosts(names[MAX_SHOWN_UNCHECKED:])} could not be checked either.")
    if names:
        remedies.append("Repair the hosts that could not be checked.")
    return "\n".join([HEADINGS[stage], *(f"- {sentence}" for sentence in sentences), *remedies, REPEAT])


def _describe_worker(name: str, failures: Sequence[Failure], describe: Describe) -> str:
    own_failures = [failure for failure in failures if name in (failure.path.source, failure.path.target)]
    sentences, remedies = describe(own_failures)
    # The summary has one short line for the worker. The warning before it has all remedies.
    return " ".join([*sentences, remedies[0]])
