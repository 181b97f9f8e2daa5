# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module run_plan. It decides one part of the plan of a run. No host is contacted."""

from __future__ import annotations

import dataclasses
import functools
from collections.abc import Callable, Mapping
from typing import Any, ClassVar

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _alike
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addresses, _identity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _rollout_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _host_plans, _model, _rejoin, _run_plan, _steps

AFTER_SURVEY = ("unchanged", "differing", "programs", "changes", "order")


class Run:
    """What a run knows so far. Each public method returns the plan with one more part."""

    def __init__(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], *, action: ActionBase) -> None:
        self._action = action
        self._arguments = arguments
        self._task_vars = task_vars
        self._check_mode = action._task.check_mode
        self._topology = _cluster_topology.of(task_vars)
        self._hostvars = task_vars["hostvars"]

    def cluster(self, _former: _model.Plan) -> _model.Plan:
        """The module topology has done it already."""
        playbook = _model.Playbook(leaves_out=self._arguments["leaves_out"])
        return _decide.begin(self._topology, self._task_vars["groups"], playbook)

    def survey(self, plan: _model.Plan) -> _model.Plan:
        found = _observation.of_hosts(self._task_vars["ansible_play_hosts"], self._hostvars, run=self._topology["run"])
        observations = {name: one for name, one in found.items() if one}
        # Tasks that change nodes run on a master, because a worker must not get a certificate that may change other nodes.
        witnesses = [] if observations.keys() & set(self._topology["masters"]) else _memory.read().masters
        survey = _decide.survey(self._topology, observations, connected=[*self._arguments["connected"], *witnesses])
        found_addresses = self._identify(observations) if self._arguments["identify"] else {}
        changes = bool(found_addresses or survey.abilities)
        playbook = plan.cluster.playbook
        nodes = {name: observations[name] for name in survey.nodes} if playbook.renews_pods else {}
        renewing = _host_plans.to_renew(self._hostvars, nodes, drain=playbook.drains)
        survey = dataclasses.replace(
            survey,
            renew_pods=renewing,
            maybe_unchanged=[name for name in survey.maybe_unchanged if name not in renewing],
            number=plan.survey.number + 1,
            absent=sorted(_run_plan.lost(self._task_vars).intersection(plan.cluster.hosts)),
            members_to_check=[] if playbook.keeps_etcd or playbook.replaces_etcd else survey.members_to_compare,
            found_addresses=found_addresses,
            changes_topology=changes,
        )
        # What has followed from earlier observations does not count any more.
        decided = [part for part in plan.decided if part not in AFTER_SURVEY]
        return dataclasses.replace(
            plan, survey=survey, programs=_model.Programs(), changes=_model.Changes(), order=_model.Order(), decided=decided
        )

    def _identify(self, observations: Mapping[str, Observation]) -> Mapping[str, str]:
        """The addresses that the topology lacks. Raises L(Refused) if one is not clear, or if a machine is another host of the inventory."""
        identities = {name: _identity.of(one) for name, one in observations.items()}
        confusions = list(_identity.confusions({**self._topology["leaving"], **self._topology["hosts"]}, identities))
        found = _addresses.find(self._topology, observations)
        if problems := confusions or found.problems:
            raise _base.Refused("\n".join(["Nothing was changed.", *problems]))
        return found.addresses

    def unchanged(self, plan: _model.Plan) -> _model.Plan:
        candidates = set(plan.cluster.only_workers).difference(plan.survey.other_version, plan.survey.renew_pods)
        workers = [name for name in plan.survey.nodes_to_compare if name in candidates]
        found = _alike.unchanged(self._action, self._task_vars, hosts=workers)
        return dataclasses.replace(plan, survey=_decide.without_unchanged(plan.survey, found))

    def differing(self, plan: _model.Plan) -> _model.Plan:
        is_unchanged = functools.partial(_host_plans.is_unchanged, survey=plan.survey.number, phase=_journal.APPLY)
        unchanged = {name for name in plan.survey.maybe_unchanged if is_unchanged(_ansible.raw_variables(self._hostvars, name))}
        return dataclasses.replace(plan, survey=_decide.without_unchanged(plan.survey, unchanged))

    def programs(self, plan: _model.Plan) -> _model.Plan:
        hosts = _run_plan.remaining(plan.survey.to_compare, self._task_vars)
        lacking = [name for name in hosts if self._result(name, _host_plans.PROGRAMS)["plan"]]
        return dataclasses.replace(plan, programs=_decide.programs(lacking, in_use=bool(plan.survey.other_version)))

    def changes(self, plan: _model.Plan) -> _model.Plan:
        needed, earlier = self._comparisons(plan)
        plans, store_network, renewing = {}, [], set(plan.survey.renew_pods)
        for name in _run_plan.remaining(plan.survey.to_compare, self._task_vars):
            variables = _ansible.raw_variables(self._hostvars, name)
            results = {result: variables[result] for result in earlier if _host_plans.has_succeeded(variables.get(result))}
            results |= {result: plain(_host_plans.result(name, variables, result)) for result, hosts in needed.items() if name in hosts}
            observation = _observation.of_host(variables, run=self._topology["run"])
            plans[name] = _host_plans.plan(results, observation, kinds=self._topology["hosts"][name]["kinds"])
            if name in renewing:
                plans[name] = _host_plans.with_new_pods(plans[name], observation)
            if _host_plans.ETCD in results and results[_host_plans.ETCD]["also"]["store_network"]:
                store_network.append(name)
        plans = _host_plans.with_drains(
            self._topology, self._hostvars, plans, drain=self._arguments["drain"] or plan.cluster.playbook.drains
        )
        return self._with_changes(plan, _decide.changes(self._topology, plans, store_network=store_network))

    def _comparisons(self, plan: _model.Plan) -> tuple[dict[str, set[str]], list[str]]:
        """The hosts that need each result, and the results of earlier stages, which the playbook restore does not run again."""
        if "reboot" in self._arguments["compared"]:
            return {_host_plans.REBOOT: set(plan.cluster.hosts)}, []
        view = {**_run_plan.as_data(plan), "run": {"failed": []}}
        needed = {step.registers: set(_steps.hosts_of(step, view)) for step in _steps.table()[_steps.COMPARE]}
        return needed, [step.registers for step in _steps.comparisons() if step.registers not in needed]

    def order(self, plan: _model.Plan) -> _model.Plan:
        joining = [name for name, host in plan.changes.hosts.items() if host.etcd == _rollout_plan.JOIN]
        returning = [name for name in joining if self._result(name, _host_plans.ETCD)["also"]["returns"]]
        steps = _host_plans.steps(self._topology, self._hostvars, plan.changes.hosts, returning=returning)
        order = _decide.order(steps, nodes=plan.cluster.nodes, starts_masters=bool(plan.changes.start_control_plane))
        return dataclasses.replace(plan, order=order)

    def preview_survey(self, plan: _model.Plan) -> _model.Plan:
        """The survey of the run stays as it is, because a CA that the run creates may change a worker."""
        return dataclasses.replace(plan, preview=dataclasses.replace(plan.preview, survey=self.unchanged(plan).survey))

    def preview_changes(self, plan: _model.Plan) -> _model.Plan:
        # The playbook diagnose goes on without the hosts whose comparison has failed.
        survey = _decide.without_unchanged(plan.preview.survey, set(_run_plan.view(self._task_vars)["run"]["failed"]))
        changes = self.changes(dataclasses.replace(plan, survey=survey)).changes
        return dataclasses.replace(plan, preview=dataclasses.replace(plan.preview, changes=changes))

    def healing(self, plan: _model.Plan) -> _model.Plan:
        decided = self._arguments["healing"]
        healing = _decide.healing(
            self._topology,
            action=decided["action"],
            unreachable=decided["unreachable"],
            needs_machines=decided["needs_machines"],
            preview=self._check_mode,
        )
        return dataclasses.replace(plan, healing=healing)

    def replacement(self, plan: _model.Plan) -> _model.Plan:
        observed = _observation.of_hosts(plan.cluster.masters, self._hostvars, run=self._topology["run"])
        control_planes = {name: self._result(name, _host_plans.CONTROL_PLANE)["actions"] for name, one in observed.items() if one}
        decided = self._arguments["healing"]
        members = _observation.of_hosts(plan.cluster.etcd, self._hostvars, run=self._topology["run"]).values()
        has_events = any(map(_decide.has_events_quorum, members))
        replacement = _decide.replacement(
            self._topology, control_planes, voters=decided["voters"], resumes=decided["resumes"], has_events=has_events
        )
        return self._with_changes(dataclasses.replace(plan, replacement=replacement), _decide.replacement_changes(replacement))

    def rejoin(self, plan: _model.Plan) -> _model.Plan:
        found = _observation.of_hosts(plan.cluster.etcd, self._hostvars, run=self._topology["run"])
        observations, healing = {name: one for name, one in found.items() if one}, self._arguments["healing"]
        names = [name.strip() for name in self._arguments["members"].split(",")]
        try:
            rejoin = (
                _rejoin.plan(self._topology, observations, healing["rejoin"])
                if healing
                else _rejoin.of_named(self._topology, observations, names)
            )
        except _rejoin.RejoinError as error:
            raise _base.Refused(f"Nothing was changed. {error}") from error
        return dataclasses.replace(plan, rejoin=rejoin)

    def removal(self, plan: _model.Plan) -> _model.Plan:
        # The ping of a compromised host is skipped.
        answers = {name: _ansible.raw_variables(self._hostvars, name)["remove_answer"] for name in plan.cluster.leaving}
        dead = [name for name, answer in answers.items() if answer.get("skipped") or answer.get("unreachable")]
        reset = [name for name in answers if name not in dead]
        masters = [
            name for name in reset if self._topology["api"]["virtual_address"] and "master" in self._topology["leaving"][name]["kinds"]
        ]
        return dataclasses.replace(plan, removal=_model.Removal(reset=reset, dead=dead, virtual_address=masters))

    def _result(self, host: str, name: str) -> Mapping[str, Any]:
        return _host_plans.result(host, _ansible.raw_variables(self._hostvars, host), name)

    def _with_changes(self, plan: _model.Plan, changes: _model.Changes) -> _model.Plan:
        changes = dataclasses.replace(changes, verify=[] if self._check_mode else list(changes.hosts))
        return dataclasses.replace(plan, changes=changes)


