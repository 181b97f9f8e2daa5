# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a run leaves to a later one.

That is the rest of a run whose window has ended, and the rest of an upgrade that the playbook remove comes upon.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..._common._facts._cluster_topology import Topology
from ..._observe._preflight import _version_changes
from .._rollout import _rollout_plan
from . import _decide, _model

NODE_STAGES = (_rollout_plan.MAKE_ROOM, _rollout_plan.RESTART_NODES, _rollout_plan.REBOOT_HOSTS)
MASTER_LABEL = "node-role.kubernetes.io/control-plane"


def list_control_plane_hosts(plan: _model.Plan) -> list[str]:
    """Return the hosts on which the run interrupts etcd or the control plane.

    They are begun together, because each component goes through all of them before the next one.
    """
    return list(dict.fromkeys(step["host"] for step in plan.order.steps if step["stage"] not in NODE_STAGES))


def postpone_all(plan: _model.Plan) -> _model.Plan:
    """Leave out all changes. Not even a new node may start, because it could be newer than the API servers."""
    return dataclasses.replace(
        plan,
        postponed=_model.Postponed(hosts=list(plan.changes.hosts), batches=_count_batches(plan, plan.changes.hosts)),
        connections=_model.Connections(),
        changes=_model.Changes(),
        order=_model.Order(),
    )


def postpone_nodes(plan: _model.Plan, batch: Collection[str], *, finished: Collection[str] = ()) -> _model.Plan:
    """Leave out a batch of the inventory and all later ones, unless the run has begun one of their hosts.

    C(finished) are the nodes of earlier turns. In a wave that was split, they may come later in the plan.
    """
    queue = [name for name in plan.order.node_steps if name not in finished]
    remaining = queue[min(queue.index(name) for name in batch) :]
    if set(remaining).intersection(list_control_plane_hosts(plan)):
        return plan
    postponed = _model.Postponed(hosts=remaining, batches=_count_batches(plan, remaining))
    verify = [name for name in plan.changes.verify if name not in set(remaining)]
    return dataclasses.replace(plan, postponed=postponed, changes=dataclasses.replace(plan.changes, verify=verify))


def postpone_pool_nodes(plan: _model.Plan, batch: Sequence[str]) -> _model.Plan:
    """Leave out one more batch of a pool. The plan does not know the later ones."""
    postponed = _model.Postponed(hosts=[*plan.postponed.hosts, *batch], batches=plan.postponed.batches + 1)
    return dataclasses.replace(plan, postponed=postponed)


def _count_batches(plan: _model.Plan, hosts: Collection[str]) -> int:
    steps = plan.order.node_steps
    return len({steps[name]["batch"] for name in hosts if name in steps})


def postpone_upgrade(
    plan: _model.Plan,
    topology: Topology,
    *,
    outdated: Sequence[str],
    nodes: Sequence[Mapping[str, Any]],
    removal: Mapping[str, Any],
) -> _model.Plan:
    """Decide what the playbook remove does about an unfinished upgrade. Without a decision, its preflight refuses.

    No host that stays depends on a worker. So if only workers leave, it changes no other host.
    No upgrade finishes without all masters and members. So if a dead one leaves, it goes on itself, with the same drains.

    Args:
        plan: the plan so far.
        topology: has the wanted versions, and those that the last upgrade has recorded.
        outdated: the hosts of the inventory that have other versions.
        nodes: as the module nodes_info returns them.
        removal: the result of the step removal_plan.
    """
    deleted = {node["name"] for node in removal["deleted"]}
    staying = [node for node in nodes if node["name"] not in deleted]
    hosts = [*outdated, *(node["name"] for node in staying if _version_changes.list_pool_node_changes(topology, node))]
    if not hosts or not _are_versions_recorded(topology):
        return plan

    essential = {name for name, host in topology["leaving"].items() if {"master", "etcd"}.intersection(host["kinds"])}
    # The inventory may no longer have a master that leaves.
    masters = [node for node in nodes if node["name"] in deleted and MASTER_LABEL in node["labels"]]
    if essential.intersection(plan.removal.dead) or not all(node["ready"] for node in masters):
        playbook = dataclasses.replace(plan.cluster.playbook, drains=True, renews_pods=True)
        return dataclasses.replace(plan, cluster=dataclasses.replace(plan.cluster, playbook=playbook))
    if essential or masters or removal["members"]:
        return plan
    survey = _decide.without_unchanged(plan.survey, set(plan.survey.hosts))
    return dataclasses.replace(
        plan,
        postponed=_model.Postponed(hosts=hosts),
        survey=dataclasses.replace(survey, other_version=[]),
        connections=_model.Connections(),
    )


def _are_versions_recorded(topology: Topology) -> bool:
    """Return whether a run has begun to install the wanted versions. Otherwise only the inventory has changed."""
    recorded = topology["recorded_versions"]
    packages = recorded.keys() & topology["versions"].keys()
    return bool(packages) and all(recorded[package] == topology["versions"][package] for package in packages)
