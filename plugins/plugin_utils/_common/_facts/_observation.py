# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and updates the fact C(host_observation), which has the state of a host.

An observation counts only in the run that has collected it. Cached facts of earlier runs are ignored.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, cast

from ....module_utils._host_observation import Observation, Sections
from .. import _ansible
from . import _cluster_topology, _observation_shape
from ._cluster_topology import Topology

FACT = "host_observation"


def get_current(task_vars: Mapping[str, Any]) -> Observation:
    """Return the observation of the task's host. Empty if this run has none."""
    return get_for_host(task_vars, run=get_run_id(task_vars))


def get_for_host(variables: Mapping[str, Any], *, run: str) -> Observation:
    """Return the observation in the variables of a host. Empty if this run has none."""
    # The fact is a top-level variable only if Ansible injects facts.
    observation = (variables.get("ansible_facts") or {}).get(FACT) or variables.get(FACT) or {}
    return cast(Observation, observation) if observation.get("run") == run else {}


def get_for_hosts(names: Iterable[str], hostvars: Mapping[str, Any], *, run: str) -> dict[str, Observation]:
    """Return the observation of each host. Empty if this run has none, or if the host is not in the inventory."""
    observations = {}
    for name in names:
        fact = _ansible.get_fact(hostvars, name, FACT) if name in hostvars else None
        if fact and fact.get("run") == run:
            observations[name] = cast(Observation, fact)
        else:
            observations[name] = get_for_host(_ansible.get_raw_variables(hostvars, name), run=run)
    return observations


def get_for_cluster(topology: Topology, hostvars: Mapping[str, Any]) -> dict[str, Observation]:
    """Return the observations of all hosts of the cluster that this run has observed."""
    observations = get_for_hosts(topology["hosts"], hostvars, run=topology["run"])
    return {name: observation for name, observation in observations.items() if observation}


def get_for_masters(task_vars: Mapping[str, Any]) -> list[Observation]:
    """Return the observations of the masters, which tell what is in the API.

    Workers are not trusted with that: a compromised one could claim that RBAC objects exist.
    """
    masters = [name for name, host in _cluster_topology.get_hosts(task_vars).items() if "master" in host["kinds"]]
    return list(get_for_hosts(masters, task_vars.get("hostvars") or {}, run=get_run_id(task_vars)).values())


def find_registered(hostvars: Mapping[str, Any], names: Iterable[str], variable: str, *, key: str) -> Mapping[str, Any]:
    """Return the registered result of a query that only one of the hosts made. Empty if there is none."""
    for name in names:
        result = hostvars[name].get(variable) or {}
        # The hosts that skipped the task have a result without the key.
        if key in result:
            return result
    return {}


def get_returned_sections(result: Mapping[str, Any]) -> Sections:
    """Return the sections of the observation in the result of a module. HostAction has validated them."""
    return cast(Sections, result.get("observation") or {})


def find_problem(result: Mapping[str, Any]) -> str:
    """Validate the fact and the sections in the result of a module. Return the first error, or an empty string."""
    fact = (result.get("ansible_facts") or {}).get(FACT)
    if fact is not None:
        error = _observation_shape.find_problem(fact, whole=True)
        if error:
            return error
    sections = result.get("observation")
    if sections is None:
        return ""
    return _observation_shape.find_problem(sections, whole=False)


def get_run_id(task_vars: Mapping[str, Any]) -> str:
    """Return the ID of this run, which the step topology has created."""
    topology = _cluster_topology.find_topology(task_vars)
    return str(topology.get("run", "")) if topology else ""


def merge(observation: Observation, part: Sections) -> Observation:
    """Return a copy of the observation, with each section of C(part) merged into the section of the same name."""
    updated = dict(observation)
    for section, new_entries in part.items():
        old_entries = updated.get(section)
        if isinstance(old_entries, Mapping) and isinstance(new_entries, Mapping):
            updated[section] = {**old_entries, **new_entries}
        else:
            updated[section] = new_entries
    return cast(Observation, updated)


def with_updated_facts(result: Mapping[str, Any], task_vars: Mapping[str, Any]) -> dict[str, Any]:
    """Return the result of a module, with the fact updated from the sections that the module returned."""
    sections = get_returned_sections(result)
    if not sections:
        return dict(result)
    observation = merge(get_current(task_vars), sections)
    return {**result, "ansible_facts": {FACT: observation}}
