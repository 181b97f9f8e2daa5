# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workers without changes, in one process and without a task for each.

Evaluating the definition of a worker costs several times as much as a task. So one stand-in is evaluated for all
workers that have the same settings, and agree in all that this evaluation has read. This only ever concludes that a
worker has no changes. In any doubt, the tasks of the roles compare it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
from collections.abc import Collection, Iterable, Mapping
from typing import Any, Literal

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ....module_utils._artifacts import _plan as _artifacts_plan
from ....module_utils._components import _model as _components_model
from ....module_utils._components import _plan as _components_plan
from ....module_utils._host_observation import Observation
from ....module_utils._pki import _model as _pki_model
from ..._common import _ansible, _local
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Host
from ..._common._formats import _x509
from ..._common._plain import to_plain
from ..._define import _bans, _binaries, _certificate_plan, _component_definitions, _in_roles, _stand_in, _views
from ..._settings._variables import _expressions, _visible_roles
from ..._state._pki import _authority
from .._rollout._rollout_plan import HostPlan
from . import _decide, _host_plans

# YAML and systemd need no quotes for them, as for ordinary names and addresses.
PLACEHOLDERS: Mapping[Literal["name", "address", "address_ipv6"], str] = {
    "name": "quorate-mark-of-name",
    "address": "quorate-mark-of-address",
    "address_ipv6": "quorate-mark-of-ipv6",
}

ERRORS = (
    AnsibleError,
    _artifacts_plan.ArtifactError,
    _authority.AuthorityError,
    _component_definitions.DefinitionError,
    _components_model.ComponentError,
    _expressions.ExpressionError,
    _local.LocalError,
    _pki_model.CertificateError,
    _x509.X509Error,
)
"""The tasks of the roles meet them again, and report them."""


@dataclasses.dataclass(frozen=True)
class Worker:
    """A worker that may have no changes. C(entry) is its part of the topology."""

    name: str
    entry: Host
    observation: Observation
    variable_names: tuple[str, ...]

    @functools.cached_property
    def facts(self) -> dict[str, Any]:
        """What the roles can read of the worker, with placeholders for its name and addresses."""
        placeholders = {key: placeholder for key, placeholder in PLACEHOLDERS.items() if self.entry[key]}
        return {"entry": {**self.entry, **placeholders}, "observation": self.observation}

    def fill_placeholders(self, text: str) -> Any:
        """Put the name and the addresses of this worker into a JSON text, and parse it."""
        for key, placeholder in PLACEHOLDERS.items():
            text = text.replace(placeholder, self.entry[key])
        return json.loads(text.replace(_stand_in.HOST, self.name))


def find_unchanged(action: ActionBase, task_vars: Mapping[str, Any], *, hosts: Iterable[str]) -> set[str]:
    """Return those of the hosts whose binaries, certificates and components need no change."""
    unchanged = set()
    pending = list(_group_by_settings(action, task_vars, hosts).items())
    while pending:
        settings, workers = pending.pop()
        # The tasks of single hosts run in parallel, which is faster.
        if len(workers) == 1:
            continue
        questions: set[_views.Question] = set()
        stand_in = build_stand_in(action, task_vars, workers, settings=json.loads(settings), questions=questions)
        try:
            definition = WorkerDefinition(action, stand_in, task_vars)
        except ERRORS:
            definition = None
        # The first worker was the model. Those with other answers need another evaluation, which may ask more.
        groups = list(_group_by_answers(workers, questions).items())
        answers, alike = groups[0]
        pending += [(settings, others) for _answers, others in groups[1:]]
        if definition and _expressions.is_plain(answers):
            with contextlib.suppress(*ERRORS):
                unchanged |= {worker.name for worker in alike if definition.matches(worker)}
    return unchanged


