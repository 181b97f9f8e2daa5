# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check that a run can do without the hosts that are out for maintenance.

A host that is out counts as down, even while it answers. The message names it, and the command that brings it back.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from typing import Any, Literal

from ..._action import _base
from ..._common._facts import _cluster_topology
from .._run import _model, _run_plan
from . import _maintenance_guards


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        bans: whether the run has banned hosts. It fails then if a master is out, because its API server lacks the ban.
        needs: the kind of host that the playbook works on. It fails if all of these in the limit are out, or all
            masters. It also fails if the playbook says about itself that it needs all hosts, or all etcd members, and
            one of them is out.
        stops: hosts that the run would stop. It fails for an etcd member if another member is out, and for a master if
            another master is.
    """

    bans: bool = False
    needs: Literal["etcd", "hosts", "inventory", "masters"] | None = None
    stops: Sequence[str] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    cluster = _run_plan.load().cluster
    out = _cluster_topology.get_maintenance(topology)
    if arguments.bans and (problem := _maintenance_guards.check_ban(topology, out=out)):
        raise _base.Refused(f"The other API servers refuse the expelled hosts now, but the run stops. {problem}")

    hosts = {**topology["hosts"], **topology["leaving"]}
    kinds = {name: hosts[name]["kinds"] for name in arguments.stops if name in hosts and name not in out}
    problem = _maintenance_guards.check_stop(
        topology,
        out=out,
        members=[name for name in kinds if "etcd" in kinds[name]],
        masters=[name for name in kinds if "master" in kinds[name]],
    )
    if arguments.needs and not problem:
        needed = _list_needed_hosts(arguments.needs, cluster, task.variables)
        problem = _maintenance_guards.check_playbook(topology, cluster, needed=needed)
    if problem:
        raise _base.Refused(f"Nothing was changed. {problem}")
    return {"in_maintenance": list(out)}


def _list_needed_hosts(needs: str, cluster: _model.ClusterHosts, task_vars: Mapping[str, Any]) -> set[str]:
    """Return the hosts of the limit that have the kind on which the playbook works, also those that are out."""
    usable = cluster.hosts if needs == "inventory" else getattr(cluster, needs)
    return {*usable, *cluster.in_maintenance}.intersection(task_vars["ansible_play_hosts_all"])
