# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what happens to each pod of a node that is drained."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from .._timestamp import parse_api_time
from . import _readiness, _replicas

EVICT = "evict"
LEAVE = "leave"
REFUSE = "refuse"
AWAIT = "await"
RETRY = "retry"
FAILED = "failed"

MIRROR = "kubernetes.io/config.mirror"
BACKOFF_SECONDS = (0.5, 1.0, 2.0, 4.0, 5.0)


@dataclasses.dataclass(frozen=True)
class DrainOptions:
    """Which pods may be ignored or lost, as in C(kubectl drain).

    Attributes:
        ignore_daemonsets: leave pods of DaemonSets on the node. Without it they prevent the drain.
        delete_emptydir_data: evict pods with C(emptyDir) volumes, whose data is lost.
        force: evict pods without a controller, which nothing recreates.
    """

    ignore_daemonsets: bool = True
    delete_emptydir_data: bool = False
    force: bool = False


@dataclasses.dataclass(frozen=True)
class PodDecision:
    """What happens to one pod.

    Attributes:
        node: its node.
        namespace: its namespace.
        name: its name.
        uid: its UID, since its controller may create a new pod with the same name.
        action: C(evict), C(leave), C(refuse), or C(await) if it is already being deleted.
        reason: why; empty for a normal eviction.
    """

    node: str
    namespace: str
    name: str
    uid: str
    action: str
    reason: str = ""

    @property
    def pod(self) -> str:
        return f"{self.namespace}/{self.name}"


def decide(pod: Mapping[str, Any], *, options: DrainOptions, daemon_sets: frozenset[tuple[str, str]]) -> PodDecision:
    """Decide what to do with a pod of the node.

    Args:
        pod: the pod.
        options: which pods may be ignored or lost.
        daemon_sets: namespace and name of all DaemonSets of the cluster.
    """
    metadata = pod["metadata"]
    action, reason = _choose_action(pod, options, daemon_sets)
    node = (pod.get("spec") or {}).get("nodeName", "")
    return PodDecision(node, metadata["namespace"], metadata["name"], metadata.get("uid", ""), action, reason)


def _find_daemon_set(pod: Mapping[str, Any]) -> str:
    """Return the name of the DaemonSet that controls a pod. Operators have kinds of the same name in other groups."""
    owner = _replicas.find_controller(pod)
    return str(owner["name"]) if (owner.get("apiVersion"), owner.get("kind")) == ("apps/v1", "DaemonSet") else ""


def _choose_action(
    pod: Mapping[str, Any], options: DrainOptions, daemon_sets: frozenset[tuple[str, str]]
) -> tuple[str, str]:
    metadata = pod["metadata"]
    daemon_set = _find_daemon_set(pod)
    if MIRROR in (metadata.get("annotations") or {}):
        return LEAVE, "it is a static pod"
    if (pod.get("status") or {}).get("phase") in ("Succeeded", "Failed"):
        return LEAVE, "it has finished"
    from_daemon_set = (metadata["namespace"], daemon_set) in daemon_sets
    if from_daemon_set and options.ignore_daemonsets:
        return LEAVE, f"it belongs to the DaemonSet {daemon_set}"
    if metadata.get("deletionTimestamp"):
        return AWAIT, "it is being deleted"
    if from_daemon_set:
        return REFUSE, f"the DaemonSet {daemon_set} would recreate it at once; set ignore_daemonsets"
    is_recreated = not daemon_set and (_replicas.find_controller(pod) or _replicas.find_former_controller(pod))
    if not is_recreated and not options.force:
        lack = f"its DaemonSet {daemon_set} is gone" if daemon_set else "it has no controller"
        return (
            REFUSE,
            f"{lack}, so nothing would recreate it; "
            "to delete it, set workers_drain_unmanaged (remove_drain_unmanaged for the playbook remove, "
            "force for the module)",
        )
    volumes = [volume["name"] for volume in (pod.get("spec") or {}).get("volumes") or [] if "emptyDir" in volume]
    if volumes and not options.delete_emptydir_data:
        return (
            REFUSE,
            f"its emptyDir volumes ({', '.join(volumes)}) would be lost; "
            "to accept that, set workers_drain_emptydir (remove_drain_emptydir for the playbook remove, "
            "delete_emptydir_data for the module)",
        )
    return EVICT, ""


def leave_latecomer(decision: PodDecision) -> PodDecision:
    """Return the decision for a pod that came after the cordon. Its replacement would come back just the same."""
    if decision.action == LEAVE:
        return decision
    return dataclasses.replace(decision, action=LEAVE, reason="it came to the node despite the cordon")


def describe_refused(decisions: Iterable[PodDecision]) -> list[str]:
    """Return the pods that prevent the drain, and why."""
    return [f"pod {decision.pod}: {decision.reason}" for decision in decisions if decision.action == REFUSE]


