# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workers without changes, in one process and without a task for each.

Evaluating the definition of a worker costs several times as much as a task. So it is evaluated once for all workers that are alike, with marks
for name and address. This only ever concludes that a worker has no changes. In any doubt, the tasks of the roles compare it.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan as _artifacts_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model as _components_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _plan as _components_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model as _pki_model
from ansible_collections.quorate.kubernetes.plugins.modules import artifacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _certificate_plan, _component_definitions, _programs
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _host_files, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout._rollout_plan import HostPlan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _host_plans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _reader, _templates

# YAML and systemd need no quotes for them, as for ordinary names and addresses.
NAME, ADDRESS = "quorate-mark-of-name", "quorate-mark-of-address"
ADDRESS_IPV6 = "quorate-mark-of-ipv6"

# ansible-core 2.18 would evaluate such a text, and a host may have chosen it.
EXPRESSION = re.compile(r"\{[{%#]")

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

Observation = Mapping[str, Any]


def unchanged(action: ActionBase, task_vars: Mapping[str, Any], *, hosts: Iterable[str]) -> set[str]:
    """Those of the hosts whose programs, certificates and components need no change."""
    topology, found = task_vars["cluster_topology"], set()
    for traits, observations in _sorted_by_traits(action, task_vars, hosts).items():
        # The tasks of single hosts run in parallel, which is faster.
        if len(observations) > 1:
            try:
                definition = Definition(action, task_vars, traits=json.loads(traits))
                found |= {name for name, one in observations.items() if definition.matches(topology["hosts"][name], one)}
            except ERRORS:
                continue
    return found


def _sorted_by_traits(action: ActionBase, task_vars: Mapping[str, Any], hosts: Iterable[str]) -> dict[str, dict[str, Observation]]:
    """The observations of running workers, by everything that their definitions depend on, except name and address."""
    topology, hostvars = task_vars["cluster_topology"], task_vars["hostvars"]
    of_play = {name: task_vars[name] for name in _ansible.play_names(action) if name in task_vars}
    # Those of all roles, because the roles of a worker read some of others. A passphrase may be costly to look up.
    settings = {name for name in _expressions.known().specs if not _reader.IN_TOPOLOGY.fullmatch(name) and "passphrase" not in name}
    internal = _expressions.internal_names()
    found: dict[str, dict[str, Observation]] = {}
    for name in hosts:
        variables = {**_ansible.raw_variables(hostvars, name), **of_play, "hostvars": hostvars}
        host, observation = topology["hosts"][name], _observation.of_host(variables, run=topology["run"])
        if not _is_at_rest(observation) or not internal.isdisjoint(variables):
            continue
        evaluator = _expressions.Evaluator(action._templar, variables)
        try:
            given = dict(_values(evaluator, {setting: variables[setting] for setting in settings.intersection(variables)}))
        except _expressions.ExpressionError:
            continue
        own = {key: host[key] for key in ("kinds", "region", "taints", "zone")} | {"address_ipv6": host["address_ipv6"] and ADDRESS_IPV6}
        traits = json.dumps(plain({"settings": given, "host": own, "observation": _read_by_roles(observation)}))
        if not EXPRESSION.search(traits) and _expressions.OMIT not in traits:
            found.setdefault(traits, {})[name] = observation
    return found


def _is_at_rest(observation: Observation) -> bool:
    """Whether a worker runs, and has nothing that a run would finish or install."""
    is_unfinished = _host_plans.plan({}, observation, kinds=["node"]) != HostPlan()
    return "kubelet" in observation["components"] and not is_unfinished and not _decide.lacks_command(observation)


def _values(evaluator: _expressions.Evaluator, given: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    for name, value in sorted(given.items()):
        yield name, value if _expressions.is_plain(value) else evaluator.evaluate(value).value


def _read_by_roles(observation: Observation) -> dict[str, Any]:
    """The parts of an observation that the definition of a worker reads."""
    chain = observation["files"].get(_host_files.KUBERNETES_CHAIN) or {}
    return {
        "commands": observation["commands"],
        "components": {name: {} for name in sorted(observation["components"])},
        "files": {_host_files.KUBERNETES_CHAIN: {"digest": chain.get("digest", "")}},
        "kernel": {"modules": observation["kernel"]["modules"]},
        "probes": observation["probes"],
        "system": {"resolver": {"path": observation["system"]["resolver"]["path"]}},
    }


class OwnTemplates(_templates.Templates):
    """Refuses the templates of users, which may read any variable or fact of a host."""

    def text(self, name: str) -> str:
        if not self.is_own(name):
            raise _component_definitions.DefinitionError(f"{name} is no template of the collection.")
        return super().text(name)


class Definition:
    """What the tasks of the roles would want of workers with the same traits."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any], *, traits: Mapping[str, Any]) -> None:
        topology = task_vars["cluster_topology"]
        hosts = {name: topology["hosts"][name] for name in topology["masters"]}
        own = {
            **traits["settings"],
            "ansible_facts": {_observation.FACT: traits["observation"]},
            "ansible_search_path": task_vars["ansible_search_path"],
            "cluster_topology": plain({**topology, "hosts": {**hosts, NAME: {**traits["host"], "name": NAME, "address": ADDRESS}}}),
            "inventory_dir": topology["inventory_directory"],
            "inventory_hostname": NAME,
            "role_path": str(_templates.ROLES / "artifacts"),
        }
        variables = _expressions.Evaluator(action._templar, own).as_in_roles(())
        evaluator = _expressions.Evaluator(action._templar, variables)

        def arguments(path: str, module: str) -> Any:
            return evaluator.evaluate(_expressions.task_arguments(path, module)).value

        components = arguments("workers/tasks/plan.yml", "component_plan")["components"]
        self._action = action
        self._components = json.dumps(_component_definitions.parse(components, OwnTemplates(action, variables))[0])
        self._pki = _validated(arguments("pki/tasks/certificates.yml", "certificates"), _certificate_plan.ARGUMENT_SPEC)
        self._store = _authority.AuthorityStore(self._pki["pki_directory"])
        self._artifacts = _validated(arguments("artifacts/tasks/install.yml", "artifacts"), artifacts.ARGUMENT_SPEC)
        self._complete: dict[str, bool] = {}

    def matches(self, host: Mapping[str, Any], observation: Observation) -> bool:
        def own(text: str) -> Any:
            return json.loads(
                text.replace(NAME, host["name"]).replace(ADDRESS, host["address"]).replace(ADDRESS_IPV6, host["address_ipv6"])
            )

        components = [_components_model.parse(entry) for entry in own(self._components)]
        return (
            not any(_components_plan.plans(components, observation))
            and self._has_certificates(own(json.dumps(self._pki["certificates"])), observation)
            and self._has_programs(observation)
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
            resolver = _programs.resolver(self._action, settings, host=NAME, check=bool(self._action._task.check_mode))
            files = _artifacts_plan.missing(resolver.resolve(wanted, everything=everything, observed=observed), observed)
            links = _artifacts_plan.missing_links(_artifacts_plan.links(wanted, settings["links"]), observed, settings["destination"])
            self._complete[key] = not (files or links or settings["refusals"])
        return self._complete[key]


def _validated(arguments: Mapping[str, Any], specification: Mapping[str, Any]) -> dict[str, Any]:
    result = ArgumentSpecValidator(dict(specification)).validate(dict(arguments))
    if result.error_messages:
        raise _component_definitions.DefinitionError(result.error_messages[0])
    return dict(result.validated_parameters)