def _group_by_settings(
    action: ActionBase, task_vars: Mapping[str, Any], hosts: Iterable[str]
) -> dict[str, list[Worker]]:
    """Group the running workers by the values of their settings, as JSON."""
    topology = _cluster_topology.get_topology(task_vars)
    hostvars = task_vars["hostvars"]
    play_variables = {name: task_vars[name] for name in _ansible.get_play_variable_names(action) if name in task_vars}
    unknown = _stand_in.build_unknown_variables(_list_task_variables(task_vars))
    search_path = _stand_in.build_magic_variables(task_vars)["ansible_search_path"]
    # The settings of all roles count, because the roles of a worker read some of others.
    # A passphrase may be costly to look up.
    setting_names = {
        name
        for name in _expressions.load_declared_variables().specs
        if not _visible_roles.IN_TOPOLOGY.fullmatch(name) and "passphrase" not in name
    }
    groups: dict[str, list[Worker]] = {}
    for name, observation in _observation.get_for_hosts(hosts, hostvars, run=topology["run"]).items():
        if not _is_at_rest(observation):
            continue
        variables = {**_ansible.get_raw_variables(hostvars, name), **play_variables, "hostvars": hostvars}
        asked = _views.PartialMapping({})
        context = {**unknown, _stand_in.UNKNOWN: asked, "ansible_search_path": search_path, **variables}
        evaluator = _expressions.Evaluator(action._templar, context)
        raw_settings = {setting: variables[setting] for setting in setting_names.intersection(variables)}
        try:
            settings = _serialize_settings(evaluator, raw_settings)
        except _expressions.ExpressionError:
            continue
        is_known = not any(_views.find_missing_keys(asked, name=_stand_in.UNKNOWN))
        if is_known and _expressions.is_plain(settings) and _expressions.OMIT not in settings:
            worker = Worker(name, topology["hosts"][name], observation, tuple(variables))
            groups.setdefault(settings, []).append(worker)
    return groups


def _list_task_variables(task_vars: Mapping[str, Any]) -> set[str]:
    """Return the variables that a host has only in a task, such as C(ansible_play_hosts)."""
    of_host = _ansible.get_raw_variables(task_vars["hostvars"], task_vars["inventory_hostname"])
    names = {*task_vars, "ansible_role_name", "role_name", "role_path"}
    return names.difference(of_host, _expressions.load_all_role_variables())


def _group_by_answers(workers: Iterable[Worker], questions: Collection[_views.Question]) -> dict[str, list[Worker]]:
    """Group the workers whose facts agree in everything that an evaluation has read."""
    groups: dict[str, list[Worker]] = {}
    for worker in workers:
        answers = "\n".join(question.answer(worker.facts) for question in questions)
        groups.setdefault(answers, []).append(worker)
    return groups


def build_stand_in(
    action: ActionBase,
    task_vars: Mapping[str, Any],
    workers: list[Worker],
    *,
    settings: Mapping[str, Any],
    questions: set[_views.Question],
) -> _stand_in.StandIn:
    """Build a stand-in with the facts of the first worker.

    It lacks everything else in which the workers could differ. What the roles read of its facts is added to
    C(questions).
    """
    topology = _cluster_topology.get_topology(task_vars)
    facts = _views.RecordingMapping(workers[0].facts, questions)
    worker_names = {worker.name for worker in workers}
    shared_topology = {}
    for key, value in topology.items():
        # The stand-in would be missing from a value that names the workers, such as the list of all nodes.
        names_workers = isinstance(value, (list, dict)) and not worker_names.isdisjoint(value)
        if not names_workers:
            shared_topology[key] = to_plain(value)
    hosts = {name: to_plain(topology["hosts"][name]) for name in topology["masters"]}
    hosts[_stand_in.HOST] = facts["entry"]
    shared_topology["hosts"] = _views.PartialMapping(hosts)

    unknown_names = set(task_vars).difference(_expressions.load_role_defaults(), _expressions.list_internal_names())
    for worker in workers:
        unknown_names.update(worker.variable_names)
    variables = {
        **_stand_in.build_unknown_variables(unknown_names),
        **settings,
        **_stand_in.build_magic_variables(task_vars),
        "ansible_facts": _views.PartialMapping({_observation.FACT: facts["observation"]}),
        "cluster_state_directory": topology["directory"],
        "cluster_topology": _views.PartialMapping(shared_topology),
    }
    evaluator = _expressions.Evaluator(action._templar, variables)
    return _stand_in.StandIn(action, evaluator.given(), overriding=unknown_names, templates=OwnTemplates)


