# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds objects that were deleted and do not go away."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import (
    Symptom,
    Thing,
    about,
    called,
    field,
    seconds_of,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Listing, Look

NAMESPACES = Listing("/api/v1", "namespaces", fields="status.phase=Terminating")
PODS = Listing("/api/v1", "pods", metadata_only=True)
WITH_FINALIZERS = {
    "PersistentVolumeClaim": Listing("/api/v1", "persistentvolumeclaims", metadata_only=True),
    "PersistentVolume": Listing("/api/v1", "persistentvolumes", metadata_only=True),
    "ConfigMap": Listing("/api/v1", "configmaps", metadata_only=True),
    "Ingress": Listing("/apis/networking.k8s.io/v1", "ingresses", metadata_only=True),
    "Job": Listing("/apis/batch/v1", "jobs", metadata_only=True),
    "Service": _reader.SERVICES,
    "Deployment": _reader.DEPLOYMENTS,
    "StatefulSet": _reader.STATEFUL_SETS,
    "DaemonSet": _reader.DAEMON_SETS,
    "CustomResourceDefinition": _reader.DEFINITIONS,
}
"""No selector finds deleted objects, so each kind costs a list. Other kinds show in the conditions of their namespace when that is deleted."""

HANG_SECONDS = 120
"""Counted from the end of the grace period."""
CONTENT_SECONDS = 3600
"""For an object that only waits for pods, which may have a long grace period."""
MOST_PODS = 10


def _deleted(thing: Thing) -> float:
    return seconds_of(thing["metadata"].get("deletionTimestamp"))


def _overdue(look: Look, things: Iterable[Thing]) -> list[Thing]:
    return sorted((one for one in things if _deleted(one) and look.now - _deleted(one) > HANG_SECONDS), key=_deleted)


def _symptom(kind: str, thing: Thing, cause: str, *, node: str = "") -> Symptom:
    return about(Symptom(f"{kind} {called(thing)}", cause, node=node, since=_deleted(thing)), kind.lower(), thing)


def _waits_for(finalizers: Iterable[str]) -> str:
    return f"nothing removes the finalizer {', '.join(sorted(finalizers))}"


def terminating(look: Look) -> Iterator[Symptom]:
    """Objects that hang in Terminating, with what they wait for."""
    for namespace in _overdue(look, look.objects(NAMESPACES)):
        if cause := _cause_of_namespace(namespace, seconds=look.now - _deleted(namespace)):
            yield _symptom("Namespace", namespace, cause)
    yield from _held(look, "Node", look.nodes)
    for kind, listing in WITH_FINALIZERS.items():
        yield from _held(look, kind, look.objects(listing))
    # A kubelet confirms the end of a pod by taking its grace period away.
    pods = _overdue(look, look.objects(PODS))
    yield from _held(look, "Pod", (one for one in pods if not one["metadata"].get("deletionGracePeriodSeconds")))
    unconfirmed = (one for one in pods if one["metadata"].get("deletionGracePeriodSeconds"))
    for one in look.first(MOST_PODS, unconfirmed, noun="pods that hang in Terminating"):
        if pod := look.get(PODS, name=one["metadata"]["name"], namespace=one["metadata"]["namespace"]):
            node = pod["spec"].get("nodeName", "")
            yield _symptom("Pod", pod, f"the kubelet of {node} has not confirmed the end of its containers", node=node)


def _held(look: Look, kind: str, things: Iterable[Thing]) -> Iterator[Symptom]:
    for one in _overdue(look, things):
        finalizers = one["metadata"].get("finalizers")
        if finalizers and (finalizers != ["foregroundDeletion"] or look.now - _deleted(one) > CONTENT_SECONDS):
            yield _symptom(kind, one, _waits_for(finalizers))


def _cause_of_namespace(namespace: Thing, *, seconds: float) -> str:
    """Empty if the namespace only waits for its content, and not for long."""
    conditions = field(namespace, "status", "conditions") or []
    problems = {one["type"]: one.get("message", "") for one in conditions if one.get("status") == "True"}
    content = problems.pop("NamespaceContentRemaining", "")
    if problems:
        return "; ".join(filter(None, [*problems.values(), content]))
    if content:
        return content if seconds > CONTENT_SECONDS else ""
    return _waits_for(
        [*(namespace["metadata"].get("finalizers") or []), *(field(namespace, "spec", "finalizers") or [])]
    )
