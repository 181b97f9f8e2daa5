# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a Kubernetes object is ready, and if not, why."""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, Optional

from .._timestamp import parse_api_time


@dataclasses.dataclass(frozen=True)
class Readiness:
    """Readiness of an object, by its status.

    Attributes:
        ready: whether it is ready.
        reason: why it is not ready; empty if it is.
        terminal: whether waiting longer cannot help.
    """

    ready: bool
    reason: str = ""
    terminal: bool = False


READY = Readiness(True)
_STILL_STARTING = ("PodInitializing", "ContainerCreating")

NO_NETWORK = "NetworkPluginNotReady"
"""Every container runtime gives this reason while a node has no CNI configuration."""


def check_readiness(live: Mapping[str, Any]) -> Readiness:
    """Return the readiness of any object. Kinds without a useful status are ready as soon as they exist."""
    predicate = _PREDICATES.get(str(live.get("kind")))
    return predicate(live) if predicate else READY


def check_deletion(live: Optional[Mapping[str, Any]]) -> Readiness:
    """Return whether a deleted object is gone, and if not, which finalizers block that."""
    if live is None:
        return READY
    finalizers = (live["metadata"].get("finalizers") or []) + (_get_spec(live).get("finalizers") or [])
    problems = [
        str(entry.get("message"))
        for entry in _get_status(live).get("conditions") or []
        if entry.get("status") == "True"
    ]
    reason = "it still exists"
    if finalizers:
        reason += f", blocked by the finalizers {', '.join(finalizers)}"
    if live.get("kind") == "Namespace":
        reason = ": ".join([reason, *problems])
    return Readiness(False, reason)


def is_waited_for(kind: str) -> bool:
    """Return whether objects of this kind need time to become ready."""
    return kind in _PREDICATES


def get_condition(live: Mapping[str, Any], name: str) -> Mapping[str, Any]:
    """Return a condition of an object's status; empty if it is not reported."""
    for entry in _get_status(live).get("conditions") or []:
        if entry.get("type") == name:
            return dict(entry)
    return {}


def is_outdated(live: Mapping[str, Any], name: str, *, since: float) -> bool:
    """Return whether the last report of a condition is older than a time in seconds since the epoch.

    With 0 it never is.
    """
    # The API truncates times to whole seconds.
    return bool(since) and _get_last_heartbeat(live, name) < int(since)


def _get_last_heartbeat(live: Mapping[str, Any], name: str) -> float:
    """Return the time of the last report of a condition; 0 if unknown.

    A kubelet reports it when it starts, and rarely after that.
    """
    return parse_api_time(get_condition(live, name).get("lastHeartbeatTime"))


def find_condition_problem(live: Mapping[str, Any], name: str, *, since: float = 0, needs_network: bool = True) -> str:
    """Return why a condition is not true; empty if it is.

    Args:
        thing: the object.
        name: type of the condition.
        since: seconds since the epoch. The condition must have been reported since, because an unreachable node keeps
            its old status.
        needs_network: whether a Node has to have its pod network.
    """
    entry = get_condition(live, name)
    subject = f"{live.get('kind')} {(live.get('metadata') or {}).get('name')}"
    if entry.get("status") != "True" and (needs_network or NO_NETWORK not in (entry.get("message") or "")):
        return f"{subject} is not {name}: {explain_condition(entry, absent='this is not reported')}"
    if is_outdated(live, name, since=since):
        return f"{subject} has not reported since"
    return ""


def is_unavailable(live: Mapping[str, Any]) -> bool:
    """Return whether an object reports that it is not available, for example a Deployment whose pods do not run."""
    return get_condition(live, "Available").get("status") == "False"


def count_lacking_pods(live: Mapping[str, Any]) -> float:
    """Return how many pods of a Deployment or DaemonSet are not available in the newest version.

    Infinite if none is, and for other kinds.
    """
    status = _get_status(live)
    if live["kind"] == "DaemonSet":
        wanted = status.get("desiredNumberScheduled", 0)
        outdated = status.get("currentNumberScheduled", 0) - status.get("updatedNumberScheduled", 0)
        up_to_date = status.get("numberAvailable", 0) - outdated
    elif live["kind"] == "Deployment":
        wanted = _get_replicas(live)
        outdated = status.get("replicas", 0) - status.get("updatedReplicas", 0)
        up_to_date = status.get("availableReplicas", 0) - outdated
    else:
        return math.inf
    return wanted - up_to_date if _is_generation_observed(live) and 0 < up_to_date < wanted else math.inf


