# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: predicts which workloads have no ready pod while nodes are drained or rebooted."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Optional

from . import _drain_plan, _placement, _replica_guard, _replicas, _surge
from ._model import KubernetesObject

Batch = Mapping[str, Mapping[str, Any]]
"""Nodes that lose their pods together. Each has C(drained), and the fields of L(_replica_guard.GuardOptions)."""

WOULD_STOP = "The run would stop before that"


@dataclasses.dataclass(frozen=True)
class Application:
    """A workload whose ready pods are all on the nodes of one batch.

    Attributes:
        workload: its object.
        ready: its ready pods.
        others: its other pods.
        budgets: the PodDisruptionBudgets of its namespace.
        claims: the PersistentVolumeClaims of each ready pod, by the name of the pod.
        volumes: the PersistentVolumes of these claims, by name.
    """

    workload: KubernetesObject
    ready: Sequence[KubernetesObject]
    others: Sequence[KubernetesObject] = ()
    budgets: Sequence[KubernetesObject] = ()
    claims: Mapping[str, Sequence[KubernetesObject]] = dataclasses.field(default_factory=dict)
    volumes: Mapping[str, KubernetesObject] = dataclasses.field(default_factory=dict)


def find_common_batch(ready: Sequence[KubernetesObject], batch_by_node: Mapping[str, Batch]) -> Optional[Batch]:
    """Return the batch that has all of these pods, if there is one."""
    nodes = [pod["spec"]["nodeName"] for pod in ready]
    batch = batch_by_node.get(nodes[0]) if nodes else None
    return batch if batch and all(node in batch for node in nodes) else None


def predict(application: Application, batch: Batch, *, nodes: Sequence[KubernetesObject], now: float) -> str:
    """Return why an application will have no ready pod. Empty if it will always have one."""
    pod = application.ready[0]
    entry = batch[pod["spec"]["nodeName"]]
    if not entry["drained"]:
        return "its pods are stopped without a drain"

    options = _replica_guard.GuardOptions.select(entry)
    budgets = [budget for budget in application.budgets if _drain_plan.covers(budget, pod)]
    if budgets and not _allow_all_evictions(budgets, len(application.ready)):
        return ""
    name = _replicas.find_workload(pod)
    if consent := options.explain_consent(name) if name else "":
        return consent

    if application.workload["spec"]["replicas"] == 1:
        claims = application.claims.get(pod["metadata"]["name"], ())
        if gap := _surge.explain_gap(application.workload, pod, claims, is_requested=options.surge):
            obstacle = _explain_immovable(application, pod, leaving=batch, nodes=nodes)
            reason = f"it has one replica, and {obstacle}" if obstacle else gap
            return f"{reason}. {WOULD_STOP}" if obstacle and options.leaving and not budgets else reason
        if _surge.would_evade(budgets, pod):
            return _replica_guard.BY_BUDGET
    elif budgets:
        return _replica_guard.BY_BUDGET

    stall = _find_stall(application, leaving=batch, nodes=nodes, now=now)
    if not stall:
        return ""
    stops = not stall.obstacle or (options.stops_at(stall.obstacle) and not budgets)
    return f"{stall.reason}. {WOULD_STOP}" if stops else stall.reason


def _allow_all_evictions(budgets: Sequence[KubernetesObject], count: int) -> bool:
    """The API refuses each eviction of a pod that has two budgets."""
    return len(budgets) == 1 and (budgets[0].get("status") or {}).get("disruptionsAllowed", 0) >= count


def _find_stall(
    application: Application, *, leaving: Collection[str], nodes: Sequence[KubernetesObject], now: float
) -> Optional[_replicas.Stall]:
    # The last ready pod is not evicted, so only one of the others can take over.
    if len(application.ready) == 1 and application.workload["spec"]["replicas"] > 1:
        return _replicas.find_stall(application.workload, application.others, now=now)
    reasons = [_explain_immovable(application, pod, leaving=leaving, nodes=nodes) for pod in application.ready]
    return _replicas.Stall(reasons[0], obstacle=_replicas.NO_NODE) if all(reasons) else None


def _explain_immovable(
    application: Application, pod: KubernetesObject, *, leaving: Collection[str], nodes: Sequence[KubernetesObject]
) -> str:
    """Return why no other node takes a pod."""
    candidates = [node for node in nodes if node["metadata"]["name"] not in leaving and _placement.accepts(node, pod)]
    if not candidates or _placement.bypasses_scheduler(application.workload):
        return _replica_guard.NO_OTHER_NODE
    for claim in application.claims.get(pod["metadata"]["name"], ()):
        volume = application.volumes.get(claim["spec"].get("volumeName", ""))
        if not any(_placement.has_volume(node, volume) for node in candidates):
            return f"no other node has the volume of its PVC {claim['metadata']['name']}"
    return ""
