# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to decide one part of the plan of a run.

It fails if an observed host lacks the result of its comparison. That host may need changes, so it never counts as
unchanged.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping, Sequence
from typing import Annotated, Any

from ansible.module_utils.parsing.convert_bool import boolean

from ....module_utils._host import _abilities
from ....module_utils._host_observation import Observation
from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common import _ansible
from ..._common._arguments import Choices
from ..._common._facts import _cluster_topology, _observation
from ..._common._plain import to_plain
from ..._common._run_files import _applications, _journal
from ..._observe._connections import _paths
from ..._observe._preflight import _network_policies, _version_changes
from ..._settings._hosts import _addresses, _identity, _maintenance, _runtime_rebuild
from ..._settings._playbook import Playbook
from ..._state._records import _inventory_records, _memory
from .._maintenance import _maintenance_guards, _maintenance_plan
from .._rollout import _rollout_plan
from . import (
    _decide,
    _host_plans,
    _identical_workers,
    _model,
    _next_wave,
    _postpone,
    _rejoin,
    _run_plan,
    _steps,
    _upgrade_scope,
)

MAX_SHOWN_ADDRESSES = 10

# The parts that follow from the survey, and are decided again after a new one.
AFTER_SURVEY = ("api_hosts", "unchanged", "differing", "programs", "changes", "order")


