# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to choose spares for dead etcd members.

A spare must be reachable and have no etcd data. One in the same zone is preferred. The choice of an earlier run stays,
unless that spare is dead too.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._host_observation import Observation
from ..._action import _base
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Host, Topology
from ..._observe._preflight import _system_checks
from . import _healing_plan


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        data: path of etcd's data. The module host_facts must have checked it with its option probes.
    """

    data: LocalPath
    dead: Sequence[str]


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    pairs = choose_spares(topology, task.variables["hostvars"], dead=arguments.dead, data=arguments.data)
    return {"pairs": pairs, "resumes": bool(topology["etcd_replaced"])}


def choose_spares(topology: Topology, hostvars: Mapping[str, Any], *, dead: Sequence[str], data: str) -> dict[str, str]:
    """Choose a spare for each dead member. Refuse if there are not enough spares."""
    recorded_pairs = {}
    for member, spare in topology["etcd_replaced"].items():
        if spare in topology["etcd"]:
            recorded_pairs[str(member)] = str(spare)
    joining = [spare for member, spare in recorded_pairs.items() if member in dead]

    observations = _observation.get_for_hosts([*topology["etcd_spares"], *joining], hostvars, run=topology["run"])
    candidates = {}
    for name, observation in observations.items():
        host = topology["hosts"][name]
        candidates[name] = _find_problem(observation, host=host, data=data, is_joining=name in joining)

    zones = {name: host["zone"] for name, host in topology["hosts"].items()}
    pairs, problem = _healing_plan.assign_spares(list(dead), candidates=candidates, zones=zones, fixed=recorded_pairs)
    if problem:
        raise _base.Refused(f"Nothing was changed. {problem}")
    return pairs


def _find_problem(observation: Observation, *, host: Host, data: str, is_joining: bool) -> str:
    """Explain why a host cannot replace a member. Return an empty string if it can, or has already begun to."""
    if not observation:
        return "it could not be reached"
    if is_joining:
        return ""
    if observation["probes"].get(data) == "filled":
        return f"it holds etcd data in {data}: rename that directory, or reset the host"
    problems = _system_checks.check_spare(host, observation)
    return next((problem.what for problem in problems), "")
