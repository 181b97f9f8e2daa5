# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds where pods are stuck on their way: at their controller, the scheduler, a volume or the runtime.

What an application gets wrong by itself, such as its image or a crash, is left to _applications.py.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import NamedTuple

from .._kubernetes import _readiness
from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time
from . import _reader
from ._model import Symptom, attach_object, format_name, get_creation_time, get_field, is_terminating
from ._reader import Listing, ProbeContext

UNSCHEDULED = Listing("/api/v1", "pods", fields="spec.nodeName=,status.phase=Pending", page=200)
WITHOUT_ADDRESS = Listing(
    "/api/v1", "pods", fields="spec.nodeName!=,status.podIP=,status.phase!=Succeeded,status.phase!=Failed", page=200
)
"""A pod gets its address with its sandbox. After a reboot it has none, although its phase is still Running."""
ENDED = Listing(
    "/api/v1",
    "pods",
    fields="spec.restartPolicy=Always,status.phase!=Pending,status.phase!=Running,status.phase!=Unknown",
    labels="!pod-template-hash,!controller-revision-hash",
    page=200,
)
"""Pods that were meant to run for ever.

A shutdown leaves thousands of such pods of Deployments, StatefulSets and DaemonSets. Their labels keep them out.
"""

CREATION_SECONDS = 60
QUEUE_SECONDS = 300
"""Time for a controller or the scheduler to work off a burst, and for an autoscaler to add a node."""
SANDBOX_SECONDS = 10
"""kubelet tries again after about this time. A single failure is usual while a node starts."""
EVENT_SECONDS = 360
"""kubelet reports a lasting failure only every five minutes."""

NO_ROOM = re.compile(r"Insufficient (cpu|memory|ephemeral-storage)|Too many pods")
FAULT_OF_POD = re.compile(
    r"sysctl|/proc/sys/|no runtime for|memory limit too low|OOM-killed|network-attachment-definition", re.IGNORECASE
)
NOISE = re.compile(
    r'^\(combined from similar events\): |Failed to create pod sandbox: |rpc error: code = \w+ desc = | "[0-9a-f]{64}"'
)


class _EventSummary(NamedTuple):
    """The Events of one object that have the same reason. C(message) is that of the last one."""

    first_time: float
    last_time: float
    message: str


_NO_EVENTS = _EventSummary(first_time=0.0, last_time=0.0, message="")


def _list_active(context: ProbeContext, listing: Listing) -> list[KubernetesObject]:
    return [obj for obj in context.list_objects(listing) if not is_terminating(obj)]


def _summarize_events(context: ProbeContext, reason: str) -> dict[str, _EventSummary]:
    """Return the Events with a reason, by the UID of their object."""
    summaries: dict[str, _EventSummary] = {}
    events = context.list_objects(_reader.select_events(reason))
    for event in sorted(events, key=lambda event: parse_api_time(event.get("lastTimestamp"))):
        uid = get_field(event, "involvedObject", "uid")
        last_time = parse_api_time(event.get("lastTimestamp"))
        first_time = parse_api_time(event.get("firstTimestamp")) or last_time
        if uid in summaries:
            first_time = min(first_time, summaries[uid].first_time)
        summaries[uid] = _EventSummary(first_time, last_time, event.get("message", ""))
    return summaries


def probe_controllers(context: ProbeContext) -> Iterator[Symptom]:
    """Find workloads whose pods are refused. It is serious if the controller manager has not even processed one."""
    yield from _check_deployments(context)
    yield from _check_stateful_and_daemon_sets(context)


def _check_deployments(context: ProbeContext) -> Iterator[Symptom]:
    for deployment in _list_active(context, _reader.DEPLOYMENTS):
        subject = f"Deployment {format_name(deployment)}"
        failure = _readiness.get_condition(deployment, "ReplicaFailure")
        is_refused = failure.get("status") == "True" and failure.get("reason") == "FailedCreate"
        failed_at = parse_api_time(failure.get("lastTransitionTime"))
        created_at = get_creation_time(deployment)
        if is_refused and context.now - failed_at > CREATION_SECONDS:
            symptom = Symptom(subject, failure.get("message", ""), since=failed_at)
            yield attach_object(symptom, "deployment", deployment)
        elif not _is_processed(deployment) and context.now - created_at > QUEUE_SECONDS:
            symptom = Symptom(subject, "the controller manager has not processed it", is_serious=True, since=created_at)
            yield attach_object(symptom, "deployment", deployment)


