# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a restore waits for, because programs that kept running still have the
former state.

Their watches have failed while the API was down, so client-go has increased its pause to 30 to 60 seconds. After one
such pause it learns that its
resource version is gone, and after a second one it lists again.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import Optional

from .._timestamp import parse_api_time
from ._model import KubernetesObject

CATCH_UP_SECONDS = 120
"""After so long, a program that was not restarted has listed again."""


def is_ready(node_or_pod: KubernetesObject) -> bool:
    """Return whether a Node or a pod is ready."""
    conditions = (node_or_pod.get("status") or {}).get("conditions") or ()
    return any(condition["type"] == "Ready" and condition["status"] == "True" for condition in conditions)


def find_stranded_pods(pods: Iterable[KubernetesObject], *, nodes: Collection[str]) -> list[KubernetesObject]:
    """Return the pods of Deployments on these nodes. Kubernetes would replace them only after five minutes."""
    return [pod for pod in _drop_terminating(pods) if pod["spec"].get("nodeName") in nodes and _has_replica_set(pod)]


def _has_replica_set(pod: KubernetesObject) -> bool:
    owners = pod["metadata"].get("ownerReferences") or ()
    return any(owner["kind"] == "ReplicaSet" for owner in owners)


def is_replacing(pods: Sequence[KubernetesObject], *, replicas: int, since: float) -> bool:
    """Return whether a Deployment lacks a pod, or one that was created since a time is not ready."""
    live = _drop_terminating(pods)
    return len(live) < replicas or not all(is_ready(pod) for pod in live if _get_creation_time(pod) >= since)


def choose_next_restart(
    pods: Sequence[KubernetesObject], *, lagging: Collection[str], replicas: int, since: float
) -> Optional[KubernetesObject]:
    """Return the pod of a Deployment to delete now.

    None while the last one is being replaced, or if it is the only one of several that is ready.

    Args:
        pods: all its pods.
        lagging: the names of those that do not follow the API.
        replicas: the number that it should have.
        since: a pod that was created since then has never seen the former state.
    """
    live = _drop_terminating(pods)
    if is_replacing(pods, replicas=replicas, since=since):
        return None
    ready_pods = [pod for pod in live if is_ready(pod)]
    if len(live) > 1 and len(ready_pods) < 2:
        return None
    for pod in live:
        if pod["metadata"]["name"] in lagging and _get_creation_time(pod) < since:
            return pod
    return None


def _drop_terminating(pods: Iterable[KubernetesObject]) -> list[KubernetesObject]:
    return [pod for pod in pods if not pod["metadata"].get("deletionTimestamp")]


def _get_creation_time(pod: KubernetesObject) -> float:
    return parse_api_time(pod["metadata"]["creationTimestamp"])
