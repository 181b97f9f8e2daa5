# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to decide which hosts move between kubeadm and the collection, or refuse.

Reads what the module adopted_host has observed on all hosts, in the variable C(__adopt_observed).
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Literal

from ....module_utils._adoption import _model, _survey_model
from ....module_utils._adoption._file_uses import FileReport
from ....module_utils._problem import ERROR, Finding, show_hosts, to_one_line
from ..._action import _base
from ..._common import _ansible
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology, _observation, _observation_shape
from ..._common._facts._cluster_topology import Topology
from ..._observe._preflight import _checks
from ..._observe._preflight._model import PreflightFacts
from ..._settings import _repetition
from ..._state._pki import _authority
from ..._state._records import _memory
from . import _adopted_observation, _kubeadm_files, _plan
from ._survey import _frozen_settings

OBSERVED_SHAPE = _observation_shape.build_shape(_model.AdoptionObservation)
PART_TITLES = {_model.CONTROL_PLANE: "the control plane", _model.ETCD: "etcd", _model.NODE: "the node"}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        goal: what the playbook does. C(preflight) checks the hosts like the step preflight, but accepts what an
            adoption replaces. C(finish) and C(rotate) fail if they would break what the module kubeadm_files_info has
            registered as C(__adopt_files).
        confirmed: the cluster name, with which the user confirms C(finish).
        lost: hosts that C(finish) goes on without.
        next_stages: for C(rotate), the next stage of each CA and key that the run replaces.
    """

    goal: Literal["adopt", "rollback", "finish", "preflight", "rotate"]
    confirmed: str = ""
    lost: Sequence[str] = ()
    next_stages: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    pki_directory: LocalPath = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    goal = arguments.goal
    if goal == "preflight":
        _run_preflight(topology, task.variables["hostvars"])
        return {}
    if goal == "rotate":
        _guard_rotation(arguments, task.variables)
        return {}

    try:
        state = _read_state(topology, task.variables, lost=arguments.lost)
        plan = _make_plan(goal, state)
        if not (plan.is_final or plan.needs_survey):
            _check_frozen_settings(state, topology, task.variables["hostvars"], finishes=goal == "finish")
        if goal == "finish" and plan.recorded:
            _guard_finish(task)
        if goal == "finish" and arguments.confirmed != topology["name"] and not task.check_mode:
            raise _plan.AdoptionError(
                "this step is not confirmed. "
                "It deletes the CA keys on the masters, and rules out a rollback to kubeadm.\n"
                + _repetition.ask_to_confirm(f"adopt_confirmed={topology['name']}")
            )
    except _plan.AdoptionError as error:
        raise _base.Refused(f"Nothing was changed, because {error}") from error

    if state.absent:
        task.display.warning(
            f"The disks of {show_hosts(state.absent)} keep kubeadm's keys. If one returns, run adopt_finish again."
        )
    if task.check_mode and goal != "finish":
        _preview_moves(task, plan, action="adopt" if goal == "adopt" else "give_back")
    return {"adoption": dataclasses.asdict(plan), "changed": bool(task.notes.changes)}


def _guard_finish(task: _base.Action) -> None:
    obstacles = _judge_file_uses(task.variables, _kubeadm_files.find_finish_obstacles)
    if obstacles:
        heading = "this step deletes the CA keys and all unused credentials of kubeadm:"
        raise _plan.AdoptionError("\n".join([heading, *obstacles, "Correct that, and run again."]))
    for line in _judge_file_uses(task.variables, lambda report: map(_kubeadm_files.describe_outcome, report["uses"])):
        task.display.warning(line)


def _preview_moves(task: _base.Action, plan: _plan.AdoptionPlan, *, action: str) -> None:
    """Note the moves in the journal. Each depends on the one before, so check mode runs none of them."""
    for name in plan.masters:
        for part in plan.parts[name]:
            task.notes.add(kind="component", name=PART_TITLES[part], action=action, host=name)
    for name in plan.nodes:
        task.notes.add(kind="component", name=PART_TITLES[_model.NODE], action=action, host=name)


def _read_state(topology: Topology, task_vars: Mapping[str, Any], *, lost: Sequence[str]) -> _plan.AdoptionState:
    """Collect and validate what the hosts of the play have reported."""
    hosts = {}
    for name in task_vars["ansible_play_hosts"]:
        variables = _ansible.get_raw_variables(task_vars["hostvars"], name)
        observed = variables["__adopt_observed"].get("observed")
        problem = next(OBSERVED_SHAPE("its answer", observed), "")
        if problem:
            raise _plan.AdoptionError(
                f"{name} has returned invalid data: {to_one_line(problem)}. Check its {_model.RECORD}."
            )
        hosts[name] = observed
    absent = [name for name in topology["in_use"] if name not in hosts]
    return _plan.AdoptionState(hosts, topology["masters"], absent=absent, lost=lost)


def _make_plan(goal: str, state: _plan.AdoptionState) -> _plan.AdoptionPlan:
    if goal == "adopt":
        return _plan.plan_adoption(state)
    if goal == "rollback":
        return _plan.plan_rollback(state)
    return _plan.plan_finish(state, _memory.read().document)


def _check_frozen_settings(
    state: _plan.AdoptionState, topology: Topology, hostvars: Mapping[str, Any], *, finishes: bool
) -> None:
    findings = []
    for name, record in state.records.items():
        differences = _frozen_settings.find_differences(
            record["fixed"], host=name, topology=topology, variables=hostvars[name], finishes=finishes
        )
        findings += [Finding(ERROR, difference, hosts=(name,)) for difference in differences]
    errors = _checks.format_findings(findings, ERROR)
    if errors:
        heading = "these settings cannot change until adopt_finish has run:"
        raise _plan.AdoptionError("\n".join([heading, *errors]))


def _run_preflight(topology: Topology, hostvars: Mapping[str, Any]) -> None:
    """Refuse hosts that the collection could not manage. Warnings are left to the preflight at the end of the run."""
    observations = {}
    for name, observation in _observation.get_for_cluster(topology, hostvars).items():
        observations[name] = _adopted_observation.without_kubeadm(
            observation, host=topology["hosts"][name], api=topology["api"]
        )
    unobserved = [name for name in topology["in_use"] if name not in observations]
    findings = [Finding(ERROR, "It was not observed.", hosts=(name,)) for name in unobserved]
    findings += _checks.run_host_checks(PreflightFacts(topology, observations, applies_inventory=True))
    errors = _checks.format_findings(findings, ERROR)
    if errors:
        raise _base.Refused("\n".join(["No host was changed, because of these errors:", *errors]))


def _judge_file_uses(task_vars: Mapping[str, Any], judge: Callable[[FileReport], Iterable[str]]) -> list[str]:
    """Return what C(judge) says about the report of each searched host. Hosts with the same text share a line."""
    findings = []
    for name in task_vars["ansible_play_hosts"]:
        result = _ansible.get_raw_variables(task_vars["hostvars"], name).get("__adopt_files")
        if result is not None:
            texts = dict.fromkeys(judge(_kubeadm_files.parse_report(result)))
            findings += [Finding(ERROR, text, hosts=(name,)) for text in texts]
    return _checks.format_findings(findings, ERROR)


def _guard_rotation(arguments: Arguments, task_vars: Mapping[str, Any]) -> None:
    stages = arguments.next_stages
    if stages.keys().isdisjoint(_survey_model.AUTHORITIES):
        return
    store = _authority.AuthorityStore(arguments.pki_directory)
    obstacles = _judge_file_uses(
        task_vars,
        lambda report: _kubeadm_files.find_rotation_obstacles(report, store, next_stages=stages, now=time.time()),
    )
    if obstacles:
        heading = "Nothing was changed, because kubeadm's credentials stop working with the old CAs:"
        remedy = (
            f"Run with -e rotate_until=use, replace these files, and run again. See {_kubeadm_files.MANUAL}. "
            "If nothing needs them, add -e rotate_ignore_kubeadm_files=true"
        )
        raise _base.Refused("\n".join([heading, *obstacles, remedy]))
