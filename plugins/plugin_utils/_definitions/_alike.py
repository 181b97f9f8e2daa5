# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workers without changes, in one process and without a task for each.

Evaluating the definition of a worker costs several times as much as a task. So one stand-in is evaluated for all workers that have the same
settings, and agree in all that this evaluation has read. This only ever concludes that a worker has no changes. In any doubt, the tasks of the
roles compare it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, Literal

from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan as _artifacts_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan as _components_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import (
    _certificate_plan,
    _component_definitions,
    _programs,
    _stand_in,
    _views,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _host_plans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _reader, _templates

# YAML and systemd need no quotes for them, as for ordinary names and addresses.
MARKS: Mapping[Literal["name", "address", "address_ipv6"], str] = {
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
        """What the roles can read of it, with marks for its name and addresses."""
        marks = {key: mark for key, mark in MARKS.items() if self.entry[key]}
        return {"entry": {**self.entry, **marks}, "observation": self.observation}

    def unmarked(self, text: str) -> Any:
        """The data of a JSON text, with its own values for the marks."""
        for key, mark in MARKS.items():
            text = text.replace(mark, self.entry[key])
        return json.loads(text.replace(_stand_in.HOST, self.name))


def unchanged(action: ActionBase, task_vars: Mapping[str, Any], *, hosts: Iterable[str]) -> set[str]:
    """Those of the hosts whose programs, certificates and components need no change."""
    found = set()
    pending = list(_sorted_by_settings(action, task_vars, hosts).items())
    while pending:
        settings, workers = pending.pop()
        # The tasks of single hosts run in parallel, which is faster.
        if len(workers) == 1:
            continue
        questions: set[_views.Question] = set()
        stand_in = stand_in_for(action, task_vars, workers, settings=json.loads(settings), questions=questions)
        try:
            definition = Definition(action, stand_in)
        except ERRORS:
            definition = None
        # The first worker was the model. Those with other answers need another evaluation, which may ask more.
        (answers, alike), *others = _sorted_by_answers(workers, questions).items()
        pending += [(settings, members) for _answers, members in others]
        if definition and _expressions.is_plain(answers):
            with contextlib.suppress(*ERRORS):
                found |= {worker.name for worker in alike if definition.matches(worker)}
    return found


def _sorted_by_settings(action: ActionBase, task_vars: Mapping[str, Any], hosts: Iterable[str]) -> dict[str, list[Worker]]:
    """The running workers, by the values of their settings as JSON."""
    topology, hostvars = _cluster_topology.of(task_vars), task_vars["hostvars"]
    of_play = {name: task_vars[name] for name in _ansible.play_names(action) if name in task_vars}
    # Those of all roles, because the roles of a worker read some of others. A passphrase may be costly to look up.
    names = {name for name in _expressions.known().specs if not _reader.IN_TOPOLOGY.fullmatch(name) and "passphrase" not in name}
    found: dict[str, list[Worker]] = {}
    for name, observation in _observation.of_hosts(hosts, hostvars, run=topology["run"]).items():
        if not _is_at_rest(observation):
            continue
        variables = {**_ansible.raw_variables(hostvars, name), **of_play, "hostvars": hostvars}
        evaluator = _expressions.Evaluator(action._templar, variables)
        with contextlib.suppress(_expressions.ExpressionError):
            settings = json.dumps(plain(dict(_values(evaluator, {one: variables[one] for one in names.intersection(variables)}))))
            if _expressions.is_plain(settings) and _expressions.OMIT not in settings:
                found.setdefault(settings, []).append(Worker(name, topology["hosts"][name], observation, tuple(variables)))
    return found


def _sorted_by_answers(workers: Iterable[Worker], questions: Collection[_views.Question]) -> dict[str, list[Worker]]:
    found: dict[str, list[Worker]] = {}
    for worker in workers:
        found.setdefault("\n".join(question.answer(worker.facts) for question in questions), []).append(worker)
    return found


def stand_in_for(
    action: ActionBase, task_vars: Mapping[str, Any], workers: list[Worker], *, settings: Mapping[str, Any], questions: set[_views.Question]
) -> _stand_in.StandIn:
    """A stand-in with the facts of the first worker. It lacks all else in which the workers could differ."""
    topology, facts = _cluster_topology.of(task_vars), _views.Watched(workers[0].facts, questions)
    names = {worker.name for worker in workers}
    # Such as the list of all workers. The stand-in is in none of them.
    common = {key: plain(value) for key, value in topology.items() if not isinstance(value, (list, dict)) or names.isdisjoint(value)}
    hosts = _views.Partial({**{name: plain(topology["hosts"][name]) for name in topology["masters"]}, _stand_in.HOST: facts["entry"]})
    of_task = set(task_vars).difference(_expressions.role_defaults(), _expressions.internal_names())
    own = {
        **_stand_in.unknown(of_task.union(*(worker.variable_names for worker in workers))),
        **settings,
        **_stand_in.identity(task_vars),
        "ansible_facts": _views.Partial({_observation.FACT: facts["observation"]}),
        "cluster_state_directory": topology["directory"],
        "cluster_topology": _views.Partial({**common, "hosts": hosts}),
    }
    return _stand_in.StandIn(action, _expressions.Evaluator(action._templar, own).as_in_roles(()), templates=OwnTemplates)


def _is_at_rest(observation: Observation) -> bool:
    """Whether a worker runs, and has nothing that a run would finish or install."""
    is_unfinished = _host_plans.build_plan({}, observation, kinds=["node"]) != HostPlan()
    return "kubelet" in observation["components"] and not is_unfinished and not _decide.lacks_command(observation)


def _values(evaluator: _expressions.Evaluator, given: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    for name, value in sorted(given.items()):
        yield name, value if _expressions.is_plain(value) else evaluator.evaluate(value).value


class OwnTemplates(_templates.Templates):
    """Refuses the templates of users, which may read any variable or fact of a host."""

    def text(self, name: str) -> str:
        if not self.is_own(name):
            raise _component_definitions.DefinitionError(f"{name} is no template of the collection.")
        return super().text(name)


class Definition:
    """What the tasks of the roles would want of the workers that a stand-in stands for."""

    def __init__(self, action: ActionBase, stand_in: _stand_in.StandIn) -> None:
        self._action = action
        self._components = json.dumps(stand_in.components())
        self._pki = stand_in.certificates()
        self._store = _authority.AuthorityStore(self._pki["pki_directory"])
        self._artifacts = stand_in.programs()
        self._complete: dict[str, bool] = {}

    def matches(self, worker: Worker) -> bool:
        components = [_components_model.parse(entry) for entry in worker.unmarked(self._components)]
        return (
            not any(_components_plan.plans(components, worker.observation))
            and self._has_certificates(worker.unmarked(json.dumps(self._pki["certificates"])), worker.observation)
            and self._has_programs(worker.observation)
        )

    def _has_certificates(self, entries: list[Any], observation: Observation) -> bool:
        certificates, trust = _pki_model.parse(entries, self._pki["trust"])
        plan = _certificate_plan.Plan(self._store, observation, renew_before_days=self._pki["renew_before_days"], renew=self._pki["renew"])
        retired = _certificate_plan.retired(self._pki["retired"], in_use=[*certificates, *trust])
        return not plan.steps(certificates, trust) and observation["certificates"].keys().isdisjoint(retired)

    def _has_programs(self, observation: Observation) -> bool:
        observed, settings = observation["artifacts"], self._artifacts
        key = json.dumps([observation["platform"]["architecture"], observed], sort_keys=True)
        if key not in self._complete:
            wanted, everything = _programs.expand(settings, observation)
            resolver = _programs.resolver(self._action, settings, host=_stand_in.HOST, check=bool(self._action._task.check_mode))
            pinned = resolver.resolve(wanted, everything=everything, observed=observed)
            files = _artifacts_plan.missing(pinned, observed)
            wanted_links = _artifacts_plan.links((entry.artifact for entry in pinned), settings["links"])
            links = _artifacts_plan.missing_links(wanted_links, observed, settings["destination"])
            self._complete[key] = not (files or links or settings["refusals"])
        return self._complete[key]