def lacks_only_pods_on(nodes: Collection[str], workload: Mapping[str, Any], pods: Iterable[Mapping[str, Any]]) -> bool:
    """Return whether a DaemonSet is up to date and ready on all nodes but these."""
    if workload["kind"] != "DaemonSet":
        return False
    without_ready_pod = set(nodes)
    for pod in pods:
        node = pod["spec"].get("nodeName", "")
        if get_condition(pod, "Ready").get("status") == "True":
            without_ready_pod.discard(node)
        elif node and node not in nodes:
            return False
    return count_lacking_pods(workload) <= len(without_ready_pod)


def explain_condition(entry: Mapping[str, Any], *, absent: str) -> str:
    """Return the reason and message of a condition."""
    if not entry:
        return absent
    text = ": ".join(str(entry[key]) for key in ("reason", "message") if entry.get(key))
    return text or f"{entry.get('type')} is {entry.get('status')}"


def build_pod_selector(owner: Mapping[str, Any]) -> str:
    """Return the label selector for the pods of a workload; empty if the object is not a workload."""
    if owner.get("kind") not in ("Deployment", "DaemonSet", "StatefulSet", "Job"):
        return ""
    labels = (_get_spec(owner).get("selector") or {}).get("matchLabels") or {}
    return ",".join(f"{key}={value}" for key, value in sorted(labels.items()))


def describe_pod_problems(
    pods: Iterable[Mapping[str, Any]], *, warnings: Optional[Mapping[str, str]] = None
) -> list[str]:
    """Return why pods are not ready. Each problem is listed once, with the first pod that has it.

    Args:
        pods: the pods.
        warnings: what the Events of some pods say, by their name. It says more than their status.
    """
    problems: dict[str, str] = {}
    for pod in pods:
        name = pod["metadata"]["name"]
        problem = (warnings or {}).get(name) or _find_pod_problem(pod)
        if problem:
            problems.setdefault(problem, f"pod {name}: {problem}")
    return list(problems.values())


def is_being_created(pod: Mapping[str, Any]) -> bool:
    """Return whether a pod is on its node, and kubelet has neither started a container nor said why."""
    status = _get_status(pod)
    containers = (status.get("initContainerStatuses") or []) + (status.get("containerStatuses") or [])
    reasons = [(container.get("state") or {}).get("waiting", {}).get("reason") for container in containers]
    return bool(reasons) and all(reason in _STILL_STARTING for reason in reasons)


def _find_pod_problem(pod: Mapping[str, Any]) -> Optional[str]:
    status = _get_status(pod)
    if status.get("phase") == "Succeeded" or get_condition(pod, "Ready").get("status") == "True":
        return None
    for container in (status.get("initContainerStatuses") or []) + (status.get("containerStatuses") or []):
        state = container.get("state") or {}
        last = (container.get("lastState") or {}).get("terminated") or {}
        if "waiting" in state and state["waiting"].get("reason") not in (None, *_STILL_STARTING):
            exit_code = f" (last exit code {last['exitCode']})" if "exitCode" in last else ""
            return f"container {container['name']}: {explain_condition(state['waiting'], absent='waiting')}{exit_code}"
        if state.get("terminated", {}).get("exitCode"):
            ended = state["terminated"]
            return (
                f"container {container['name']} ended with exit code {ended['exitCode']} "
                f"({ended.get('reason', 'no reason')})"
            )
    scheduled = get_condition(pod, "PodScheduled")
    if scheduled.get("status") == "False":
        return explain_condition(scheduled, absent="not scheduled")
    if status.get("phase") == "Failed":
        return str(status.get("message") or status.get("reason") or "failed")
    return explain_condition(get_condition(pod, "Ready"), absent=f"phase {status.get('phase', 'unknown')}")


# --- one predicate for each kind --------------------------------------------------------------------------------------


def _check_deployment(live: Mapping[str, Any]) -> Readiness:
    status = _get_status(live)
    wanted = _get_replicas(live)
    progressing = get_condition(live, "Progressing")
    if not _is_generation_observed(live):
        return Readiness(False, "the controller manager has not processed it yet")
    if progressing.get("reason") == "ProgressDeadlineExceeded":
        return Readiness(False, explain_condition(progressing, absent=""), terminal=True)
    updated = status.get("updatedReplicas", 0)
    available = status.get("availableReplicas", 0)
    if updated < wanted or available < wanted:
        return Readiness(False, f"{available} of {wanted} replicas available, {updated} of the newest version")
    if status.get("replicas", 0) > updated:
        return Readiness(False, f"{status['replicas'] - updated} replicas of a former version are still there")
    return READY


