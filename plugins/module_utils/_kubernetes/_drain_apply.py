# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: drains nodes through the Kubernetes API. C(_drain_plan) decides about each pod."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from . import _applications, _client, _drain_plan, _readiness, _replica_guard, _replicas

POLL_SECONDS = 0.25
SLOW_POLL_SECONDS = 1.0


@dataclasses.dataclass(frozen=True)
class _Attempts:
    """Refused evictions of one pod: their number, when to try again, and the last error."""

    count: int = 0
    due: float = 0.0
    cause: str = ""


class Drainer:
    """Drains several nodes together.

    Attributes:
        downtime: why the last ready pod of a workload was evicted, by the name of the workload.
        moved: the names of the applications whose pods were evicted.
        listed: the UIDs of the pods that were on the nodes right after the cordon; None until then. Other pods stay.
        latecomers: the decisions about these other pods, at the last look.
    """

    def __init__(
        self,
        client: _client.Client,
        *,
        options: Mapping[str, _drain_plan.DrainOptions],
        grace_period: Optional[int],
        guard: _replica_guard.ReplicaGuard,
        listed: Optional[Iterable[str]] = None,
    ) -> None:
        self._client = client
        self._options = options
        self._grace_period = grace_period
        self._guard = guard
        self.downtime: dict[str, str] = {}
        self.moved: set[str] = set()
        self._kept: dict[str, str] = {}
        self.listed = None if listed is None else frozenset(listed)
        self.latecomers: list[_drain_plan.PodDecision] = []
        self._pods: dict[str, Mapping[str, Any]] = {}
        self._attempts: dict[str, _Attempts] = {}
        self._accepted: dict[str, str] = {}
        self._daemon_sets: Optional[frozenset[tuple[str, str]]] = None

    @property
    def evicted(self) -> list[str]:
        """Pods whose eviction was accepted."""
        return sorted(self._accepted.values())

    @property
    def kept(self) -> list[str]:
        """The workloads whose last ready pod had to stay, at the last look."""
        return sorted(name for uid, name in self._kept.items() if uid in self._pods)

    def list_pending(self) -> list[str]:
        """Return the applications that have a pod for which no node has room."""
        names = set()
        for pod in _applications.list_unscheduled_pods(self._client):
            name = str(_applications.find_application(pod) or "")
            if name and name not in names and self._guard.lacks_room(pod):
                names.add(name)
        return sorted(names)

    def decide(self, nodes: Sequence[Mapping[str, Any]]) -> list[_drain_plan.PodDecision]:
        """Decide what happens to each pod on the nodes."""
        if self._daemon_sets is None:
            self._daemon_sets = frozenset(
                _get_key(entry) for entry in self._client.list_objects(_client.DAEMON_SETS.path())
            )
        self._pods = {pod["metadata"]["uid"]: pod for pod in self._list_pods(nodes)}
        decisions = []
        self.latecomers = []
        for uid, pod in self._pods.items():
            options = self._options[pod["spec"]["nodeName"]]
            decision = _drain_plan.decide(pod, options=options, daemon_sets=self._daemon_sets)
            if self.listed is not None and uid not in self.listed:
                decision = _drain_plan.leave_latecomer(decision)
                self.latecomers.append(decision)
            decisions.append(decision)
        return decisions

    def close_list(self, nodes: Sequence[Mapping[str, Any]]) -> None:
        """Limit the drain to the pods that the cordoned nodes have now, as kubectl does."""
        self.listed = frozenset(pod["metadata"]["uid"] for pod in self._list_pods(nodes))

    def find_last_deletion(self, remaining: Iterable[_drain_plan.PodDecision]) -> Optional[float]:
        """Return when the last of the remaining pods was evicted. None unless all of them were."""
        return _drain_plan.find_last_deletion([self._pods[one.uid] for one in remaining if one.uid in self._pods])

    def list_daemonset_pods(self, nodes: Sequence[Mapping[str, Any]]) -> list[str]:
        """Return the ready pods of DaemonSets on the nodes. They stay there."""
        return _drain_plan.list_ready_daemonset_pods(self._list_pods(nodes))

    def drain(self, nodes: Sequence[Mapping[str, Any]], *, timeout: float) -> list[_drain_plan.PodDecision]:
        """Evict pods until none is left, or the time is over. Returns the pods that are left.

        Do not wait for evicted pods on a node that is not ready: its kubelet cannot report that they have ended.
        """
        not_ready = {
            name
            for name, node in _index_by_name(nodes).items()
            if not _readiness.check_readiness({**node, "kind": "Node"}).ready
        }
        deadline = time.monotonic() + timeout
        pause = POLL_SECONDS
        while True:
            remaining = [decision for decision in self.decide(nodes) if _is_pending(decision, not_ready)]
            self._evict_all(remaining, deadline=deadline)
            if not remaining or time.monotonic() >= deadline:
                return remaining
            time.sleep(pause)
            # Poll less often as time goes on, since other hosts of the batch send the same requests.
            pause = min(pause * 1.5, SLOW_POLL_SECONDS)

    def explain_blocked(
        self, nodes: Sequence[Mapping[str, Any]], planned: Sequence[_drain_plan.PodDecision]
    ) -> list[str]:
        """Return those of the planned evictions that a PodDisruptionBudget blocks now, and why, a line each."""
        causes = self._find_obstacles(nodes, planned)
        return _drain_plan.describe_remaining([decision for decision in planned if causes[decision.pod]], causes)

    def explain_remaining(
        self, nodes: Sequence[Mapping[str, Any]], remaining: Sequence[_drain_plan.PodDecision]
    ) -> list[str]:
        """Return why pods are still on the nodes after a drain, a line each."""
        causes = self._find_obstacles(nodes, remaining)
        for decision in remaining:
            error = self._attempts.get(decision.uid, _Attempts()).cause
            pod_causes = causes[decision.pod]
            if decision.action != _drain_plan.EVICT:
                pod_causes.insert(0, decision.reason)
            # The API server asks webhooks before it looks at budgets.
            elif error and (not pod_causes or "webhook" in error):
                pod_causes.insert(0, error)
            elif not pod_causes and decision.uid not in self._accepted:
                pod_causes.append("the evictions of other pods have taken all the time")
        return _drain_plan.describe_remaining(remaining, causes)

    def _find_obstacles(
        self, nodes: Sequence[Mapping[str, Any]], decisions: Sequence[_drain_plan.PodDecision]
    ) -> dict[str, list[str]]:
        """Return the budgets that block the eviction of each pod, or what delays its end, by its C(namespace/name)."""
        if not decisions:
            return {}
        pods = {_get_key(pod): pod for pod in self._list_pods(nodes)}
        budgets = self._client.list_objects(_client.BUDGETS.path())
        causes: dict[str, list[str]] = {}
        for decision in decisions:
            causes[decision.pod] = []
            pod = pods.get((decision.namespace, decision.name))
            if pod:
                causes[decision.pod] += _drain_plan.describe_blocking_budgets(pod, budgets)
                causes[decision.pod] += _drain_plan.explain_termination(pod, now=time.time())
        return causes

    def _evict_all(self, decisions: Iterable[_drain_plan.PodDecision], *, deadline: float) -> None:
        """Try each eviction that is due.

        A webhook that hangs costs many seconds for each pod, so such a failure after the deadline is the last.
        """
        waiting = [
            decision
            for decision in decisions
            if decision.action == _drain_plan.EVICT and decision.uid not in self._accepted
        ]
        for decision in sorted(waiting, key=lambda decision: self._attempts.get(decision.uid, _Attempts()).due):
            began = time.monotonic()
            if began < self._attempts.get(decision.uid, _Attempts()).due:
                return
            self._evict_unless_held(decision)
            if decision.uid not in self._accepted and time.monotonic() >= max(deadline, began + SLOW_POLL_SECONDS):
                return

    def _evict_unless_held(self, decision: _drain_plan.PodDecision) -> None:
        pod = self._pods[decision.uid]
        with self._guard.judge(pod) as eviction:
            self._kept.pop(decision.uid, None)
            if eviction.is_last_replica:
                self._kept[decision.uid] = str(_replicas.find_workload(pod))
            if eviction.hold:
                self._attempts[decision.uid] = _Attempts(due=time.monotonic() + SLOW_POLL_SECONDS, cause=eviction.hold)
                return
            self._evict(decision)
        if eviction.downtime and decision.uid in self._accepted:
            self.downtime[str(_replicas.find_workload(pod))] = eviction.downtime

    def _evict(self, decision: _drain_plan.PodDecision) -> None:
        path = _client.PODS.path(name=decision.name, namespace=decision.namespace) / "eviction"
        try:
            self._client.request(
                "POST", path, body=_drain_plan.build_eviction(decision, grace_period=self._grace_period)
            )
        except _client.KubernetesError as error:
            if _drain_plan.classify_eviction_error(error.status, error.details, str(error)) == _drain_plan.FAILED:
                raise _client.KubernetesError(
                    f"Evicting the pod {decision.pod} failed: {error}", status=error.status
                ) from error
            count = self._attempts.get(decision.uid, _Attempts()).count
            due = time.monotonic() + _drain_plan.get_backoff_seconds(count)
            self._attempts[decision.uid] = _Attempts(count + 1, due, str(error))
        else:
            self._attempts.pop(decision.uid, None)
            self._accepted[decision.uid] = decision.pod
            if application := _applications.find_application(self._pods[decision.uid]):
                self.moved.add(str(application))

    def _list_pods(self, nodes: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
        return list_pods_on_nodes(self._client, _index_by_name(nodes))


def list_pods_on_nodes(client: _client.Client, names: Iterable[str]) -> list[dict[str, Any]]:
    """Return the pods of some nodes."""
    pods: list[dict[str, Any]] = []
    for name in names:
        pods += client.list_objects(_client.PODS.path(), query=_client.select_by_field("spec.nodeName", name))
    return pods


def _is_pending(decision: _drain_plan.PodDecision, not_ready: set[str]) -> bool:
    if decision.action == _drain_plan.AWAIT:
        return decision.node not in not_ready
    return decision.action != _drain_plan.LEAVE


def _get_key(api_object: Mapping[str, Any]) -> tuple[str, str]:
    return api_object["metadata"]["namespace"], api_object["metadata"]["name"]


def _index_by_name(nodes: Sequence[Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    return {node["metadata"]["name"]: node for node in nodes}
