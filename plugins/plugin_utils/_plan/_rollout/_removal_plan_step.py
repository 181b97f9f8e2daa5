# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to plan the removal of hosts from a cluster.

It decides which etcd members are removed in which order, and which nodes are drained, banned and deleted. It fails if
the cluster needs one of the hosts, or does not know it.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Any

from ....module_utils._names import to_node_name
from ..._action import _base
from ..._common._facts import _cluster_topology, _observation
from ..._common._plain import to_plain
from . import _removal_plan


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        abandon_volumes: whether hosts may leave although they have local or hostPath PersistentVolumes. Compromised
            hosts always may.
        compromised: whether an attacker may have the keys of the hosts. If C(true), the plan does not drain or contact
            the hosts. Instead, the API servers deny their certificates, and their pods are deleted at once.
        dead: names of the hosts to remove that are unreachable.
        force: whether to remove members even if the remaining ones may lose quorum.
        hosts: names of the hosts that are removed completely.
        members: names of the hosts that only lose their etcd member.
    """

    abandon_volumes: bool = False
    compromised: bool = False
    dead: Sequence[str] = ()
    force: bool = False
    hosts: Sequence[str] = ()
    members: Sequence[str] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    hostvars = task.variables["hostvars"]
    nodes_info = _observation.find_registered(hostvars, topology["hosts"], "remove_nodes", key="nodes")
    state = _removal_plan.ClusterState(
        leaving={name: host["kinds"] for name, host in topology["leaving"].items()},
        inventory=list(hostvars),
        dead=arguments.dead,
        etcd=_observation.find_registered(hostvars, topology["hosts"], "remove_etcd", key="members")["members"],
        nodes=nodes_info["nodes"],
        volumes=to_plain(nodes_info.get("volumes", {})),
        volumes_problem=nodes_info.get("problem", ""),
    )
    request = _removal_plan.RemovalRequest(
        tuple(arguments.hosts),
        tuple(arguments.members),
        compromised=arguments.compromised,
        abandon_volumes=arguments.abandon_volumes,
    )
    plan = _removal_plan.plan_removal(request, state, force=arguments.force)
    if plan.problems:
        raise _base.Refused("\n".join(["Nothing was changed.", *plan.problems]))
    for line in (*plan.sentences, *plan.valid_keys):
        task.display.display(line)
    return {
        "banned": [to_node_name(name) for name in plan.banned],
        "members": list(plan.members),
        "drained": [{"name": to_node_name(name)} for name in plan.drained],
        "deleted": [{"name": to_node_name(name)} for name in plan.deleted],
        "plan": list(plan.sentences),
        "valid_keys": list(plan.valid_keys),
    }