PARTS: Mapping[str, Callable[[Run, _model.Plan], _model.Plan]] = {
    "cluster": Run.cluster,
    "survey": Run.survey,
    "unchanged": Run.unchanged,
    "differing": Run.differing,
    "programs": Run.programs,
    "changes": Run.changes,
    "order": Run.order,
    "healing": Run.healing,
    "replacement": Run.replacement,
    "rejoin": Run.rejoin,
    "removal": Run.removal,
    "preview_survey": Run.preview_survey,
    "preview_changes": Run.preview_changes,
}


class ActionModule(_base.LocalAction):
    """Return the plan with one more part. Print the order, once it is decided."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "compared": {"type": "list", "elements": "str", "choices": ["control_plane", "etcd", "nodes", "reboot"], "default": []},
        "connected": {"type": "list", "elements": "str", "default": []},
        "drain": {"type": "bool", "default": False},
        "healing": {
            "type": "dict",
            "options": {
                "action": {"type": "str"},
                "needs_machines": {"type": "bool", "default": False},
                "rejoin": {"type": "dict", "default": {}},
                "resumes": {"type": "bool", "default": False},
                "unreachable": {"type": "list", "elements": "str", "default": []},
                "voters": {"type": "list", "elements": "str", "default": []},
            },
        },
        "identify": {"type": "bool", "default": False},
        "leaves_out": {"type": "bool", "default": False},
        "members": {"type": "str", "default": ""},
        "part": {"type": "str", "choices": list(PARTS), "required": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        part = arguments["part"]
        plan = PARTS[part](Run(arguments, task_vars, action=self), _run_plan.current())
        if part == "survey" and (found := plan.survey.found_addresses):
            shown = ", ".join(f"{host} {address}" for host, address in [*found.items()][:10])
            self._display.display(
                f"Addresses found on the hosts: {shown}{', ...' * (len(found) > 10)}. To use another one, set node_address."
            )
        if part == "order":
            for line in _decide.order_lines(plan.order.steps):
                self._display.display(line)
        return {"run_plan": _run_plan.keep(dataclasses.replace(plan, decided=[*plan.decided, part]))}