@dataclasses.dataclass(frozen=True, kw_only=True)
class Healing:
    """What the playbook heal has found.

    Attributes:
        action: the decision of the step heal.
        needs_machines: whether the hook new_spare has to run first.
        rejoin: the members with damaged data that join again, by their component.
        resumes: whether an earlier run has recorded a replacement.
    """

    action: str = ""
    needs_machines: bool = False
    rejoin: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    resumes: bool = False
    unreachable: Sequence[str] = ()
    voters: Sequence[str] = ()


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        hosts: the hosts or the nodes of pools from which a wave is chosen.
        identify: whether a survey checks that no machine is another host of the inventory, and finds missing addresses.
        members: those that the user lets rejoin, separated by commas. Without any, C(healing) names them.
        reboots: whether the changes are reboots, and not the results of the stage compare.
    """

    part: Annotated[str, Choices(PARTS)]
    healing: Healing = dataclasses.field(default_factory=Healing)
    hosts: Sequence[str] = ()
    identify: bool = False
    members: str | None = None
    reboots: bool = False


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    part = arguments.part
    planner = Planner(task, arguments)
    plan = PARTS[part](planner, _run_plan.load())
    if part == "survey" and plan.survey.found_addresses:
        _show_addresses(task, plan.survey.found_addresses)
    if part == "order":
        for line in (*_decide.format_order(plan.order.steps), *_decide.format_waves(plan.order)):
            task.display.detail(line)
    if part == "wave":
        for line in _next_wave.describe(plan.wave):
            task.display.display(line)
    plan = dataclasses.replace(plan, decided=[*plan.decided, part])
    return {"run_plan": _run_plan.save(plan)}


def _show_addresses(task: _base.Action, addresses: Mapping[str, str]) -> None:
    pairs = [f"{host} {address}" for host, address in addresses.items()]
    shown = ", ".join(pairs[:MAX_SHOWN_ADDRESSES])
    if len(pairs) > MAX_SHOWN_ADDRESSES:
        shown += ", ..."
    task.display.display(f"Addresses found on the hosts: {shown}. To use another one, set node_address.")


class Planner:
    """Collects what the run knows from the variables of its hosts, and has the package _run decide from it.

    Each public method takes the plan so far, and returns it with one more part.
    """

    def __init__(self, task: _base.Action, arguments: Arguments) -> None:
        self._task = task
        self._arguments = arguments
        self._topology = _cluster_topology.get_topology(task.variables)
        self._hostvars = task.variables["hostvars"]

    def survey_hosts(self, plan: _model.Plan) -> _model.Plan:
        """Sort the hosts by their observations, and drop what was decided from earlier ones."""
        observations = self._collect_observations(self._task.variables["ansible_play_hosts"])
        # Tasks that change nodes run on a master, because a worker must not get a certificate that may change other
        # nodes.
        connected = _memory.read().masters if observations.keys().isdisjoint(self._topology["masters"]) else []
        in_maintenance = plan.cluster.in_maintenance
        survey = _decide.survey_hosts(self._topology, observations, connected=connected, in_maintenance=in_maintenance)
        found_addresses = self._identify(observations) if self._arguments.identify else {}

        playbook = plan.cluster.playbook
        if playbook.upgrades:
            survey = _upgrade_scope.add_upgraded_hosts(survey, self._topology, observations)
        nodes = {name: observations[name] for name in survey.nodes} if playbook.renews_pods else {}
        renewing = _host_plans.select_nodes_to_renew(self._hostvars, nodes, drain=playbook.drains)
        rebuilding = self._read_nodes_to_rebuild(playbook, observations)
        if playbook.tests_canaries:
            limit = self._task.variables["ansible_play_hosts_all"]
            survey = _host_plans.add_canaries(survey, self._topology, observations, limit=limit)
        abilities = survey.abilities
        if not abilities and _network_policies.should_turn_on(
            self._topology, observations, is_site=playbook.name == "site"
        ):
            abilities = [_abilities.POLICIES]
        changing = {*renewing, *rebuilding, *survey.canaries}
        if playbook.replaces_etcd:
            # Only the stage plan checks their data.
            changing.update(survey.members_to_compare)
        survey = dataclasses.replace(
            survey,
            renew_pods=renewing,
            rebuild_runtime=rebuilding,
            maybe_unchanged=[name for name in survey.maybe_unchanged if name not in changing],
            number=plan.survey.number + 1,
            absent=sorted(_run_plan.get_lost_hosts(self._task.variables).intersection(plan.cluster.hosts)),
            members_to_check=[] if playbook.keeps_etcd or playbook.replaces_etcd else survey.members_to_compare,
            found_addresses=found_addresses,
            abilities=abilities,
            changes_topology=bool(found_addresses or abilities),
        )
        # What has followed from earlier observations does not count any more.
        decided = [part for part in plan.decided if part not in AFTER_SURVEY]
        return dataclasses.replace(
            plan,
            survey=survey,
            connections=self._plan_connections(observations, absent=[*survey.absent, *in_maintenance]),
            programs=_model.Binaries(),
            changes=_model.Changes(),
            order=_model.Order(),
            decided=decided,
        )

    def _plan_connections(self, observations: Mapping[str, Observation], *, absent: _model.Hosts) -> _model.Connections:
        new = [name for name, observation in observations.items() if _paths.is_new(self._topology, name, observation)]
        # A preview starts no listeners, and opens no firewall.
        if self._task.check_mode or not new or not boolean(self._hostvars[new[0]].get("cluster_network_check", True)):
            return _model.Connections()
        unreachable = {*absent, *_memory.read().silent}
        return _decide.plan_connections(self._topology, new, observed=observations, unreachable=unreachable)

    def _read_nodes_to_rebuild(self, playbook: Playbook, observations: Mapping[str, Observation]) -> list[str]:
        named = _runtime_rebuild.read_names(self._task.variables)
        if named and playbook.name != "site" and named != [playbook.brings_back]:
            raise _base.Refused(
                f"Nothing was changed. Only the playbook site takes {_runtime_rebuild.VARIABLE}. Run that first. "
                "The playbook maintenance takes it only for the host that it brings back."
            )
        if absent := set(named).difference(observations):
            raise _base.Refused(
                f"Nothing was changed. {_runtime_rebuild.VARIABLE} has {show_hosts(absent)}, which the run has not reached. "
                "Check --limit and the connection."
            )
        return named

    def _identify(self, observations: Mapping[str, Observation]) -> Mapping[str, str]:
        """Find the addresses that the topology lacks.

        Raises L(Refused) if one is not clear, or if a machine is another host of the inventory.
        """
        identities = {name: _identity.read_identity(observation) for name, observation in observations.items()}
        known_hosts = {**self._topology["leaving"], **self._topology["hosts"]}
        confusions = list(_identity.find_swapped_hosts(known_hosts, identities))
        found = _addresses.detect(self._topology, observations)
        if problems := confusions or found.problems:
            raise _base.Refused("\n".join(["Nothing was changed.", *problems]))
        return found.addresses

    def keep_api_hosts(self, plan: _model.Plan) -> _model.Plan:
        """Leave all hosts but masters and members of etcd to the next survey."""
        survey = _decide.without_unchanged(plan.survey, set(plan.survey.hosts).difference(plan.cluster.lock))
        prepare_system = [name for name in survey.prepare_system if name in plan.cluster.lock]
        change_trust = [name for name in survey.change_trust if name in plan.cluster.lock]
        survey = dataclasses.replace(
            survey, prepare_system=prepare_system, change_trust=change_trust, maybe_unchanged=[], has_addons=False
        )
        return dataclasses.replace(plan, survey=survey)

    def skip_unchanged_workers(self, plan: _model.Plan) -> _model.Plan:
        """Compare the workers that are alike all at once, and spare the unchanged ones further comparisons."""
        candidates = set(plan.cluster.only_workers).difference(plan.survey.other_version, plan.survey.renew_pods)
        candidates.difference_update(plan.survey.rebuild_runtime, plan.survey.canaries)
        workers = [name for name in plan.survey.nodes_to_compare if name in candidates]
        unchanged = _identical_workers.find_unchanged(self._task, self._task.variables, hosts=workers)
        return dataclasses.replace(plan, survey=_decide.without_unchanged(plan.survey, unchanged))

    def skip_unchanged_hosts(self, plan: _model.Plan) -> _model.Plan:
        """Spare each host the steps for the parts in which the step compare_host has found no difference."""
        differing = {}
        for name in plan.survey.maybe_unchanged:
            variables = _ansible.get_raw_variables(self._hostvars, name)
            parts = _host_plans.get_differing_parts(variables, survey=plan.survey.number, phase=_journal.APPLY)
            if parts is not None:
                differing[name] = parts
        return dataclasses.replace(plan, survey=_decide.without_unchanged_parts(plan.survey, differing))

    def plan_binaries(self, plan: _model.Plan) -> _model.Plan:
        """Find the hosts that lack binaries."""
        hosts = _run_plan.without_left_out(plan.survey.binaries_to_compare, self._task.variables)
        lacking = [name for name in hosts if self._require_result(name, _host_plans.BINARIES)["plan"]]
        return dataclasses.replace(
            plan, programs=_decide.plan_binaries(lacking, in_use=bool(plan.survey.other_version))
        )

    def plan_changes(self, plan: _model.Plan) -> _model.Plan:
        """Build the plan of each compared host, and from these the hosts of each play."""
        needed, earlier = self._list_expected_results(plan)
        plans = {}
        store_network = []
        renewing = set(plan.survey.renew_pods)
        for name in _run_plan.without_left_out(plan.survey.to_compare, self._task.variables):
            variables = _ansible.get_raw_variables(self._hostvars, name)
            results = {
                key: variables[key]
                for key, hosts in earlier.items()
                if name in hosts and _host_plans.has_succeeded(variables.get(key))
            }
            for key, hosts in needed.items():
                if name in hosts:
                    results[key] = to_plain(_host_plans.require_result(name, variables, key))
            observation = _observation.get_for_host(variables, run=self._topology["run"])
            host_plan = _host_plans.build_plan(results, observation, kinds=self._topology["hosts"][name]["kinds"])
            is_out = name in _cluster_topology.get_maintenance(self._topology)
            plans[name] = _host_plans.respect_maintenance(host_plan, is_out=is_out)
            if name in renewing:
                plans[name] = _host_plans.with_new_pods(plans[name], observation)
            if name in plan.survey.rebuild_runtime:
                plans[name] = _rollout_plan.add_runtime_rebuild(plans[name])
            if _host_plans.ETCD in results and results[_host_plans.ETCD]["also"]["store_network"]:
                store_network.append(name)
        plans = _host_plans.with_drains(self._topology, self._hostvars, plans, drain=plan.cluster.playbook.drains)
        for name in self._select_canaries(plan, plans):
            plans[name] = dataclasses.replace(plans[name], canary=True)
        changes = _decide.plan_changes(self._topology, plans, store_network=store_network)
        in_waves = _host_plans.select_drained_in_waves(self._topology, self._hostvars, plans)
        return self._with_changes(plan, dataclasses.replace(changes, drain_in_waves=in_waves))

    def _select_canaries(self, plan: _model.Plan, plans: Mapping[str, _rollout_plan.HostPlan]) -> _model.Hosts:
        """Return the canaries of an earlier run, whatever this one asks for. Only an upgrade chooses a new one."""
        if plan.survey.canaries:
            return [name for name in plan.survey.canaries if name in plans]
        if plan.cluster.playbook.upgrades:
            return _host_plans.choose_canary(self._topology, self._hostvars, plans)
        return []

    def _list_expected_results(self, plan: _model.Plan) -> tuple[dict[str, set[str]], dict[str, set[str]]]:
        """Return the hosts that must have each result, and those that may have each result of an earlier stage.

        Those are optional, because a playbook may leave out the earlier stages.
        """
        if self._arguments.reboots:
            return {_host_plans.REBOOT: set(plan.cluster.hosts)}, {}
        view = {**_run_plan.serialize(plan), "run": {"failed": []}}
        earlier = {step.registers: set(_steps.select_hosts(step, view)) for step in _steps.list_planning_steps()}
        needed = {step.registers: earlier.pop(step.registers) for step in _steps.load_table()[_steps.COMPARE]}
        return needed, earlier

    def plan_order(self, plan: _model.Plan) -> _model.Plan:
        """Decide the order and the batches in which running hosts are interrupted."""
        joining = [name for name, host in plan.changes.hosts.items() if host.etcd == _rollout_plan.JOIN]
        returning = [name for name in joining if self._require_result(name, _host_plans.ETCD)["also"]["returns"]]
        reboots = any(host.reboot for host in plan.changes.hosts.values())
        labeled = () if reboots else plan.survey.nodes
        limits = self._get_wave_limits().get("wave_limits") if plan.changes.drain_in_waves else None
        waves = _host_plans.build_wave_rules(self._topology, plan.changes.hosts, limits=limits)
        steps = _host_plans.order_steps(
            self._topology, self._hostvars, plan.changes.hosts, returning=returning, labeled=labeled, waves=waves
        )
        order = _decide.plan_order(
            steps, nodes=plan.cluster.nodes, starts_masters=bool(plan.changes.start_control_plane)
        )
        if out := plan.cluster.in_maintenance:
            observations = self._collect_observations(plan.cluster.lock)
            if problem := _maintenance_guards.check_order(self._topology, order, observations, out=out):
                raise _base.Refused(f"Nothing was restarted. {problem}\nUntil then, you can limit runs to workers.")
        if plan.changes.drain_in_waves:
            reason = _next_wave.explain_plan(plan.changes.drain_in_waves, waves, result=self._get_wave_limits())
            order = dataclasses.replace(order, wave_reason=reason)
        return dataclasses.replace(plan, order=order)

    def plan_wave(self, plan: _model.Plan) -> _model.Plan:
        """Choose the nodes of the next wave that can still be drained together."""
        hosts = self._arguments.hosts
        # A node of a pool is no host of the inventory.
        drained = {name: name for name in hosts if name not in self._topology["hosts"]}
        drained |= {name: self._topology["hosts"][name]["name"] for name in plan.changes.drain_in_waves}
        wave = _next_wave.decide(
            hosts, result=self._get_wave_limits(), drained=drained, has_seen_pending=_applications.has_seen_pending()
        )
        return dataclasses.replace(plan, wave=wave)

    def _get_wave_limits(self) -> Mapping[str, Any]:
        variables = _ansible.get_raw_variables(self._hostvars, self._task.variables["inventory_hostname"])
        return variables.get(_next_wave.RESULT) or {}

    def preview_survey(self, plan: _model.Plan) -> _model.Plan:
        """Find the hosts that the preview compares.

        The survey of the run stays as it is, because a CA that the run creates may change a worker.
        """
        preview = dataclasses.replace(plan.preview, survey=self.skip_unchanged_workers(plan).survey)
        return dataclasses.replace(plan, preview=preview)

    def preview_changes(self, plan: _model.Plan) -> _model.Plan:
        """Build the plan of each host that the preview has compared."""
        # The playbook diagnose goes on without the hosts whose comparison has failed.
        failed = set(_run_plan.build_view(self._task.variables)["run"]["failed"])
        survey = _decide.without_unchanged(plan.preview.survey, failed)
        changes = self.plan_changes(dataclasses.replace(plan, survey=survey)).changes
        return dataclasses.replace(plan, preview=dataclasses.replace(plan.preview, changes=changes))

    def plan_healing(self, plan: _model.Plan) -> _model.Plan:
        """Choose the hosts that the playbook heal contacts after the decision of the step heal."""
        decided = self._arguments.healing
        healing = _decide.plan_healing(
            self._topology,
            action=decided.action,
            unreachable=decided.unreachable,
            needs_machines=decided.needs_machines,
            preview=self._task.check_mode,
        )
        return dataclasses.replace(plan, healing=healing)

    def plan_replacement(self, plan: _model.Plan) -> _model.Plan:
        """Choose the spares that replace dead members, and the masters that get their addresses."""
        masters = self._collect_observations(plan.cluster.masters)
        control_planes = {name: self._require_result(name, _host_plans.CONTROL_PLANE)["actions"] for name in masters}
        healing = self._arguments.healing
        members = self._collect_observations(plan.cluster.etcd)
        has_events = any(_decide.has_events_quorum(observation) for observation in members.values())
        replacement = _decide.plan_replacement(
            self._topology, control_planes, voters=healing.voters, resumes=healing.resumes, has_events=has_events
        )
        self._refuse_replacement_in_maintenance(replacement)
        plan = dataclasses.replace(plan, replacement=replacement)
        return self._with_changes(plan, _decide.plan_replacement_changes(replacement))

    def _refuse_replacement_in_maintenance(self, replacement: _model.Replacement) -> None:
        """Another run may have taken a member out after the decision, and before this run took the lock."""
        for member, since in _inventory_records.read_maintenance(self._topology["directory"]).items():
            if self._topology["etcd_replaced"].get(member) in replacement.spares:
                raise _base.Refused(f"Nothing was changed, because {_maintenance.describe(member, since)}.")

    def plan_rejoin(self, plan: _model.Plan) -> _model.Plan:
        """Choose the members with damaged data that join again."""
        observations = self._collect_observations(plan.cluster.etcd)
        try:
            if self._arguments.members is None:
                rejoin = _rejoin.plan(self._topology, observations, self._arguments.healing.rejoin)
            else:
                names = [name.strip() for name in self._arguments.members.split(",")]
                rejoin = _rejoin.plan_named(self._topology, observations, names)
        except _rejoin.RejoinError as error:
            raise _base.Refused(f"Nothing was changed. {error}") from error
        return dataclasses.replace(plan, rejoin=rejoin)

    def plan_removal(self, plan: _model.Plan) -> _model.Plan:
        """Sort the leaving hosts into those that can be reset and those that cannot."""
        dead = []
        reset = []
        for name in plan.cluster.leaving:
            answer = _ansible.get_raw_variables(self._hostvars, name)["remove_answer"]
            # The ping of a compromised host is skipped.
            if answer.get("skipped") or answer.get("unreachable"):
                dead.append(name)
            else:
                reset.append(name)
        masters = []
        if self._topology["api"]["virtual_address"]:
            masters = [name for name in reset if "master" in self._topology["leaving"][name]["kinds"]]
        return dataclasses.replace(plan, removal=_model.Removal(reset=reset, dead=dead, virtual_address=masters))

    def postpone_upgrade(self, plan: _model.Plan) -> _model.Plan:
        """Decide what the playbook remove does about an unfinished upgrade."""
        hosts = self._topology["hosts"]
        removal = _observation.find_registered(self._hostvars, hosts, "remove_plan", key="deleted")
        nodes = _observation.find_registered(self._hostvars, hosts, "remove_nodes", key="nodes")["nodes"]
        outdated = _version_changes.list_outdated_hosts(self._topology, self._collect_observations(plan.survey.hosts))
        return _postpone.postpone_upgrade(plan, self._topology, outdated=outdated, nodes=nodes, removal=removal)

    def plan_maintenance(self, plan: _model.Plan) -> _model.Plan:
        """Plan the steps for the host that is taken out for maintenance, or brought back."""
        playbook = plan.cluster.playbook
        observations = self._collect_observations(plan.survey.hosts)
        try:
            if playbook.takes_out:
                drain = _host_plans.may_drain(self._hostvars[playbook.takes_out], drain=playbook.drains)
                return _maintenance_plan.plan_take_out(plan, self._topology, observations, drain=drain)
            plan = _maintenance_plan.plan_bring_back(plan, self._topology, observations)
        except _maintenance_plan.MaintenanceError as error:
            raise _base.Refused(f"Nothing was changed. {error}") from error
        # An empty master that the inventory has got meanwhile is no peer yet.
        unbuilt = [name for name in plan.connections.new if name != playbook.brings_back]
        built = {name: observation for name, observation in observations.items() if name not in unbuilt}
        absent = [*plan.survey.absent, *plan.cluster.in_maintenance, *unbuilt]
        return dataclasses.replace(plan, connections=self._plan_connections(built, absent=absent))

    def _collect_observations(self, hosts: _model.Hosts) -> dict[str, Observation]:
        return _host_plans.collect_observations(hosts, self._hostvars, run=self._topology["run"])

    def _require_result(self, host: str, name: str) -> Mapping[str, Any]:
        return _host_plans.require_result(host, _ansible.get_raw_variables(self._hostvars, host), name)

    def _with_changes(self, plan: _model.Plan, changes: _model.Changes) -> _model.Plan:
        changes = dataclasses.replace(changes, verify=[] if self._task.check_mode else list(changes.hosts))
        return dataclasses.replace(plan, changes=changes)


PARTS: Mapping[str, Callable[[Planner, _model.Plan], _model.Plan]] = {
    "survey": Planner.survey_hosts,
    "api_hosts": Planner.keep_api_hosts,
    "unchanged": Planner.skip_unchanged_workers,
    "differing": Planner.skip_unchanged_hosts,
    "programs": Planner.plan_binaries,
    "changes": Planner.plan_changes,
    "order": Planner.plan_order,
    "wave": Planner.plan_wave,
    "healing": Planner.plan_healing,
    "replacement": Planner.plan_replacement,
    "rejoin": Planner.plan_rejoin,
    "removal": Planner.plan_removal,
    "postponed": Planner.postpone_upgrade,
    "maintenance": Planner.plan_maintenance,
    "preview_survey": Planner.preview_survey,
    "preview_changes": Planner.preview_changes,
}
