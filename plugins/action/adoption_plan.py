# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module adoption_plan. No host is contacted."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, ClassVar

from ..module_utils._adoption import _model, _survey_model
from ..module_utils._adoption._file_uses import FileReport
from ..module_utils._problem import ERROR, Finding, show_hosts, to_one_line
from ..plugin_utils._action import _base
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology, _observation, _observation_shape
from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._observe._preflight import _checks
from ..plugin_utils._observe._preflight._model import PreflightFacts
from ..plugin_utils._operations._adoption import _fitness, _kubeadm_files, _plan
from ..plugin_utils._operations._adoption._survey import _frozen_settings
from ..plugin_utils._state._pki import _authority
from ..plugin_utils._state._records import _memory

OBSERVED_SHAPE = _observation_shape.build_shape(_model.AdoptionObservation)
PART_TITLES = {_model.CONTROL_PLANE: "the control plane", _model.ETCD: "etcd", _model.NODE: "the node"}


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
        observations[name] = _fitness.without_kubeadm(observation, host=topology["hosts"][name], api=topology["api"])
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


def _guard_rotation(arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> None:
    stages = arguments["next_stages"]
    if stages.keys().isdisjoint(_survey_model.AUTHORITIES):
        return
    store = _authority.AuthorityStore(arguments["pki_directory"])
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


class ActionModule(_base.LocalAction):
    """Return the plan for adopt, adopt_rollback or adopt_finish, or refuse the run."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "confirmed": {"type": "str", "default": ""},
        "goal": {"type": "str", "required": True, "choices": ["adopt", "rollback", "finish", "preflight", "rotate"]},
        "lost": {"type": "list", "elements": "str", "default": []},
        "next_stages": {"type": "dict", "default": {}},
        "pki_directory": {"type": "path"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        goal = arguments["goal"]
        if goal == "preflight":
            _run_preflight(topology, task_vars["hostvars"])
            return {}
        if goal == "rotate":
            _guard_rotation(arguments, task_vars)
            return {}

        try:
            state = _read_state(topology, task_vars, lost=arguments["lost"])
            plan = _make_plan(goal, state)
            if not (plan.is_final or plan.needs_survey):
                _check_frozen_settings(state, topology, task_vars["hostvars"], finishes=goal == "finish")
            if goal == "finish" and plan.recorded:
                self._guard_finish(task_vars)
            if goal == "finish" and arguments["confirmed"] != topology["name"] and not self._task.check_mode:
                raise _plan.AdoptionError(
                    "this step is not confirmed. "
                    "It deletes the CA keys on the masters, and rules out a rollback to kubeadm. "
                    f"To confirm, add -e adopt_confirmed={topology['name']}"
                )
        except _plan.AdoptionError as error:
            raise _base.Refused(f"Nothing was changed, because {error}") from error

        if state.absent:
            self._display.warning(
                f"The disks of {show_hosts(state.absent)} keep kubeadm's keys. If one returns, run adopt_finish again."
            )
        if self._task.check_mode and goal != "finish":
            self._preview_moves(plan, action="adopt" if goal == "adopt" else "give_back")
        return {"adoption": dataclasses.asdict(plan), "changed": bool(self.notes.changes)}

    def _guard_finish(self, task_vars: Mapping[str, Any]) -> None:
        obstacles = _judge_file_uses(task_vars, _kubeadm_files.find_finish_obstacles)
        if obstacles:
            heading = "this step deletes the CA keys and all unused credentials of kubeadm:"
            raise _plan.AdoptionError("\n".join([heading, *obstacles, "Correct that, and run again."]))
        for line in _judge_file_uses(task_vars, lambda report: map(_kubeadm_files.describe_outcome, report["uses"])):
            self._display.warning(line)

    def _preview_moves(self, plan: _plan.AdoptionPlan, *, action: str) -> None:
        """Note the moves in the journal. Each depends on the one before, so check mode runs none of them."""
        for name in plan.masters:
            for part in plan.parts[name]:
                self.notes.add(kind="component", name=PART_TITLES[part], action=action, host=name)
        for name in plan.nodes:
            self.notes.add(kind="component", name=PART_TITLES[_model.NODE], action=action, host=name)