def _is_at_rest(observation: Observation) -> bool:
    """Whether a worker runs, and has nothing that a run would finish or install."""
    is_unfinished = _host_plans.build_plan({}, observation, kinds=["node"]) != HostPlan()
    return "kubelet" in observation["components"] and not is_unfinished and not _decide.lacks_command(observation)


def _serialize_settings(evaluator: _expressions.Evaluator, raw_settings: Mapping[str, Any]) -> str:
    settings = {}
    for name, value in sorted(raw_settings.items()):
        settings[name] = value if _expressions.is_plain(value) else evaluator.evaluate_setting(name).value
    return json.dumps(to_plain(settings))


class OwnTemplates(_in_roles.RoleTemplates):
    """Refuses the templates of users, which may read any variable or fact of a host."""

    def text(self, name: str) -> str:
        if not self.is_own(name):
            raise _component_definitions.DefinitionError(f"{name} is not a template of the collection.")
        return super().text(name)


class WorkerDefinition:
    """The components, certificates and binaries that the roles want on all workers of a stand-in."""

    def __init__(self, action: ActionBase, stand_in: _stand_in.StandIn, task_vars: Mapping[str, Any]) -> None:
        self._action = action
        self._components_json = json.dumps(stand_in.render_components())
        self._pki = stand_in.evaluate_certificate_arguments()
        self._store = _authority.AuthorityStore(self._pki["pki_directory"])
        self._bans = _bans.find(task_vars, self._store)
        self._artifacts = stand_in.evaluate_artifact_arguments()
        self._has_binaries_cache: dict[str, bool] = {}

    def matches(self, worker: Worker) -> bool:
        """Whether the observation of a worker shows all of the definition."""
        components = [_components_model.parse(entry) for entry in worker.fill_placeholders(self._components_json)]
        if any(_components_plan.plan_all(components, worker.observation)):
            return False
        return self._has_certificates(worker) and self._has_binaries(worker.observation)

    def _has_certificates(self, worker: Worker) -> bool:
        entries = worker.fill_placeholders(json.dumps(self._pki["certificates"]))
        certificates, trust = _pki_model.parse(entries, self._pki["trust"])
        certificates = _certificate_plan.complete_certificates(certificates, store=self._store, bans=self._bans)
        planner = _certificate_plan.Planner(
            self._store, worker.observation, renew_before_days=self._pki["renew_before_days"], renew=self._pki["renew"]
        )
        if planner.plan_steps(certificates, trust):
            return False
        retired = _certificate_plan.select_retired(self._pki["retired"], in_use=[*certificates, *trust])
        return worker.observation["certificates"].keys().isdisjoint(retired)

    def _has_binaries(self, observation: Observation) -> bool:
        key = json.dumps([observation["platform"]["architecture"], observation["artifacts"]], sort_keys=True)
        if key not in self._has_binaries_cache:
            self._has_binaries_cache[key] = not self._lacks_binaries(observation)
        return self._has_binaries_cache[key]

    def _lacks_binaries(self, observation: Observation) -> bool:
        observed = observation["artifacts"]
        settings = self._artifacts
        wanted, everything = _binaries.expand(settings, observation)
        is_check = bool(self._action._task.check_mode)
        resolver = _binaries.build_resolver(settings, host=_stand_in.HOST, check=is_check)
        files = resolver.resolve(wanted, everything=everything, observed=observed)
        missing_files = _artifacts_plan.find_missing_files(files, observed)
        links = _artifacts_plan.list_links((file.artifact for file in files), settings["links"])
        missing_links = _artifacts_plan.find_missing_links(links, observed, settings["destination"])
        return bool(missing_files or missing_links)
