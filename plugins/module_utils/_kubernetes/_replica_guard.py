# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps a drain from evicting the last ready replica of a workload."""

from __future__ import annotations

import contextlib
import dataclasses
import errno
import socket
import time
from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _drain_plan,
    _node_plan,
    _replicas,
    _surge,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._model import KubernetesObject

WAIT = "wait"
STOP = "stop"
EVICT = "evict"

BY_BUDGET = "its PodDisruptionBudget allows that"
BY_SETTING = "workers_drain_last_replica is evict"

CONFIRM_SECONDS = 3
"""Controllers and the scheduler need a moment to react, so one look does not show that no replacement comes."""
PAGE_SIZE = 20


@dataclasses.dataclass(frozen=True)
class Verdict:
    """Whether a pod may be evicted now.

    Attributes:
        hold: why it has to stay; empty if it may be evicted.
        downtime: why its eviction leaves its workload without a ready pod; empty if it does not.
    """

    hold: str = ""
    downtime: str = ""


class ReplicaGuard:
    """Judges each eviction of one drain."""

    def __init__(self, client: _client.Client, *, last_replica: str, surge: bool, seconds: float, since: float) -> None:
        """Prepare the guard.

        Args:
            client: the client of the API.
            last_replica: L(WAIT), L(STOP) or L(EVICT).
            surge: whether the only pod of a Deployment is replaced before its eviction.
            seconds: how long the drain waits for replacements.
            since: when the drain began, in seconds since the epoch.
        """
        self._client = client
        self._last_replica = last_replica
        self._surge = surge
        self._seconds = seconds
        self._since = since
        self._stuck_since: dict[_replicas.Workload, float] = {}

    @contextlib.contextmanager
    def judge(self, pod: KubernetesObject) -> Iterator[Verdict]:
        """Yield the verdict on a pod. Evict it within the block, during which other drains leave its workload alone."""
        name = _replicas.find_workload(pod)
        workload = self._read_workload(name) if name else None
        if not name or not workload:
            yield Verdict()
            return
        with _take_turn(workload["metadata"]["uid"]) as has_turn:
            if has_turn:
                yield self._judge(name, workload, uid=pod["metadata"]["uid"])
            else:
                yield Verdict(hold=f"another drain works on {name}")

    def _read_workload(self, name: _replicas.Workload) -> KubernetesObject | None:
        """Return a workload, unless its pods are to end anyway."""
        try:
            workload = self._client.get(name.path)
        except _client.KubernetesError as error:
            if error.status != 403 or self._last_replica == STOP:
                raise
            # An API server that starts forbids everything. Otherwise the task has an identity that may only evict.
            self._client.wait_ready(0)
            return None
        if not workload or workload["metadata"].get("deletionTimestamp") or not workload["spec"]["replicas"]:
            return None
        return workload

    def _judge(self, name: _replicas.Workload, workload: KubernetesObject, *, uid: str) -> Verdict:
        # Also the pod itself is read again, because it may have become ready since the drain has listed it.
        pod = None
        others = []
        for replica in self._list_replicas(name, workload):
            if replica["metadata"]["uid"] == uid:
                pod = replica
            elif _replicas.is_ready(replica):
                return Verdict()
            else:
                others.append(replica)
        if not pod or not _replicas.is_ready(pod):
            return Verdict()

        if _replicas.get_released_hash(pod):
            return self._await_replacement(name, workload, others)
        if workload["spec"]["replicas"] == 1:
            return self._start_replacement(name, workload, pod)
        budgets = self._client.list_objects(_client.BUDGETS.path(namespace=name.namespace))
        if any(_drain_plan.covers(budget, pod) for budget in budgets):
            return Verdict(downtime=BY_BUDGET)
        if self._last_replica == EVICT:
            return Verdict(downtime=BY_SETTING)
        return self._await_replacement(name, workload, others)

    def _list_replicas(self, name: _replicas.Workload, workload: KubernetesObject) -> Iterator[KubernetesObject]:
        """Yield the pods of a workload. It may have thousands, and mostly the first page has a ready one."""
        labels = workload["spec"]["selector"].get("matchLabels") or {}
        query = {"labelSelector": ",".join(f"{key}={value}" for key, value in labels.items())}
        path = _client.PODS.path(namespace=name.namespace)
        for page in _client.list_pages(self._client, path, size=PAGE_SIZE, query=query):
            yield from (pod for pod in page.get("items") or [] if _replicas.find_workload(pod) == name)

    def _start_replacement(
        self, name: _replicas.Workload, workload: KubernetesObject, pod: KubernetesObject
    ) -> Verdict:
        claims = _surge.read_claims(self._client, pod) if self._surge else []
        gap = _surge.explain_gap(workload, pod, claims, is_requested=self._surge)
        if gap:
            return Verdict(downtime=gap)
        if self._is_time_over():
            return self._give_up(name, "no time was left to start a second pod")
        try:
            _surge.release(self._client, pod)
        except _client.KubernetesError as error:
            if error.is_transient:
                raise
            return self._give_up(name, f"its pod cannot be taken out of its ReplicaSet: {error}")
        return _hold_last_replica(name)

    def _await_replacement(
        self, name: _replicas.Workload, workload: KubernetesObject, others: list[KubernetesObject]
    ) -> Verdict:
        now = time.time()
        reason = _replicas.explain_no_replacement(workload, others, now=now, since=self._since)
        if self._is_time_over():
            late = f"no other pod became ready within {self._seconds:g} s, which is half of the timeout of the drain"
            return self._give_up(name, reason or late)
        if not reason:
            self._stuck_since.pop(name, None)
        elif now >= self._stuck_since.setdefault(name, now) + CONFIRM_SECONDS:
            return self._give_up(name, reason)
        return _hold_last_replica(name)

    def _is_time_over(self) -> bool:
        return time.time() >= self._since + self._seconds

    def _give_up(self, name: _replicas.Workload, reason: str) -> Verdict:
        if self._last_replica == STOP:
            raise _node_plan.NodeError(
                f"The drain has stopped before the last ready replica of {name}, because {reason}. "
                "Remove the cause and run again. To accept the downtime, set workers_drain_last_replica to wait "
                "(last_replica for the module)."
            )
        return Verdict(downtime=reason)


def _hold_last_replica(name: _replicas.Workload) -> Verdict:
    return Verdict(hold=f"it is the last ready replica of {name}, and stays until another one is ready")


@contextlib.contextmanager
def _take_turn(uid: str) -> Iterator[bool]:
    """Yield whether this process has the lock of a workload.

    The drains of a batch run side by side on one master. Without the lock, each could count on the pod that the other
    evicts. The lock is the name of an abstract socket, which has no file and ends with its process.
    """
    with socket.socket(socket.AF_UNIX) as lock:
        has_turn = True
        try:
            lock.bind(f"\0quorate-drain-{uid}")
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
            has_turn = False
        yield has_turn
