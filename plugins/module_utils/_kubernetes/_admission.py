# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the running pods that kubelet would kill at its restart.

A kubelet that starts admits all its pods again, and fails those that it rejects, whatever their PodDisruptionBudgets
say. The rules are in pkg/kubelet/lifecycle/predicate.go and pkg/kubelet/eviction of Kubernetes. Requests, host ports
and sysctls are not judged: the same settings of kubelet have admitted them before, and none can change unnoticed.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Optional

from . import _client, _placement, _readiness
from ._model import KubernetesObject

MIRROR = "kubernetes.io/config.mirror"
OS_LABEL = "kubernetes.io/os"
CRITICAL_PRIORITY = 2_000_000_000
MEMORY_PRESSURE_TAINT = {"key": "node.kubernetes.io/memory-pressure", "effect": "NoSchedule"}


def read_rejected_pods(client: _client.Client, node: KubernetesObject) -> Optional[dict[str, str]]:
    """Return L(find_rejected_pods) for the pods of a Node. None if the API does not list them."""
    query = _client.select_by_field("spec.nodeName", node["metadata"]["name"])
    try:
        return find_rejected_pods(node, _client.iterate_objects(client, _client.PODS.path(), query=query))
    except _client.KubernetesError:
        return None


def find_rejected_pods(node: KubernetesObject, pods: Iterable[KubernetesObject]) -> dict[str, str]:
    """Return why kubelet would reject each pod, by NAMESPACE/NAME. Only pods that a drain would move count."""
    rejected = {}
    for pod in filter(_is_movable, pods):
        if reason := _explain_rejection(node, pod):
            rejected[f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"] = reason
    return rejected


def _is_movable(pod: KubernetesObject) -> bool:
    metadata = pod["metadata"]
    owners = [(owner["apiVersion"], owner["kind"]) for owner in metadata.get("ownerReferences") or []]
    stays = ("apps/v1", "DaemonSet") in owners or MIRROR in (metadata.get("annotations") or {})
    ends = metadata.get("deletionTimestamp") or (pod.get("status") or {}).get("phase") in ("Succeeded", "Failed")
    return not stays and not ends


def _explain_rejection(node: KubernetesObject, pod: KubernetesObject) -> str:
    if not _placement.selects(pod, node):
        return "no longer matches the labels of its node"
    if (pod["metadata"].get("labels") or {}).get(OS_LABEL, "linux") != "linux":
        return f"has another {OS_LABEL} label than its node"
    for taint in (node.get("spec") or {}).get("taints") or []:
        if taint["effect"] == "NoExecute" and not _placement.tolerates_all(pod, [taint]):
            return f"does not tolerate the taint {taint['key']}"
    if pressure := _find_rejecting_pressure(node, pod):
        return f"is on a node with {pressure}"
    return ""


def _find_rejecting_pressure(node: KubernetesObject, pod: KubernetesObject) -> str:
    """Return the condition of the node under which kubelet does not admit the pod."""
    if (pod["spec"].get("priority") or 0) >= CRITICAL_PRIORITY:
        return ""
    conditions = ["DiskPressure", "PIDPressure"]
    is_best_effort = (pod.get("status") or {}).get("qosClass") == "BestEffort"
    if is_best_effort and not _placement.tolerates_all(pod, [MEMORY_PRESSURE_TAINT]):
        conditions.append("MemoryPressure")
    return next((name for name in conditions if _readiness.get_condition(node, name).get("status") == "True"), "")
