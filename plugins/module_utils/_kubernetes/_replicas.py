# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the workload of a pod, and judges whether another replica will become ready."""

from __future__ import annotations

import dataclasses
import fnmatch
import re
from collections.abc import Collection, Iterable, Sequence
from typing import Optional

from .._timestamp import parse_api_time
from . import _client, _readiness
from ._model import KubernetesObject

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

OBJECT_NAME = re.compile(r"[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?")
"""The API does not check the names with which a pod refers to its owners and claims."""
HASH_VALUE = re.compile(r"[a-z0-9]{1,63}")

BROKEN_SECONDS = 600
"""A pod that has not become ready or terminated for so long is not about to. It is broken, or a standby."""

NO_NODE = "no node"
QUOTA = "quota"
SAME_NODE = "same node"


@dataclasses.dataclass(frozen=True)
class Workload:
    """The name of a Deployment, or of another controller of pods. Only the kinds in L(RESOURCES) have a path."""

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

    def matches(self, patterns: Iterable[str]) -> bool:
        """Return whether one of some patterns, such as C(shop/web) or C(shop/*), names it."""
        return any(fnmatch.fnmatchcase(f"{self.namespace}/{self.name}", pattern) for pattern in patterns)

    @property
    def path(self) -> _client.ApiPath:
        return RESOURCES[self.kind].path(name=self.name, namespace=self.namespace)


@dataclasses.dataclass(frozen=True)
class Stall:
    """Why a workload gets no further ready pod.

    Attributes:
        reason: for messages.
        is_final: whether it stays until a person acts, so that waiting is useless.
        obstacle: L(NO_NODE), L(QUOTA) or L(SAME_NODE), if no other pod can start elsewhere. Empty if one could.
    """

    reason: str
    is_final: bool = False
    obstacle: str = ""


def find_workload(pod: KubernetesObject) -> Optional[Workload]:
    """Return the workload of which a pod is a replica. None for pods of DaemonSets, Jobs and operators."""
    metadata = pod["metadata"]
    owner = find_controller(pod) or find_former_controller(pod)
    # Operators have kinds of the same names in other groups.
    if owner.get("apiVersion") != "apps/v1" or owner["kind"] not in ("ReplicaSet", "StatefulSet"):
        return None
    kind, name = owner["kind"], owner["name"]
    template_hash = get_released_hash(pod) or (metadata.get("labels") or {}).get(TEMPLATE_HASH)
    if kind == "ReplicaSet" and template_hash and name.endswith(f"-{template_hash}"):
        kind, name = "Deployment", name.removesuffix(f"-{template_hash}")
    return Workload(kind, metadata["namespace"], name) if OBJECT_NAME.fullmatch(name) else None


def find_controller(pod: KubernetesObject) -> KubernetesObject:
    """Return the reference to the controller of a pod. Empty if it has none."""
    owners = pod["metadata"].get("ownerReferences") or []
    return next((owner for owner in owners if owner.get("controller")), {})


def find_former_controller(pod: KubernetesObject) -> KubernetesObject:
    """Return the reference to the ReplicaSet out of which a drain has taken a pod. Empty for all other pods.

    Anybody can write the annotation. So it counts only on a pod that looks as a drain leaves it.
    """
    metadata = pod["metadata"]
    template_hash = (metadata.get("annotations") or {}).get(RELEASED, "")
    if not HASH_VALUE.fullmatch(template_hash) or TEMPLATE_HASH in (metadata.get("labels") or {}):
        return {}
    if find_controller(pod):
        return {}
    for owner in metadata.get("ownerReferences") or []:
        is_replica_set = (owner["apiVersion"], owner["kind"]) == ("apps/v1", "ReplicaSet")
        if is_replica_set and owner["name"].endswith(f"-{template_hash}"):
            return dict(owner)
    return {}


def get_released_hash(pod: KubernetesObject) -> str:
    """Return the label that a drain has removed to take a pod out of its ReplicaSet. Empty for all other pods."""
    return str(pod["metadata"]["annotations"][RELEASED]) if find_former_controller(pod) else ""


def is_ready(pod: KubernetesObject) -> bool:
    if pod["metadata"].get("deletionTimestamp"):
        return False
    return _readiness.get_condition(pod, "Ready").get("status") == "True"


def is_available(pod: KubernetesObject, workload: KubernetesObject, *, now: float) -> bool:
    """Return whether a ready pod has been so for the C(minReadySeconds) of its workload."""
    seconds = workload["spec"].get("minReadySeconds")
    if not seconds:
        return True
    ready_since = _readiness.get_condition(pod, "Ready").get("lastTransitionTime")
    return bool(ready_since and now >= parse_api_time(ready_since) + seconds)