def _check_stateful_and_daemon_sets(context: ProbeContext) -> Iterator[Symptom]:
    """Search the Events, because these kinds have no condition for refused pods."""
    incomplete = list(_find_incomplete_sets(context))
    if not incomplete:
        return
    failures = _summarize_events(context, "FailedCreate")
    successes = _summarize_events(context, "SuccessfulCreate")
    for kind, workload in incomplete:
        uid = workload["metadata"]["uid"]
        failure = failures.get(uid)
        if failure is None:
            continue
        has_recovered = successes.get(uid, _NO_EVENTS).last_time > failure.last_time
        if context.now - failure.first_time > CREATION_SECONDS and not has_recovered:
            symptom = Symptom(f"{kind} {format_name(workload)}", failure.message, since=failure.first_time)
            yield attach_object(symptom, kind.lower(), workload)


def _find_incomplete_sets(context: ProbeContext) -> Iterator[tuple[str, KubernetesObject]]:
    """Yield each StatefulSet and DaemonSet that may lack pods, with its kind."""
    for stateful_set in _list_active(context, _reader.STATEFUL_SETS):
        existing = get_field(stateful_set, "status", "replicas") or 0
        wanted = get_field(stateful_set, "spec", "replicas") or 0
        if existing < wanted or not _is_processed(stateful_set):
            yield "StatefulSet", stateful_set
    for daemon_set in _list_active(context, _reader.DAEMON_SETS):
        existing = get_field(daemon_set, "status", "currentNumberScheduled") or 0
        wanted = get_field(daemon_set, "status", "desiredNumberScheduled") or 0
        if existing < wanted or not _is_processed(daemon_set):
            yield "DaemonSet", daemon_set


def _is_processed(workload: KubernetesObject) -> bool:
    return bool(get_field(workload, "status", "observedGeneration"))


def probe_scheduling(context: ProbeContext) -> Iterator[Symptom]:
    """Find pods for which no node has room. It is serious if the scheduler has not even processed one."""
    unprocessed = []
    for pod in _list_active(context, UNSCHEDULED):
        scheduled = _readiness.get_condition(pod, "PodScheduled")
        since = parse_api_time(scheduled.get("lastTransitionTime")) or get_creation_time(pod)
        if context.now - since <= QUEUE_SECONDS:
            continue
        if not scheduled and pod["spec"].get("schedulerName") == "default-scheduler":
            unprocessed.append(pod)
        elif NO_ROOM.search(scheduled.get("message", "")):
            cause = scheduled["message"].partition(" preemption: ")[0]
            yield attach_object(Symptom(format_name(pod), cause, since=since), "pod", pod)
    if not unprocessed:
        return
    # The scheduler sets no condition for ten minutes while it waits for a volume that it has asked for.
    requested = {format_name(claim) for claim in _list_pending_claims(context) if _has_selected_node(claim)}
    for pod in unprocessed:
        if requested.isdisjoint(_list_claim_names(pod)):
            cause = "the scheduler has not processed it"
            symptom = Symptom(format_name(pod), cause, is_serious=True, since=get_creation_time(pod))
            yield attach_object(symptom, "pod", pod)


def _has_selected_node(claim: KubernetesObject) -> bool:
    return bool(get_field(claim, "metadata", "annotations", _reader.SELECTED_NODE))


def _list_claim_names(pod: KubernetesObject) -> Iterator[str]:
    """Yield the claims of a pod, as C(NAMESPACE/NAME)."""
    for volume in pod["spec"].get("volumes") or []:
        if "persistentVolumeClaim" in volume:
            yield f"{pod['metadata']['namespace']}/{volume['persistentVolumeClaim']['claimName']}"
        elif "ephemeral" in volume:
            yield f"{format_name(pod)}-{volume['name']}"


def _list_pending_claims(context: ProbeContext) -> list[KubernetesObject]:
    claims = context.list_objects(_reader.CLAIMS)
    return [claim for claim in claims if claim["status"].get("phase") == "Pending" and not is_terminating(claim)]


