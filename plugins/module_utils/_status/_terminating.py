# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds objects that were deleted and do not go away."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time
from . import _reader
from ._model import Symptom, attach_object, format_name, get_field
from ._reader import Listing, ProbeContext

NAMESPACES = Listing("/api/v1", "namespaces", fields="status.phase=Terminating")
PODS = Listing("/api/v1", "pods", metadata_only=True)
WITH_FINALIZERS = {
    "PersistentVolumeClaim": _reader.CLAIMS,
    "PersistentVolume": Listing("/api/v1", "persistentvolumes", metadata_only=True),
    "ConfigMap": Listing("/api/v1", "configmaps", metadata_only=True),
    "Ingress": Listing("/apis/networking.k8s.io/v1", "ingresses", metadata_only=True),
    "Job": Listing("/apis/batch/v1", "jobs", metadata_only=True),
    "Service": _reader.SERVICES,
    "Deployment": _reader.DEPLOYMENTS,
    "StatefulSet": _reader.STATEFUL_SETS,
    "DaemonSet": _reader.DAEMON_SETS,
    "CustomResourceDefinition": _reader.CRDS,
}
"""No selector finds deleted objects, so each kind costs a list.

Other kinds show in the conditions of their namespace when that is deleted.
"""

HANG_SECONDS = 120
"""Counted from the end of the grace period."""
CONTENT_SECONDS = 3600
"""For an object that only waits for pods, which may have a long grace period."""
MAX_PODS = 10


def probe_terminating(context: ProbeContext) -> Iterator[Symptom]:
    """Find objects that hang in Terminating, and what they wait for."""
    for namespace in _select_overdue(context, context.list_objects(NAMESPACES)):
        cause = _explain_namespace(namespace, seconds=context.now - _get_deletion_time(namespace))
        if cause:
            yield _build_symptom("Namespace", namespace, cause)
    yield from _check_finalizers(context, "Node", context.nodes)
    for kind, listing in WITH_FINALIZERS.items():
        yield from _check_finalizers(context, kind, context.list_objects(listing))
    yield from _check_pods(context)


def _check_pods(context: ProbeContext) -> Iterator[Symptom]:
    pods = _select_overdue(context, context.list_objects(PODS))
    # A kubelet confirms the end of a pod by taking its grace period away.
    confirmed = [pod for pod in pods if not pod["metadata"].get("deletionGracePeriodSeconds")]
    unconfirmed = [pod["metadata"] for pod in pods if pod["metadata"].get("deletionGracePeriodSeconds")]
    yield from _check_finalizers(context, "Pod", confirmed)
    for metadata in context.take_first(MAX_PODS, unconfirmed, noun="pods that hang in Terminating"):
        pod = context.get(PODS, name=metadata["name"], namespace=metadata["namespace"])
        if pod:
            node = pod["spec"].get("nodeName", "")
            cause = f"the kubelet of {node} has not confirmed the end of its containers"
            yield _build_symptom("Pod", pod, cause, node=node)


def _check_finalizers(context: ProbeContext, kind: str, objects: Iterable[KubernetesObject]) -> Iterator[Symptom]:
    for obj in _select_overdue(context, objects):
        finalizers = obj["metadata"].get("finalizers")
        if finalizers == ["foregroundDeletion"] and context.now - _get_deletion_time(obj) <= CONTENT_SECONDS:
            continue
        if finalizers:
            yield _build_symptom(kind, obj, _describe_finalizers(finalizers))


def _explain_namespace(namespace: KubernetesObject, *, seconds: float) -> str:
    """Return why a deleted namespace still exists. Empty if it only waits for its content, and not for long."""
    problems = {}
    for condition in get_field(namespace, "status", "conditions") or []:
        if condition.get("status") == "True":
            problems[condition["type"]] = condition.get("message", "")
    remaining_content = problems.pop("NamespaceContentRemaining", "")
    if problems:
        messages = [*problems.values(), remaining_content]
        return "; ".join(message for message in messages if message)
    if remaining_content:
        return remaining_content if seconds > CONTENT_SECONDS else ""
    metadata_finalizers = namespace["metadata"].get("finalizers") or []
    spec_finalizers = get_field(namespace, "spec", "finalizers") or []
    return _describe_finalizers(metadata_finalizers + spec_finalizers)


def _get_deletion_time(obj: KubernetesObject) -> float:
    return parse_api_time(obj["metadata"].get("deletionTimestamp"))


def _select_overdue(context: ProbeContext, objects: Iterable[KubernetesObject]) -> list[KubernetesObject]:
    """Return the objects that should be gone by now, in the order of their deletion."""
    overdue = []
    for obj in objects:
        deleted_at = _get_deletion_time(obj)
        if deleted_at and context.now - deleted_at > HANG_SECONDS:
            overdue.append(obj)
    return sorted(overdue, key=_get_deletion_time)


def _build_symptom(kind: str, obj: KubernetesObject, cause: str, *, node: str = "") -> Symptom:
    symptom = Symptom(f"{kind} {format_name(obj)}", cause, node=node, since=_get_deletion_time(obj))
    return attach_object(symptom, kind.lower(), obj)


def _describe_finalizers(finalizers: Iterable[str]) -> str:
    return f"nothing removes the finalizer {', '.join(sorted(finalizers))}"
