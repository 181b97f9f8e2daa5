# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: drains nodes through the Kubernetes API. C(_drain_plan) decides about each pod."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _drain_plan, _readiness

POLL_SECONDS, SLOW_POLL_SECONDS = 0.25, 1.0


@dataclasses.dataclass(frozen=True)
class _Attempts:
    """Refused evictions of one pod: their number, when to try again, and the last error."""

    count: int = 0
    due: float = 0.0
    cause: str = ""


class Draining:
    """Drains several nodes together."""

    def __init__(self, client: _client.Client, *, options: _drain_plan.Options, grace_period: Optional[int]) -> None:
        self._client = client
        self._options = options
        self._grace_period = grace_period
        self._attempts: dict[str, _Attempts] = {}
        self._accepted: dict[str, str] = {}
        self._daemon_sets: Optional[frozenset[tuple[str, str]]] = None

    @property
    def evicted(self) -> list[str]:
        """Pods whose eviction was accepted."""
        return sorted(self._accepted.values())

    def survey(self, nodes: Sequence[Mapping[str, Any]]) -> list[_drain_plan.Decision]:
        """Decide what happens to each pod on the nodes."""
        if self._daemon_sets is None:
            self._daemon_sets = frozenset(_key(entry) for entry in self._client.collection(_client.DAEMON_SETS.path()))
        return [
            _drain_plan.decide(pod, options=self._options, daemon_sets=self._daemon_sets) for pod in self._pods(nodes)
        ]

    def daemonset_pods(self, nodes: Sequence[Mapping[str, Any]]) -> list[str]:
        """Ready pods of DaemonSets on the nodes. They stay there."""
        return _drain_plan.ready_daemonset_pods(self._pods(nodes))

    def drain(self, nodes: Sequence[Mapping[str, Any]], *, timeout: float) -> list[_drain_plan.Decision]:
        """Evict pods until none is left, or the time is over. Returns the pods that are left.

        Do not wait for evicted pods on a node that is not ready: its kubelet cannot report that they have ended.
        """
        not_ready = {
            name for name, node in _by_name(nodes).items() if not _readiness.readiness({**node, "kind": "Node"}).ready
        }
        end = time.monotonic() + timeout
        pause = POLL_SECONDS
        while True:
            remaining = [decision for decision in self.survey(nodes) if _remains(decision, not_ready)]
            self._evict_all(remaining, end=end)
            if not remaining or time.monotonic() >= end:
                return remaining
            time.sleep(pause)
            # Poll less often as time goes on, since other hosts of the batch send the same requests.
            pause = min(pause * 1.5, SLOW_POLL_SECONDS)

    def blocked(self, nodes: Sequence[Mapping[str, Any]], planned: Sequence[_drain_plan.Decision]) -> list[str]:
        """Those of the planned evictions that a disruption budget blocks now, and why, a line each."""
        causes = self._obstacles(nodes, planned)
        return _drain_plan.remaining_pods([decision for decision in planned if causes[decision.pod]], causes)

    def why_remaining(self, nodes: Sequence[Mapping[str, Any]], remaining: Sequence[_drain_plan.Decision]) -> list[str]:
        """Why pods are still on the nodes after a drain, a line each."""
        causes = self._obstacles(nodes, remaining)
        for decision in remaining:
            error, found = self._attempts.get(decision.uid, _Attempts()).cause, causes[decision.pod]
            if decision.action != _drain_plan.EVICT:
                found.insert(0, decision.reason)
            # The API server asks webhooks before it looks at budgets.
            elif error and (not found or "webhook" in error):
                found.insert(0, error)
            elif not found and decision.uid not in self._accepted:
                found.append("the evictions of other pods have taken all the time")
        return _drain_plan.remaining_pods(remaining, causes)

    def _obstacles(
        self, nodes: Sequence[Mapping[str, Any]], decisions: Sequence[_drain_plan.Decision]
    ) -> dict[str, list[str]]:
        """The budgets that block the eviction of each pod, or what delays its end, by its C(namespace/name)."""
        if not decisions:
            return {}
        pods = {_key(pod): pod for pod in self._pods(nodes)}
        budgets = self._client.collection(_client.BUDGETS.path())
        found = {decision.pod: pods.get((decision.namespace, decision.name)) for decision in decisions}
        return {
            name: [*_drain_plan.blocking_budgets(pod, budgets), *_drain_plan.why_terminating(pod, now=time.time())]
            if pod
            else []
            for name, pod in found.items()
        }

    def _evict_all(self, decisions: Iterable[_drain_plan.Decision], *, end: float) -> None:
        """Try each eviction that is due. A webhook that hangs costs many seconds for each pod, so such a failure after C(end) is the last."""
        waiting = [
            decision
            for decision in decisions
            if decision.action == _drain_plan.EVICT and decision.uid not in self._accepted
        ]
        for decision in sorted(waiting, key=lambda one: self._attempts.get(one.uid, _Attempts()).due):
            began = time.monotonic()
            if began < self._attempts.get(decision.uid, _Attempts()).due:
                return
            self._evict(decision)
            if decision.uid not in self._accepted and time.monotonic() >= max(end, began + SLOW_POLL_SECONDS):
                return

    def _evict(self, decision: _drain_plan.Decision) -> None:
        path = _client.PODS.path(name=decision.name, namespace=decision.namespace) / "eviction"
        try:
            self._client.request("POST", path, body=_drain_plan.eviction(decision, grace_period=self._grace_period))
        except _client.KubernetesError as error:
            if _drain_plan.after_eviction_error(error.status, error.details, str(error)) == _drain_plan.FAILED:
                raise _client.KubernetesError(
                    f"Evicting the pod {decision.pod} failed: {error}", status=error.status
                ) from error
            count = self._attempts.get(decision.uid, _Attempts()).count
            self._attempts[decision.uid] = _Attempts(
                count + 1, time.monotonic() + _drain_plan.backoff(count), str(error)
            )
        else:
            self._attempts.pop(decision.uid, None)
            self._accepted[decision.uid] = decision.pod

    def _pods(self, nodes: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
        return pods_on(self._client, _by_name(nodes))


def pods_on(client: _client.Client, names: Iterable[str]) -> list[dict[str, Any]]:
    """The pods of some nodes."""
    pods: list[dict[str, Any]] = []
    for name in names:
        pods += client.collection(_client.PODS.path(), query=_client.with_field("spec.nodeName", name))
    return pods


def _remains(decision: _drain_plan.Decision, not_ready: set[str]) -> bool:
    return (
        decision.node not in not_ready if decision.action == _drain_plan.AWAIT else decision.action != _drain_plan.LEAVE
    )


def _key(thing: Mapping[str, Any]) -> tuple[str, str]:
    return thing["metadata"]["namespace"], thing["metadata"]["name"]


def _by_name(nodes: Sequence[Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    return {node["metadata"]["name"]: node for node in nodes}
