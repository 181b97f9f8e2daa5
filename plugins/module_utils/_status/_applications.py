# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds applications that should run, and have no ready pod.

A workload that is scaled to zero wants no pod, and the pods of a Job are meant to end. So these do not count.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Sequence

from .._kubernetes import _client, _readiness
from .._kubernetes._model import KubernetesObject
from .._smoke._objects import PREFIX as SMOKE_TEST_PREFIX
from .._timestamp import parse_api_time
from . import _reader
from ._model import Symptom, attach_object, format_name, get_field, is_terminating
from ._reader import Listing, ProbeContext

NOT_ENDED = "status.phase!=Succeeded,status.phase!=Failed"
OTHER_PODS = Listing(
    "/api/v1",
    "pods",
    fields=f"spec.restartPolicy=Always,{NOT_ENDED}",
    labels="!pod-template-hash,!controller-revision-hash",
    page=500,
)
"""The pods of operators, and those without a controller. The usual workloads count their ready pods themselves."""

MAX_EXPLAINED = 20
"""The cause needs a request for each workload. Further ones are reported without it."""
PODS_FOR_A_CAUSE = 10
NO_CAUSE = "its pods were not read"


def probe_applications(context: ProbeContext) -> Iterator[Symptom]:
    """The subject of a symptom is the application. Its object is a pod that shows the cause, if there is one."""
    for number, workload in enumerate(_find_workloads_without_ready_pod(context)):
        symptom = Symptom(f"{workload['kind']} {format_name(workload)}", NO_CAUSE)
        symptom = attach_object(symptom, workload["kind"].lower(), workload)
        selector = _readiness.build_pod_selector(workload)
        if selector and number < MAX_EXPLAINED:
            symptom = _add_cause(symptom, _read_pods(context, selector, namespace=symptom.namespace))
        yield symptom
    for subject, pods in _group_other_pods(context).items():
        if not any(_is_ready(pod) for pod in pods):
            yield _add_cause(Symptom(subject, NO_CAUSE), pods)


def _find_workloads_without_ready_pod(context: ProbeContext) -> Iterator[KubernetesObject]:
    for kind, listing in _reader.WORKLOADS.items():
        for workload in filter(_is_application, context.list_objects(listing)):
            wanted = get_field(workload, "spec", "replicas") or get_field(workload, "status", "desiredNumberScheduled")
            ready = get_field(workload, "status", "readyReplicas") or get_field(workload, "status", "numberReady")
            if wanted and not ready:
                # The items of a list have no kind.
                yield {**workload, "kind": kind}


def _group_other_pods(context: ProbeContext) -> dict[str, list[KubernetesObject]]:
    groups: dict[str, list[KubernetesObject]] = {}
    for pod in filter(_is_application, context.list_objects(OTHER_PODS)):
        # A queue may keep such a pod waiting on purpose.
        if not pod["spec"].get("schedulingGates"):
            groups.setdefault(_name_application(pod), []).append(pod)
    return groups


def _name_application(pod: KubernetesObject) -> str:
    """Name the controller of a pod, or the pod itself. A static pod belongs to its Node, which is no application."""
    for owner in pod["metadata"].get("ownerReferences") or []:
        if owner.get("controller") and owner["kind"] != "Node":
            return f"{owner['kind']} {pod['metadata']['namespace']}/{owner['name']}"
    return f"Pod {format_name(pod)}"


def _is_application(obj: KubernetesObject) -> bool:
    """Some pods of a smoke test are meant to stay Pending."""
    return not is_terminating(obj) and not obj["metadata"]["namespace"].startswith(SMOKE_TEST_PREFIX)


def _is_ready(pod: KubernetesObject) -> bool:
    return _readiness.get_condition(pod, "Ready").get("status") == "True"


def _read_pods(context: ProbeContext, selector: str, *, namespace: str) -> list[KubernetesObject]:
    path = _client.PODS.path(namespace=namespace)
    query = {"labelSelector": selector, "fieldSelector": NOT_ENDED}
    with context.reader.connect() as client:
        page = next(_client.list_pages(client, path, size=PODS_FOR_A_CAUSE, query=query))
    return [pod for pod in page.get("items") or [] if not is_terminating(pod)]


def _add_cause(symptom: Symptom, pods: Sequence[KubernetesObject]) -> Symptom:
    for pod in pods:
        if not _is_ready(pod):
            cause = _readiness.check_readiness({**pod, "kind": "Pod"}).reason
            # A policy that holds the pod, as in a copy of a cluster, says at the end what releases it.
            cause = cause.rpartition(" denied request: ")[2]
            since = parse_api_time(_readiness.get_condition(pod, "Ready").get("lastTransitionTime"))
            return attach_object(dataclasses.replace(symptom, cause=cause, since=since), "pod", pod)
    return dataclasses.replace(symptom, cause="its controller has started none")
