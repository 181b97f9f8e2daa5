# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a restore waits for, because programs that kept running still have the former state.

Their watches have failed while the API was down, so client-go has increased its pause to 30 to 60 seconds. After one such pause it learns that its
resource version is gone, and after a second one it lists again.
"""

from __future__ import annotations

import calendar
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, Optional

Object = Mapping[str, Any]

CATCH_UP_SECONDS = 120
"""After so long, a program that was not restarted has listed again."""


def is_ready(thing: Object) -> bool:
    """Whether a Node or a pod is ready."""
    return any(
        one["type"] == "Ready" and one["status"] == "True"
        for one in (thing.get("status") or {}).get("conditions") or ()
    )


def stranded(pods: Iterable[Object], *, nodes: Collection[str]) -> list[Object]:
    """The pods of Deployments on these nodes. Kubernetes would replace them only after five minutes."""
    return [
        pod
        for pod in _live(pods)
        if pod["spec"].get("nodeName") in nodes
        and any(owner["kind"] == "ReplicaSet" for owner in pod["metadata"].get("ownerReferences") or ())
    ]


def is_replacing(pods: Sequence[Object], *, replicas: int, since: float) -> bool:
    """Whether a Deployment lacks a pod, or one that was created since a time is not ready."""
    live = _live(pods)
    return len(live) < replicas or not all(is_ready(pod) for pod in live if _created(pod) >= since)


def next_restart(pods: Sequence[Object], *, lagging: Collection[str], replicas: int, since: float) -> Optional[Object]:
    """The pod of a Deployment to delete now. None while the last one is being replaced, or if it is the only one of several that is ready.

    Args:
        pods: all its pods.
        lagging: the names of those that do not follow the API.
        replicas: the number that it should have.
        since: a pod that was created since then has never seen the former state.
    """
    live = _live(pods)
    if is_replacing(pods, replicas=replicas, since=since) or (len(live) > 1 and sum(map(is_ready, live)) < 2):
        return None
    return next((pod for pod in live if pod["metadata"]["name"] in lagging and _created(pod) < since), None)


def _live(pods: Iterable[Object]) -> list[Object]:
    return [pod for pod in pods if not pod["metadata"].get("deletionTimestamp")]


def _created(pod: Object) -> float:
    return calendar.timegm(time.strptime(pod["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%SZ"))
