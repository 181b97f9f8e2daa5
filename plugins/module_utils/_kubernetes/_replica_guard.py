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
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from .._timestamp import parse_api_time
from . import _client, _drain_plan, _node_plan, _placement, _pod_events, _readiness, _replicas, _surge, _volumes
from ._model import KubernetesObject

WAIT = "wait"
STOP = "stop"
EVICT = "evict"

BY_BUDGET = "its PodDisruptionBudget allows that"
BY_SETTING = "workers_drain_last_replica is evict"
BY_CONSENT = "you have accepted its downtime"
NO_OTHER_NODE = "no other node takes its pods"

CONFIRM_SECONDS = 3
"""Controllers and the scheduler need a moment to react, so one look does not show that no replacement comes."""
PAGE_SIZE = 20
AUTOSCALER_STATUS = _client.CONFIG_MAPS.path(name="cluster-autoscaler-status", namespace="kube-system")


@dataclasses.dataclass(frozen=True)
class GuardOptions:
    """How the pods of one node are protected.

    Attributes:
        last_replica: L(WAIT), L(STOP) or L(EVICT).
        surge: whether the only pod of a Deployment is replaced before its eviction.
        leaving: whether the node leaves the cluster, so that no pod can return to it.
        accept_downtime: patterns for the workloads that are not protected.
    """

    last_replica: str = WAIT
    surge: bool = True
    leaving: bool = False
    accept_downtime: Sequence[str] = ()

    @classmethod
    def select(cls, values: Mapping[str, Any]) -> GuardOptions:
        """Take the options out of a mapping that has other keys too."""
        return cls(**{field.name: values[field.name] for field in dataclasses.fields(cls) if field.name in values})

    def explain_consent(self, name: _replicas.Workload) -> str:
        """Return why the last ready pod of a workload goes without a wait. Empty if it is protected."""
        if name.matches(self.accept_downtime):
            return BY_CONSENT
        return BY_SETTING if self.last_replica == EVICT else ""

    def stops_at(self, obstacle: str) -> bool:
        """Return whether a pod stays although its replacement cannot start before it ends."""
        return self.last_replica == STOP or (self.leaving and obstacle == _replicas.NO_NODE)


class LastReplicaError(_node_plan.NodeError):
    """The drain stops, because it would end a workload."""

    def __init__(self, name: _replicas.Workload, reason: str) -> None:
        super().__init__(
            f"The drain has stopped before the last ready replica of {name}, because {reason}. "
            "Remove the cause and run again."
        )
        self.workload = name


@dataclasses.dataclass(frozen=True)
class EvictionDecision:
    """Whether a pod may be evicted now.

    Attributes:
        hold: why it has to stay; empty if it may be evicted.
        downtime: why its eviction leaves its workload without a ready pod; empty if it does not.
        is_last_replica: whether it stays because its workload has no other ready pod.
    """

    hold: str = ""
    downtime: str = ""
    is_last_replica: bool = False


@dataclasses.dataclass(frozen=True)
class _LastReplica:
    """The only ready pod of a workload.

    Attributes:
        name: the name of the workload.
        workload: its object.
        pod: the pod.
        others: the other pods of the workload.
        budgets: the PodDisruptionBudgets that cover the pod.
        options: those of its node.
    """

    name: _replicas.Workload
    workload: KubernetesObject
    pod: KubernetesObject
    others: Sequence[KubernetesObject]
    budgets: Sequence[KubernetesObject]
    options: GuardOptions