def is_unschedulable(pod: KubernetesObject) -> bool:
    # The scheduler nominates the node on which it preempts other pods.
    is_refused = _readiness.get_condition(pod, "PodScheduled").get("reason") == "Unschedulable"
    return is_refused and not pod["status"].get("nominatedNodeName")


def count_replicas(workload: KubernetesObject) -> tuple[int, int]:
    """Return how many pods of a workload are ready, and how many it is to have."""
    status = workload.get("status") or {}
    if "desiredNumberScheduled" in status:
        return status.get("numberReady", 0), status["desiredNumberScheduled"]
    return status.get("readyReplicas", 0), workload["spec"].get("replicas", 0)


def find_stall(
    workload: KubernetesObject, others: Iterable[KubernetesObject], *, now: float, unplaceable: Collection[str] = ()
) -> Optional[Stall]:
    """Return what keeps a workload from getting a further ready pod. None if one is on its way.

    Args:
        workload: the object of the workload.
        others: its pods that are not ready, and those that have come back to a drained node.
        now: the time in seconds since the epoch.
        unplaceable: the names of those that no node suits.
    """
    candidates = [pod for pod in others if _takes_a_place(pod, workload)]
    found = [_find_pod_stall(pod, now=now, unplaceable=unplaceable) for pod in candidates]
    stalls = [stall for stall in found if stall]
    if len(stalls) < len(candidates):
        return None
    # Any error sets this condition, and it stays until the next attempt. A webhook returns, and pods free their quota.
    failure = _readiness.get_condition(workload, "ReplicaFailure")
    if failure.get("status") == "True":
        message = failure.get("message", "").rstrip(".")
        return Stall(f"no new pod can be created: {message}", obstacle=QUOTA if "exceeded quota" in message else "")
    if not stalls:
        return None
    is_final = all(stall.is_final for stall in stalls) and not _will_create_pod(workload, candidates)
    # A pod that has a node and fails there shows what would become of the next one.
    worst = min(stalls, key=lambda stall: bool(stall.obstacle))
    return dataclasses.replace(worst, is_final=is_final)


def _takes_a_place(pod: KubernetesObject, workload: KubernetesObject) -> bool:
    """Return whether a pod counts as a replica. A StatefulSet needs the name of a terminating pod for the next one."""
    if pod["metadata"].get("deletionTimestamp"):
        return "podManagementPolicy" in workload["spec"]
    return (pod.get("status") or {}).get("phase") not in ("Succeeded", "Failed")


def _will_create_pod(workload: KubernetesObject, stuck: Sequence[KubernetesObject]) -> bool:
    """Return whether a workload with one ready pod and these others still has a pod to create."""
    spec = workload["spec"]
    if spec.get("podManagementPolicy") == "OrderedReady":
        first_pod = f"{workload['metadata']['name']}-{(spec.get('ordinals') or {}).get('start', 0)}"
        if any(pod["metadata"]["name"] == first_pod for pod in stuck):
            return False
    return bool(len(stuck) + 1 < spec["replicas"])


def _find_pod_stall(pod: KubernetesObject, *, now: float, unplaceable: Collection[str]) -> Optional[Stall]:
    metadata = pod["metadata"]
    name = metadata["name"]
    if metadata.get("deletionTimestamp"):
        is_broken = now > parse_api_time(metadata["deletionTimestamp"]) + BROKEN_SECONDS
        return Stall(f"its pod {name} does not terminate", is_final=True) if is_broken else None
    if is_ready(pod):
        return Stall(
            f"its new pod {name} ignores the cordon, and runs on a drained node", is_final=True, obstacle=SAME_NODE
        )

    scheduled = _readiness.get_condition(pod, "PodScheduled")
    if is_unschedulable(pod):
        verdict = scheduled.get("message", "").partition(". ")[0]
        reason = f"no node takes its pod {name} ({verdict.rstrip('.')})"
        return Stall(reason, is_final=name in unplaceable, obstacle=NO_NODE)

    condition = _readiness.get_condition(pod, "Ready") or scheduled
    changed = condition.get("lastTransitionTime") or metadata["creationTimestamp"]
    if pod["spec"].get("nodeName") and now > parse_api_time(changed) + BROKEN_SECONDS:
        return Stall(f"its pod {name} has not been ready since {changed}", is_final=True)
    return None
