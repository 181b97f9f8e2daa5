# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds where pods are stuck on their way: at their controller, the scheduler or the container runtime.

What an application gets wrong by itself, such as its image, its volumes or a crash, is no symptom of the cluster.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness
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

UNSCHEDULED = Listing("/api/v1", "pods", fields="spec.nodeName=,status.phase=Pending", page=200)
WITHOUT_ADDRESS = Listing(
    "/api/v1", "pods", fields="spec.nodeName!=,status.podIP=,status.phase!=Succeeded,status.phase!=Failed", page=200
)
"""A pod gets its address with its sandbox. After a reboot it has none, although its phase is still Running."""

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


def _created(thing: Thing) -> float:
    return seconds_of(thing["metadata"].get("creationTimestamp"))


def _living(things: Iterable[Thing]) -> Iterator[Thing]:
    return (one for one in things if not one["metadata"].get("deletionTimestamp"))


def _events(look: Look, reason: str) -> dict[str, tuple[float, float, str]]:
    """For the UID of each object with such Events: the first time, the last time and the last message."""
    found: dict[str, tuple[float, float, str]] = {}
    for event in sorted(look.objects(_reader.events(reason)), key=lambda one: seconds_of(one.get("lastTimestamp"))):
        uid, last = field(event, "involvedObject", "uid"), seconds_of(event.get("lastTimestamp"))
        first = seconds_of(event.get("firstTimestamp")) or last
        found[uid] = min(first, found.get(uid, (first,))[0]), last, event.get("message", "")
    return found


def controllers(look: Look) -> Iterator[Symptom]:
    """Workloads whose pods are refused. It is serious if the controller manager does not even look at one."""
    for one in _living(look.objects(_reader.DEPLOYMENTS)):
        failure = _readiness.condition(one, "ReplicaFailure")
        since = seconds_of(failure.get("lastTransitionTime"))
        if (
            failure.get("status") == "True"
            and failure.get("reason") == "FailedCreate"
            and look.now - since > CREATION_SECONDS
        ):
            yield about(
                Symptom(f"Deployment {called(one)}", failure.get("message", ""), since=since), "deployment", one
            )
        elif not field(one, "status", "observedGeneration") and look.now - _created(one) > QUEUE_SECONDS:
            cause = "the controller manager has not processed it"
            yield about(
                Symptom(f"Deployment {called(one)}", cause, is_serious=True, since=_created(one)), "deployment", one
            )
    # These have no condition for it.
    lacking = [
        (kind, one)
        for kind, listing, wanted, existing in (
            ("StatefulSet", _reader.STATEFUL_SETS, ("spec", "replicas"), "replicas"),
            ("DaemonSet", _reader.DAEMON_SETS, ("status", "desiredNumberScheduled"), "currentNumberScheduled"),
        )
        for one in _living(look.objects(listing))
        if (field(one, "status", existing) or 0) < (field(one, *wanted) or 0)
        or not field(one, "status", "observedGeneration")
    ]
    failures, successes = (_events(look, "FailedCreate"), _events(look, "SuccessfulCreate")) if lacking else ({}, {})
    for kind, one in lacking:
        first, last, message = failures.get(one["metadata"]["uid"], (look.now, 0.0, ""))
        if look.now - first > CREATION_SECONDS and last >= successes.get(one["metadata"]["uid"], (0.0, 0.0))[1]:
            yield about(Symptom(f"{kind} {called(one)}", message, since=first), kind.lower(), one)


def scheduling(look: Look) -> Iterator[Symptom]:
    """Pods for which no node has room. It is serious if the scheduler does not even look at one."""
    for pod in _living(look.objects(UNSCHEDULED)):
        scheduled = _readiness.condition(pod, "PodScheduled")
        since = seconds_of(scheduled.get("lastTransitionTime")) or _created(pod)
        if look.now - since <= QUEUE_SECONDS:
            continue
        if not scheduled and pod["spec"].get("schedulerName") == "default-scheduler":
            yield about(
                Symptom(called(pod), "the scheduler has not processed it", is_serious=True, since=since), "pod", pod
            )
        elif NO_ROOM.search(scheduled.get("message", "")):
            yield about(
                Symptom(called(pod), scheduled["message"].partition(" preemption: ")[0], since=since), "pod", pod
            )


def sandboxes(look: Look) -> Iterator[Symptom]:
    """Pods whose sandbox fails again and again. It is serious unless the pod itself asks for something impossible."""
    pods = [
        pod
        for pod in _living(look.objects(WITHOUT_ADDRESS))
        if _readiness.condition(pod, "PodReadyToStartContainers").get("status") != "True"
        and look.now - _created(pod) >= SANDBOX_SECONDS
    ]
    failures = _events(look, "FailedCreatePodSandBox") if pods else {}
    failing = [(pod, *failures[pod["metadata"]["uid"]]) for pod in pods if pod["metadata"]["uid"] in failures]
    # While it pulls an image, kubelet may not report the sandbox that it has got in the end.
    pulls = _events(look, "Pulling") if failing else {}
    for pod, first, last, message in failing:
        if (
            last - first >= SANDBOX_SECONDS
            and look.now - last < EVENT_SECONDS
            and last > pulls.get(pod["metadata"]["uid"], (0.0, 0.0))[1]
        ):
            symptom = Symptom(
                called(pod),
                NOISE.sub("", message),
                not FAULT_OF_POD.search(message),
                node=pod["spec"]["nodeName"],
                since=first,
            )
            yield about(symptom, "pod", pod)