class ReplicaGuard:
    """Judges each eviction of one drain."""

    def __init__(
        self, client: _client.Client, *, options: Mapping[str, GuardOptions], seconds: float, since: float
    ) -> None:
        """Prepare the guard.

        Args:
            client: the client of the API.
            options: those of each node that is drained, by its name.
            seconds: how long the drain waits for a replacement that cannot start, as for lack of room.
            since: when the drain began, in seconds since the epoch.
        """
        self._client = client
        self._options = options
        self._seconds = seconds
        self._since = since
        self._stuck_since: dict[_replicas.Workload, float] = {}

    @contextlib.contextmanager
    def judge(self, pod: KubernetesObject) -> Iterator[EvictionDecision]:
        """Yield the decision on a pod. Evict it within the block, during which other drains leave its workload alone."""
        name = _replicas.find_workload(pod)
        options = self._options[pod["spec"]["nodeName"]]
        workload = self._read_workload(name, options) if name else None
        if not name or not workload:
            yield EvictionDecision()
            return
        with _take_turn(workload["metadata"]["uid"]) as has_turn:
            if has_turn:
                yield self._judge(name, workload, uid=pod["metadata"]["uid"], options=options)
            else:
                yield EvictionDecision(hold=f"another drain works on {name}")

    def lacks_room(self, pod: KubernetesObject) -> bool:
        """Return whether the scheduler refuses a pod, although another node suits it."""
        return _replicas.is_unschedulable(pod) and not self._is_unplaceable(pod)

    def _read_workload(self, name: _replicas.Workload, options: GuardOptions) -> KubernetesObject | None:
        """Return a workload, unless its pods are to end anyway."""
        try:
            workload = self._client.get(name.path)
        except _client.KubernetesError as error:
            if error.status != 403 or options.last_replica == STOP:
                raise
            # An API server that starts forbids everything. Otherwise the task has an identity that may only evict.
            self._client.wait_ready(0)
            return None
        if not workload or workload["metadata"].get("deletionTimestamp") or not workload["spec"]["replicas"]:
            return None
        return workload

    def _judge(
        self, name: _replicas.Workload, workload: KubernetesObject, *, uid: str, options: GuardOptions
    ) -> EvictionDecision:
        # Also the pod itself is read again, because it may have become ready since the drain has listed it.
        pod = None
        others = []
        has_fresh_replica = False
        for replica in self._list_replicas(name, workload):
            if replica["metadata"]["uid"] == uid:
                pod = replica
            elif not _replicas.is_ready(replica) or self._has_come_back(replica, workload):
                others.append(replica)
            elif self._has_lost_node(replica):
                continue
            elif _replicas.is_available(replica, workload, now=time.time()):
                return EvictionDecision()
            else:
                has_fresh_replica = True
        if not pod or not _replicas.is_ready(pod):
            return EvictionDecision()

        all_budgets = self._client.list_objects(_client.BUDGETS.path(namespace=name.namespace))
        budgets = [budget for budget in all_budgets if _drain_plan.covers(budget, pod)]
        last = _LastReplica(name, workload, pod, others, budgets, options)
        return self._await_availability(last) if has_fresh_replica else self._judge_last_replica(last)

    def _judge_last_replica(self, last: _LastReplica) -> EvictionDecision:
        if consent := last.options.explain_consent(last.name):
            return EvictionDecision(downtime=consent)
        if _replicas.get_released_hash(last.pod):
            return self._await_replacement(last)
        if last.workload["spec"]["replicas"] == 1:
            return self._start_replacement(last)
        if last.budgets:
            return self._judge_by_budgets(last)
        return self._await_replacement(last)

    def _judge_by_budgets(self, last: _LastReplica) -> EvictionDecision:
        """The API judges by the status of a budget, which may be older or newer than the pods that were read."""
        wants_ready_pods = any((budget.get("status") or {}).get("desiredHealthy") for budget in last.budgets)
        if wants_ready_pods and not self._is_time_over():
            return EvictionDecision(
                hold=f"it is the last ready replica of {last.name}, which has a PodDisruptionBudget"
            )
        return EvictionDecision(downtime=BY_BUDGET)

    def _await_availability(self, last: _LastReplica) -> EvictionDecision:
        """Another pod is ready, but not yet for C(minReadySeconds). So the eviction is no downtime in any case."""
        is_guarded = not last.budgets or _replicas.get_released_hash(last.pod)
        if self._is_time_over() or not is_guarded or last.options.explain_consent(last.name):
            return EvictionDecision()
        return EvictionDecision(
            hold=f"it stays until another pod of {last.name} has been ready for its minReadySeconds"
        )

    def _has_come_back(self, pod: KubernetesObject, workload: KubernetesObject) -> bool:
        """Return whether a pod came to a node despite the cordon of a drain. It ends when that node stops."""
        if not _placement.tolerates_cordon(pod) and not _placement.bypasses_scheduler(workload):
            return False
        if parse_api_time(pod["metadata"]["creationTimestamp"]) < int(self._since):
            return False
        name = pod["spec"].get("nodeName")
        if not name or name in self._options:
            return bool(name)
        node = self._client.get(_client.NODES.path(name=name))
        return bool(node and _is_cordoned_by_run(node))

    def _has_lost_node(self, pod: KubernetesObject) -> bool:
        """Return whether the Node of a pod was deleted. The pod stays ready until Kubernetes deletes it, a minute later."""
        name = pod["spec"].get("nodeName")
        try:
            return bool(name) and not self._client.get(_client.NODES.path(name=name))
        except _client.KubernetesError as error:
            if error.status != 403:
                raise
            return False

    def _list_replicas(self, name: _replicas.Workload, workload: KubernetesObject) -> Iterator[KubernetesObject]:
        """Yield the pods of a workload. It may have thousands, and mostly the first page has a ready one."""
        labels = workload["spec"]["selector"].get("matchLabels") or {}
        query = {"labelSelector": ",".join(f"{key}={value}" for key, value in labels.items())}
        path = _client.PODS.path(namespace=name.namespace)
        for page in _client.list_pages(self._client, path, size=PAGE_SIZE, query=query):
            yield from (pod for pod in page.get("items") or [] if _replicas.find_workload(pod) == name)

    def _start_replacement(self, last: _LastReplica) -> EvictionDecision:
        claims = _surge.read_claims(self._client, last.pod) if last.options.surge else []
        gap = _surge.explain_gap(last.workload, last.pod, claims, is_requested=last.options.surge)
        if gap and not last.options.leaving:
            return EvictionDecision(downtime=gap)
        if _placement.bypasses_scheduler(last.workload) or self._is_unplaceable(last.pod):
            return _give_up(last, NO_OTHER_NODE, obstacle=_replicas.NO_NODE)
        if gap:
            return EvictionDecision(downtime=gap)
        # With a budget, the pod may have been put back because a quota forbids the second one.
        if _surge.would_evade(last.budgets, last.pod) or (last.budgets and self._is_time_over()):
            return EvictionDecision(downtime=BY_BUDGET)
        try:
            _surge.release(self._client, last.pod)
        except _client.KubernetesError as error:
            reason = f"its pod cannot be taken out of its ReplicaSet: {error}"
            return _hold_last_replica(last.name, reason) if error.is_transient else _give_up(last, reason)
        return _hold_last_replica(last.name)

    def _await_replacement(self, last: _LastReplica) -> EvictionDecision:
        """Hold the pod until the drain times out, unless its replacement cannot start before it ends."""
        pending = filter(_replicas.is_unschedulable, last.others)
        unplaceable = [pod["metadata"]["name"] for pod in pending if self._is_unplaceable(pod)]
        stall = _replicas.find_stall(last.workload, last.others, now=time.time(), unplaceable=unplaceable)
        is_hopeless = self._is_confirmed(last.name, stall)
        if not is_hopeless and not self._is_time_over():
            return _hold_last_replica(last.name, stall.reason if stall else self._explain_others(last))

        if stall and stall.obstacle:
            if not last.others:
                # A ReplicaSet retries at once only if a pod of its own ends. And a budget takes the number of replicas
                # from the controllers of its pods: without one, it allows nothing.
                _surge.put_back(self._client, [last.pod])
            return _give_up(last, stall.reason, obstacle=stall.obstacle)
        if claim := self._find_contested_claim(last):
            return _give_up(last, f"only one node can use its PVC {claim}")
        reason = "; ".join(filter(None, [stall.reason if stall else "", self._explain_others(last)]))
        if is_hopeless:
            raise LastReplicaError(last.name, reason)
        return _hold_last_replica(last.name, reason)

    def _is_confirmed(self, name: _replicas.Workload, stall: _replicas.Stall | None) -> bool:
        """Return whether a stall has been final for L(CONFIRM_SECONDS)."""
        if not stall or not stall.is_final:
            self._stuck_since.pop(name, None)
            return False
        now = time.time()
        return now >= self._stuck_since.setdefault(name, now) + CONFIRM_SECONDS

    def _explain_others(self, last: _LastReplica) -> str:
        """Return why another pod is not ready. Events are costly to read, so they count only after a long wait."""
        pods = [pod for pod in last.others if not pod["metadata"].get("deletionTimestamp")][:1]
        warnings = _pod_events.read_warnings(self._client, pods) if self._is_time_over() else {}
        return "".join(_readiness.describe_pod_problems(pods, warnings=warnings))

    def _find_contested_claim(self, last: _LastReplica) -> str:
        """Return a claim of the pod that keeps its other replicas from starting on another node."""
        own = _surge.read_claims(self._client, last.pod)
        wanted = {claim["metadata"]["name"] for pod in last.others for claim in _surge.read_claims(self._client, pod)}
        return _surge.find_exclusive_claim(claim for claim in own if claim["metadata"]["name"] in wanted)

    def _is_unplaceable(self, pod: KubernetesObject) -> bool:
        """Return whether no other node takes such a pod, whichever pods end and whichever nodes recover."""
        try:
            return not self._has_suitable_node(pod) and not self._client.get(AUTOSCALER_STATUS)
        except _client.KubernetesError as error:
            if error.status != 403:
                raise
            return False

    def _has_suitable_node(self, pod: KubernetesObject) -> bool:
        names = [claim["spec"].get("volumeName", "") for claim in _surge.read_claims(self._client, pod)]
        volumes = [
            self._client.get(_volumes.VOLUMES.path(name=name))
            for name in names
            if _replicas.OBJECT_NAME.fullmatch(name)
        ]
        for page in _client.list_pages(self._client, _client.NODES.path(), size=PAGE_SIZE):
            for node in page.get("items") or []:
                has_volumes = all(_placement.has_volume(node, volume) for volume in volumes)
                if has_volumes and _placement.suits(node, pod) and self._may_open(node, pod):
                    return True
        return False

    def _may_open(self, node: KubernetesObject, pod: KubernetesObject) -> bool:
        """Return whether no cordon keeps a pod from a node for good. Another run may be about to uncordon its node."""
        if node["metadata"]["name"] in self._options:
            return False
        return not node["spec"].get("unschedulable") or _placement.tolerates_cordon(pod) or _is_cordoned_by_run(node)

    def _is_time_over(self) -> bool:
        return time.time() >= self._since + self._seconds


def _is_cordoned_by_run(node: KubernetesObject) -> bool:
    annotations = node["metadata"].get("annotations") or {}
    return bool(node["spec"].get("unschedulable")) and _node_plan.CORDONED_BY in annotations


def _give_up(last: _LastReplica, reason: str, *, obstacle: str = "") -> EvictionDecision:
    """Decide about a pod whose replacement cannot start before it ends."""
    if last.options.stops_at(obstacle) and not last.budgets:
        raise LastReplicaError(last.name, reason)
    return EvictionDecision(downtime=reason)


def _hold_last_replica(name: _replicas.Workload, reason: str = "") -> EvictionDecision:
    hold = f"it is the last ready replica of {name}, and stays until another one is ready"
    return EvictionDecision(hold=f"{hold}: {reason}" if reason else hold, is_last_replica=True)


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