def probe_volumes(context: ProbeContext) -> Iterator[Symptom]:
    """Find claims that get no volume. One that only waits for its first pod is healthy."""
    claims = _list_pending_claims(context)
    claims = [claim for claim in claims if context.now - get_creation_time(claim) > CREATION_SECONDS]
    if not claims:
        return
    awaited = {name for pod in _list_active(context, UNSCHEDULED) for name in _list_claim_names(pod)}
    failures = _summarize_events(context, "ProvisioningFailed")
    unexplained = []
    for claim in claims:
        is_awaited = format_name(claim) in awaited
        failure = failures.get(claim["metadata"]["uid"])
        if failure is None:
            # To fill a volume from a source may take hours.
            if is_awaited and not claim["spec"].get("dataSourceRef"):
                unexplained.append(claim)
            continue
        is_lasting = context.now - failure.first_time > CREATION_SECONDS
        is_recent = context.now - failure.last_time < EVENT_SECONDS
        if is_lasting and (is_awaited or is_recent):
            yield _build_claim_symptom(claim, failure)
    # No provisioner answers, or the claim has no StorageClass.
    for reason in ("ExternalProvisioning", "FailedBinding") if unexplained else ():
        waits = _summarize_events(context, reason)
        for claim in unexplained:
            wait = waits.get(claim["metadata"]["uid"])
            if wait and context.now - wait.first_time > QUEUE_SECONDS:
                yield _build_claim_symptom(claim, wait)


def _build_claim_symptom(claim: KubernetesObject, events: _EventSummary) -> Symptom:
    symptom = Symptom(format_name(claim), NOISE.sub("", events.message).rstrip("."), since=events.first_time)
    return attach_object(symptom, "persistentvolumeclaim", claim)


def probe_ended_pods(context: ProbeContext) -> Iterator[Symptom]:
    """Find pods without a controller that kubelet has ended for good, as it does in a graceful shutdown."""
    for pod in _list_active(context, ENDED):
        if any(owner.get("controller") for owner in pod["metadata"].get("ownerReferences") or []):
            continue
        disruption = _readiness.get_condition(pod, "DisruptionTarget")
        cause = pod["status"].get("message") or disruption.get("message") or "kubelet has stopped it, as in a shutdown"
        since = parse_api_time(disruption.get("lastTransitionTime"))
        yield attach_object(Symptom(format_name(pod), cause.rstrip(". "), since=since), "pod", pod)


def probe_sandboxes(context: ProbeContext) -> Iterator[Symptom]:
    """Find pods whose sandbox fails again and again. It is serious unless the pod asks for something impossible."""
    waiting_pods = [pod for pod in _list_active(context, WITHOUT_ADDRESS) if _is_sandbox_overdue(context, pod)]
    if not waiting_pods:
        return
    failures = _summarize_events(context, "FailedCreatePodSandBox")
    failing_pods = [pod for pod in waiting_pods if pod["metadata"]["uid"] in failures]
    if not failing_pods:
        return
    # While it pulls an image, kubelet may not report the sandbox that it has got in the end.
    pulls = _summarize_events(context, "Pulling")
    for pod in failing_pods:
        uid = pod["metadata"]["uid"]
        failure = failures[uid]
        is_repeated = failure.last_time - failure.first_time >= SANDBOX_SECONDS
        is_recent = context.now - failure.last_time < EVENT_SECONDS
        has_recovered = pulls.get(uid, _NO_EVENTS).last_time >= failure.last_time
        if is_repeated and is_recent and not has_recovered:
            symptom = Symptom(
                subject=format_name(pod),
                cause=NOISE.sub("", failure.message),
                is_serious=not FAULT_OF_POD.search(failure.message),
                node=pod["spec"]["nodeName"],
                since=failure.first_time,
            )
            yield attach_object(symptom, "pod", pod)


def _is_sandbox_overdue(context: ProbeContext, pod: KubernetesObject) -> bool:
    if _readiness.get_condition(pod, "PodReadyToStartContainers").get("status") == "True":
        return False
    return context.now - get_creation_time(pod) >= SANDBOX_SECONDS