def _check_daemon_set(live: Mapping[str, Any]) -> Readiness:
    status = _get_status(live)
    if not _is_generation_observed(live):
        return Readiness(False, "the controller manager has not processed it yet")
    wanted = status.get("desiredNumberScheduled", 0)
    updated = status.get("updatedNumberScheduled", 0)
    available = status.get("numberAvailable", 0)
    rolled = _get_update_strategy(live) == "OnDelete" or updated >= wanted
    if not rolled or available < wanted:
        return Readiness(False, f"available on {available} of {wanted} nodes, the newest version on {updated}")
    return READY


def _check_stateful_set(live: Mapping[str, Any]) -> Readiness:
    status = _get_status(live)
    wanted = _get_replicas(live)
    if not _is_generation_observed(live):
        return Readiness(False, "the controller manager has not processed it yet")
    if status.get("readyReplicas", 0) < wanted:
        return Readiness(False, f"{status.get('readyReplicas', 0)} of {wanted} replicas ready")
    strategy = (live.get("spec") or {}).get("updateStrategy") or {}
    if _get_update_strategy(live) == "OnDelete" or (strategy.get("rollingUpdate") or {}).get("partition"):
        return READY
    if status.get("currentRevision") != status.get("updateRevision"):
        return Readiness(False, f"{status.get('updatedReplicas', 0)} of {wanted} replicas of the newest version")
    return READY


def _check_job(live: Mapping[str, Any]) -> Readiness:
    if get_condition(live, "Failed").get("status") == "True":
        return Readiness(False, explain_condition(get_condition(live, "Failed"), absent=""), terminal=True)
    if get_condition(live, "Complete").get("status") == "True":
        return READY
    return Readiness(
        False, f"{_get_status(live).get('succeeded', 0)} of {_get_spec(live).get('completions', 1)} completions"
    )


def _check_pod(live: Mapping[str, Any]) -> Readiness:
    problem = _find_pod_problem(live)
    return Readiness(False, problem, terminal=_get_status(live).get("phase") == "Failed") if problem else READY


def _check_namespace(live: Mapping[str, Any]) -> Readiness:
    phase = _get_status(live).get("phase")
    # Waiting does not help if the namespace is being deleted. The next run can create it again.
    return READY if phase == "Active" else Readiness(False, f"its phase is {phase}", terminal=phase == "Terminating")


def _check_definition(live: Mapping[str, Any]) -> Readiness:
    accepted = get_condition(live, "NamesAccepted")
    if accepted.get("status") == "False":
        return Readiness(False, explain_condition(accepted, absent=""), terminal=True)
    return _build_condition_check("Established")(live)


def _build_condition_check(name: str) -> Callable[[Mapping[str, Any]], Readiness]:
    def predicate(live: Mapping[str, Any]) -> Readiness:
        entry = get_condition(live, name)
        if entry.get("status") == "True":
            return READY
        return Readiness(False, explain_condition(entry, absent=f"{name} is not reported yet"))

    return predicate


_PREDICATES: Mapping[str, Callable[[Mapping[str, Any]], Readiness]] = {
    "APIService": _build_condition_check("Available"),
    "CustomResourceDefinition": _check_definition,
    "DaemonSet": _check_daemon_set,
    "Deployment": _check_deployment,
    "Job": _check_job,
    "Namespace": _check_namespace,
    "Node": _build_condition_check("Ready"),
    "Pod": _check_pod,
    "StatefulSet": _check_stateful_set,
}


def _get_status(live: Mapping[str, Any]) -> Mapping[str, Any]:
    return live.get("status") or {}


def _get_spec(live: Mapping[str, Any]) -> Mapping[str, Any]:
    return live.get("spec") or {}


def _get_replicas(live: Mapping[str, Any]) -> int:
    wanted = _get_spec(live).get("replicas")
    return 1 if wanted is None else int(wanted)


def _get_update_strategy(live: Mapping[str, Any]) -> str:
    return str((_get_spec(live).get("updateStrategy") or {}).get("type", "RollingUpdate"))


def _is_generation_observed(live: Mapping[str, Any]) -> bool:
    return bool(_get_status(live).get("observedGeneration", 0) >= live["metadata"].get("generation", 1))