def describe_ignored(decisions: Iterable[PodDecision]) -> list[str]:
    """Return the pods that stay on the node, and why."""
    return [f"pod {decision.pod}: {decision.reason}" for decision in decisions if decision.action == LEAVE]


# --- pods that stay ---------------------------------------------------------------------------------------------------


def list_ready_daemonset_pods(pods: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the ready pods of DaemonSets.

    They stay on a drained node, and must be ready again before the node is uncordoned.
    """
    return sorted(format_pod_name(pod) for pod in pods if _find_daemon_set(pod) and _replicas.is_ready(pod))


def describe_not_ready_again(
    wanted: Iterable[str], pods: Iterable[Mapping[str, Any]], *, since: float = 0
) -> list[str]:
    """Return those of some pods that still exist and are not ready, a line each.

    Pods that were replaced in the meantime are ignored.

    Args:
        wanted: names of the pods.
        pods: all pods that may be among them.
        since: when the host was rebooted, in seconds since the epoch. Until kubelet reports the new containers, the pod
            has its status from before.
    """
    by_name = {format_pod_name(pod): pod for pod in pods}
    rebooted = _format_api_time(since)
    lines = []
    for name in wanted:
        if name not in by_name:
            continue
        pod = by_name[name]
        if not _replicas.is_ready(pod) or any(started < rebooted for started in _list_container_starts(pod)):
            lines.append(f"pod {name}: it is not ready again")
    return lines


def _list_container_starts(pod: Mapping[str, Any]) -> list[str]:
    """Return when the running containers of a pod were started, as the API writes times."""
    states = [status.get("state") or {} for status in (pod.get("status") or {}).get("containerStatuses") or []]
    return [str(state["running"].get("startedAt")) for state in states if state.get("running")]


def format_pod_name(pod: Mapping[str, Any]) -> str:
    """Return the namespace and name of a pod, for messages."""
    return f"{pod['metadata']['namespace']}/{pod['metadata']['name']}"


# --- disruption budgets -----------------------------------------------------------------------------------------------


def describe_blocking_budgets(pod: Mapping[str, Any], budgets: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return why PodDisruptionBudgets block the eviction of a pod now, a line for each; empty if none does."""
    status = pod.get("status") or {}
    if status.get("phase") == "Pending" or pod["metadata"].get("deletionTimestamp"):
        return []
    covering = [budget for budget in budgets if covers(budget, pod)]
    if len(covering) > 1:
        names = ", ".join(_format_budget_name(budget) for budget in covering)
        return [
            f"more than one PodDisruptionBudget covers it ({names}), so the API refuses every eviction: "
            "keep only one of them"
        ]
    ready = _readiness.get_condition(pod, "Ready").get("status") == "True"
    return [
        f"{_describe_shortage(budget)}: {_advise_on_budget(budget, ready=ready)}"
        for budget in covering
        if not _allows_eviction(budget, ready=ready)
    ]


def _allows_eviction(budget: Mapping[str, Any], *, ready: bool) -> bool:
    status = budget.get("status") or {}
    if not ready and (budget.get("spec") or {}).get("unhealthyPodEvictionPolicy") == "AlwaysAllow":
        return True
    if status.get("observedGeneration", 0) < budget["metadata"].get("generation", 0):
        return False
    enough = status.get("currentHealthy", 0) >= status.get("desiredHealthy", 0) > 0
    return bool(status.get("disruptionsAllowed", 0) > 0 or (not ready and enough))


def _describe_shortage(budget: Mapping[str, Any]) -> str:
    status = budget.get("status") or {}
    healthy = status.get("currentHealthy", 0)
    needed = status.get("desiredHealthy", 0)
    return (
        f"PodDisruptionBudget {_format_budget_name(budget)} allows no disruption: {healthy} pods are healthy, "
        f"{needed} are needed"
    )


def _advise_on_budget(budget: Mapping[str, Any], *, ready: bool) -> str:
    status = budget.get("status") or {}
    if not ready:
        return "this pod is not ready itself, so set unhealthyPodEvictionPolicy: AlwaysAllow in the budget"
    if status.get("observedGeneration", 0) < budget["metadata"].get("generation", 0):
        return "its status is outdated, so check kube-controller-manager"
    if status.get("currentHealthy", 0) < status.get("expectedPods", 0):
        return "make its other pods ready, or give them a node to run on"
    return "add a replica, or let the budget allow one with minAvailable or maxUnavailable"


def covers(budget: Mapping[str, Any], pod: Mapping[str, Any]) -> bool:
    """Return whether a PodDisruptionBudget applies to a pod."""
    if budget["metadata"].get("namespace") != pod["metadata"].get("namespace"):
        return False
    selector = (budget.get("spec") or {}).get("selector")
    return selector is not None and matches_selector(selector, pod["metadata"].get("labels") or {})


def matches_selector(selector: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    """Return whether a label selector matches these labels. An empty selector matches everything."""
    match_labels = selector.get("matchLabels") or {}
    expressions = selector.get("matchExpressions") or []
    if any(labels.get(key) != value for key, value in match_labels.items()):
        return False
    return all(_matches_expression(expression, labels) for expression in expressions)


def _matches_expression(expression: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    value = labels.get(expression["key"])
    values = expression.get("values") or []
    results = {
        "In": value is not None and value in values,
        "NotIn": value is None or value not in values,
        "Exists": value is not None,
        "DoesNotExist": value is None,
    }
    return results.get(expression["operator"], False)


def _format_budget_name(budget: Mapping[str, Any]) -> str:
    return f"{budget['metadata'].get('namespace')}/{budget['metadata']['name']}"


# --- evictions --------------------------------------------------------------------------------------------------------


def build_eviction(decision: PodDecision, *, grace_period: Optional[int]) -> dict[str, Any]:
    """Return the body of an eviction request. The UID in it prevents the eviction of a new pod with the same name."""
    options: dict[str, Any] = {"preconditions": {"uid": decision.uid}}
    if grace_period is not None:
        options["gracePeriodSeconds"] = grace_period
    metadata = {"name": decision.name, "namespace": decision.namespace}
    return {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": metadata, "deleteOptions": options}


def classify_eviction_error(status: int, details: Mapping[str, Any], message: str = "") -> str:
    """Return what to conclude from a refused eviction: C(retry) later, or the eviction has C(failed).

    A retry is safe, because the request has the UID.

    Args:
        status: HTTP status of the response; 0 if there was none.
        details: the field C(details) of the response.
        message: the error message.
    """
    causes = {cause.get("reason") for cause in details.get("causes") or []}
    # 429 means a budget, and 500 a webhook that is down or two budgets.
    # 404 and 409 mostly mean that the pod is gone. But they can be about its budget too, so only the next list of pods
    # tells.
    if status in (0, 404, 408, 409, 429, 500, 502, 503, 504):
        return RETRY
    # A terminating namespace deletes its pods by itself. A budget forbids evictions while its controller lags behind.
    if causes & {"NamespaceTerminating", "DisruptionBudget"} or "poddisruptionbudget.policy" in message.lower():
        return RETRY
    return FAILED


def explain_termination(pod: Mapping[str, Any], *, now: float) -> list[str]:
    """Return what keeps a pod that is being deleted; empty for other pods."""
    metadata = pod["metadata"]
    deadline = metadata.get("deletionTimestamp")
    grace = metadata.get("deletionGracePeriodSeconds")
    causes = []
    # kubelet sets the grace period to 0 once the containers have ended.
    if deadline and grace and deadline > _format_api_time(now):
        causes.append(f"its containers have a grace period of {grace} s, until {deadline}")
    elif deadline and grace:
        causes.append(
            f"its grace period ended at {deadline}, "
            f"but the kubelet of {(pod.get('spec') or {}).get('nodeName')} has not reported the end of its "
            "containers: check kubelet and the container runtime there. If the host is switched off, give its node "
            "the taint node.kubernetes.io/out-of-service"
        )
    if deadline and metadata.get("finalizers"):
        causes.append(
            f"it waits for the finalizer {', '.join(metadata['finalizers'])}: check the controller that has set it. "
            "If that is gone for good, take the finalizer out with kubectl edit"
        )
    return causes


def find_last_deletion(pods: Sequence[Mapping[str, Any]]) -> Optional[float]:
    """Return when the last of some pods was told to terminate. None unless all of them were."""
    times = []
    for pod in pods:
        metadata = pod["metadata"]
        if not metadata.get("deletionTimestamp"):
            return None
        times.append(parse_api_time(metadata["deletionTimestamp"]) - metadata.get("deletionGracePeriodSeconds", 0))
    return max(times, default=None)


def _format_api_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def get_backoff_seconds(attempt: int) -> float:
    """Return the seconds until the next attempt to evict a pod. The first attempt is number 0."""
    return BACKOFF_SECONDS[min(attempt, len(BACKOFF_SECONDS) - 1)]


def describe_remaining(remaining: Sequence[PodDecision], causes: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the pods that are still on the node, and why, a line each.

    Args:
        remaining: the pods.
        causes: why each pod is still there, by its C(namespace/name).
    """
    lines = []
    for decision in remaining:
        why = "; ".join(causes.get(decision.pod) or ()) or "it is terminating"
        lines.append(f"pod {decision.pod}: {why}")
    return lines
