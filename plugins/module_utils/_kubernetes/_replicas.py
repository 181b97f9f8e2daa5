# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workload of a pod, and judges whether another replica will become ready."""

from __future__ import annotations

import calendar
import dataclasses
import time
from collections.abc import Iterable
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _readiness
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._model import KubernetesObject

RESOURCES = {
    "Deployment": _client.DEPLOYMENTS,
    "StatefulSet": _client.Resource("/apis/apps/v1", "statefulsets", namespaced=True),
    "ReplicaSet": _client.Resource("/apis/apps/v1", "replicasets", namespaced=True),
    "DaemonSet": _client.DAEMON_SETS,
}

TEMPLATE_HASH = "pod-template-hash"
"""The label by which the ReplicaSet of a Deployment selects its pods. Its value ends the name of the ReplicaSet."""
RELEASED = "quorate.io/released-template-hash"
"""Annotation of a pod that a drain has taken out of its ReplicaSet. It has the value of the label."""

LATE_END_SECONDS = 30
"""A pod that is still there so long after its grace period has a dead kubelet, or a finalizer."""
BROKEN_SECONDS = 600
"""A pod that has not been ready for so long is not starting. It is broken, or a standby."""
SCHEDULER_SECONDS = 15
"""After an uncordon, the scheduler needs up to 10 s to try a pending pod again."""


@dataclasses.dataclass(frozen=True)
class Workload:
    """The name of a Deployment, or of another object in L(RESOURCES)."""

    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"

    @classmethod
    def parse(cls, text: str) -> Workload:
        kind, _space, place = text.partition(" ")
        namespace, _slash, name = place.partition("/")
        return cls(kind, namespace, name)

    @property
    def path(self) -> _client.ApiPath:
        return RESOURCES[self.kind].path(name=self.name, namespace=self.namespace)


def find_workload(pod: KubernetesObject) -> Optional[Workload]:
    """Return the workload of which a pod is a replica. None for pods of DaemonSets, Jobs and operators."""
    metadata = pod["metadata"]
    template_hash = get_released_hash(pod) or (metadata.get("labels") or {}).get(TEMPLATE_HASH)
    for owner in metadata.get("ownerReferences") or []:
        # Operators have kinds of the same names in other groups.
        if owner.get("apiVersion") != "apps/v1" or not (owner.get("controller") or get_released_hash(pod)):
            continue
        if owner["kind"] == "ReplicaSet" and template_hash:
            return Workload("Deployment", metadata["namespace"], owner["name"].removesuffix(f"-{template_hash}"))
        if owner["kind"] in ("ReplicaSet", "StatefulSet"):
            return Workload(owner["kind"], metadata["namespace"], owner["name"])
    return None


def get_released_hash(pod: KubernetesObject) -> str:
    """Return the label that a drain has removed to take a pod out of its ReplicaSet. Empty for all other pods."""
    return str((pod["metadata"].get("annotations") or {}).get(RELEASED, ""))


def is_ready(pod: KubernetesObject) -> bool:
    if pod["metadata"].get("deletionTimestamp"):
        return False
    return _readiness.get_condition(pod, "Ready").get("status") == "True"


def count_replicas(workload: KubernetesObject) -> tuple[int, int]:
    """Return how many pods of a workload are ready, and how many it is to have."""
    status = workload.get("status") or {}
    if "desiredNumberScheduled" in status:
        return status.get("numberReady", 0), status["desiredNumberScheduled"]
    return status.get("readyReplicas", 0), workload["spec"].get("replicas", 0)


def explain_no_replacement(
    workload: KubernetesObject, others: Iterable[KubernetesObject], *, now: float, since: float
) -> str:
    """Return why no further replica of a workload will become ready. Empty if one may.

    Args:
        workload: the object of the workload.
        others: its pods that are not ready.
        now: the time in seconds since the epoch.
        since: when the drain began. Until just before, the node that a pending pod needs may have been cordoned.
    """
    unfinished = [pod for pod in others if (pod.get("status") or {}).get("phase") not in ("Succeeded", "Failed")]
    reasons = [_explain_stuck(pod, now=now, since=since) for pod in unfinished]
    if reasons:
        return reasons[0] if all(reasons) else ""
    failure = _readiness.get_condition(workload, "ReplicaFailure")
    if failure.get("status") == "True":
        return f"no new pod can be created: {failure.get('message', '').rstrip('.')}"
    return ""


def _explain_stuck(pod: KubernetesObject, *, now: float, since: float) -> str:
    metadata = pod["metadata"]
    name = metadata["name"]
    # Its replacement may need its name or its place.
    if metadata.get("deletionTimestamp"):
        is_late = now > _parse_time(metadata["deletionTimestamp"]) + LATE_END_SECONDS
        return f"its pod {name} does not terminate" if is_late else ""

    scheduled = _readiness.get_condition(pod, "PodScheduled")
    if scheduled.get("reason") == "Unschedulable":
        is_verdict_current = _parse_time(metadata["creationTimestamp"]) >= int(since) or now > since + SCHEDULER_SECONDS
        # The scheduler nominates the node on which it preempts other pods.
        if not is_verdict_current or pod["status"].get("nominatedNodeName"):
            return ""
        verdict = scheduled.get("message", "").partition(". ")[0]
        return f"no node takes its pod {name} ({verdict.rstrip('.')})"

    condition = _readiness.get_condition(pod, "Ready") or scheduled
    changed = condition.get("lastTransitionTime") or metadata["creationTimestamp"]
    if now > _parse_time(changed) + BROKEN_SECONDS:
        return f"its pod {name} has not been ready since {changed}"
    return ""


def _parse_time(timestamp: str) -> int:
    return calendar.timegm(time.strptime(timestamp, "%Y-%m-%dT%H:%M:%SZ"))
