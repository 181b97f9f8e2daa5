# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what a run has observed. Most of it is in the fact C(host_observation), which is updated here too."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, cast

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation, Sections
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation_shape

FACT = "host_observation"


def current(task_vars: Mapping[str, Any]) -> Observation:
    """The fact of the task's host. Empty if it was not collected in this run."""
    return of_host(task_vars, run=run_of(task_vars))


def of_host(variables: Mapping[str, Any], *, run: str) -> Observation:
    """The fact in the variables of a host. Empty if it was not collected in this run, because cached facts of earlier runs are ignored."""
    # The fact is a top-level variable only if Ansible injects facts.
    observation = (variables.get("ansible_facts") or {}).get(FACT) or variables.get(FACT) or {}
    return cast(Observation, observation) if observation.get("run") == run else {}


def of_hosts(names: Iterable[str], hostvars: Mapping[str, Any], *, run: str) -> dict[str, Observation]:
    """The facts of several hosts. Empty for a host without facts of this run, or one that is not in the inventory."""

    def variables(name: str) -> Mapping[str, Any]:
        fact = _ansible.fact(hostvars, name, FACT) if name in hostvars else None
        return {FACT: fact} if fact and fact.get("run") == run else _ansible.raw_variables(hostvars, name)

    return {name: of_host(variables(name), run=run) for name in names}


def of_cluster(topology: Topology, hostvars: Mapping[str, Any]) -> dict[str, Observation]:
    """The facts of all hosts of the cluster that have facts of this run."""
    return {name: one for name, one in of_hosts(topology["hosts"], hostvars, run=topology["run"]).items() if one}


def of_masters(task_vars: Mapping[str, Any]) -> list[Observation]:
    """For what is in the API. Workers are not trusted: a compromised one could claim that RBAC objects exist."""
    masters = [name for name, host in _cluster_topology.hosts_of(task_vars).items() if "master" in host["kinds"]]
    return list(of_hosts(masters, task_vars.get("hostvars") or {}, run=run_of(task_vars)).values())


def registered(hostvars: Mapping[str, Any], names: Iterable[str], variable: str, *, key: str) -> Mapping[str, Any]:
    """The registered result of a query that only one of the hosts made. Empty if there is none. Results without the key are of skipped tasks."""
    results = (hostvars[name].get(variable) or {} for name in names)
    return next((result for result in results if key in result), {})


def returned(result: Mapping[str, Any]) -> Sections:
    """The sections that a module has returned, which HostAction has validated."""
    return cast(Sections, result.get("observation") or {})


def problem(result: Mapping[str, Any]) -> str:
    """Why the returned fact, or a returned part of it, has an invalid form. Empty if it is valid."""
    whole = (result.get("ansible_facts") or {}).get(FACT)
    found = _observation_shape.problem(whole, whole=True) if whole is not None else ""
    part = result.get("observation")
    return found or (_observation_shape.problem(part, whole=False) if part is not None else "")


def run_of(task_vars: Mapping[str, Any]) -> str:
    """ID of this run. The module topology creates one in each run."""
    topology = _cluster_topology.find(task_vars)
    return str(topology.get("run", "")) if topology else ""


def merged(observation: Observation, part: Sections) -> Observation:
    """The fact with updated entries. Each section of `part` is merged into the section of the same name."""
    together = dict(observation)
    for section, entries in part.items():
        known = together.get(section)
        together[section] = (
            {**known, **entries} if isinstance(known, Mapping) and isinstance(entries, Mapping) else entries
        )
    return cast(Observation, together)


def with_updated_facts(result: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """The result of a module, with the fact updated from the observation that the module returned."""
    if not (part := returned(result)):
        return dict(result)
    return {**result, "ansible_facts": {FACT: merged(current(task_vars), part)}}
