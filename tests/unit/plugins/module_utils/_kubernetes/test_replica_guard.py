"""What a real API server cannot be made to show, such as two drains that judge at the same moment, or only slowly."""

from __future__ import annotations

import uuid
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _node_plan, _replica_guard
from tests.clock import Clock

from .test_replicas import UNSCHEDULABLE, owned_by, pod


class FakeApi:
    """A StatefulSet whose pods are all ready. It serves one pod on a page."""

    def __init__(self, replicas: int) -> None:
        ready = {"type": "Ready", "status": "True"}
        self.pods = [pod(ready, uid=str(number), **owned_by("StatefulSet", "web")) for number in range(replicas)]
        self.workload = {"metadata": {"uid": uuid.uuid4().hex}, "spec": {"replicas": replicas, "selector": {}}}
        self.pages = 0

    def get(self, _path: str) -> Any:
        return self.workload

    def request(self, _method: str, _path: str, *, query: Any) -> Any:
        self.pages += 1
        number = int(query.get("continue", 0))
        return {"items": [self.pods[number]], "metadata": {"continue": str(number + 1)}}


def build_guard(api: Any) -> _replica_guard.ReplicaGuard:
    return _replica_guard.ReplicaGuard(api, options={"w1": _replica_guard.GuardOptions()}, seconds=0, since=0)


def test_second_drain_waits_until_the_first_has_evicted() -> None:
    api = FakeApi(2)
    with build_guard(api).judge(api.pods[0]) as first, build_guard(api).judge(api.pods[1]) as second:
        assert (first.hold, second.hold) == ("", "another drain works on StatefulSet shop/web")
    with build_guard(api).judge(api.pods[1]) as second:
        assert not second.hold


def test_large_workload_is_read_only_up_to_another_ready_pod() -> None:
    api = FakeApi(2000)
    with build_guard(api).judge(api.pods[0]) as decision:
        assert (decision, api.pages) == (_replica_guard.EvictionDecision(), 2)


class PendingApi(FakeApi):
    """The second pod is unschedulable. Beside the drained node, there is one other."""

    def __init__(self, node: dict[str, Any], *, has_autoscaler: bool) -> None:
        super().__init__(2)
        self.pods[1] = pod(UNSCHEDULABLE, uid="1", **owned_by("StatefulSet", "web"))
        self.nodes = [{**CORDONED, "metadata": {**BY_RUN, "name": "w1"}}, {"metadata": {"name": "w2"}, **node}]
        self.has_autoscaler = has_autoscaler

    def get(self, path: str) -> Any:
        return self.has_autoscaler if path == _replica_guard.AUTOSCALER_STATUS else self.workload

    def list_objects(self, _path: str) -> Any:
        return []

    def request(self, _method: str, path: str, **_options: Any) -> Any:
        return {"items": self.nodes if path.endswith("/nodes") else self.pods}


CORDONED = {"spec": {"unschedulable": True}}
BY_RUN = {"name": "w2", "annotations": {_node_plan.CORDONED_BY: "quorate"}}


def tainted(key: str) -> dict[str, Any]:
    return {"spec": {"taints": [{"key": key, "effect": "NoSchedule"}]}}


@pytest.mark.parametrize(
    ("node", "has_autoscaler", "waits"),
    [
        pytest.param({"spec": {}}, False, True, id="full"),
        pytest.param(tainted("node.kubernetes.io/not-ready"), False, True, id="NotReady"),
        pytest.param({**CORDONED, "metadata": BY_RUN}, False, True, id="cordoned by another run"),
        pytest.param(CORDONED, False, False, id="cordoned by a person"),
        pytest.param(tainted("gpu"), False, False, id="tainted"),
        pytest.param(tainted("gpu"), True, True, id="autoscaler"),
    ],
)
def test_last_replica_goes_early_only_if_no_node_will_take_the_other(
    node: dict[str, Any], has_autoscaler: bool, waits: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    clock = Clock()
    monkeypatch.setattr(_replica_guard, "time", clock)
    api: Any = PendingApi(node, has_autoscaler=has_autoscaler)
    guard = _replica_guard.ReplicaGuard(api, options={"w1": _replica_guard.GuardOptions()}, seconds=150, since=0)
    holds = []
    for _look in range(3):
        with guard.judge(api.pods[0]) as decision:
            holds.append(bool(decision.hold))
        clock.sleep(100)
    assert holds == [True, waits, False]


def judge_at(api: Any, seconds: list[int], monkeypatch: pytest.MonkeyPatch, **options: Any) -> list[str]:
    """Return what becomes of the first pod at some times of a drain."""
    clock = Clock()
    monkeypatch.setattr(_replica_guard, "time", clock)
    began = clock.time()
    by_node = {"w1": _replica_guard.GuardOptions(**options)}
    guard = _replica_guard.ReplicaGuard(api, options=by_node, seconds=150, since=began)
    outcomes = []
    for second in seconds:
        clock.sleep(began + second - clock.time())
        try:
            with guard.judge(api.pods[0]) as decision:
                outcomes.append("stays" if decision.hold else "goes")
        except _replica_guard.LastReplicaError:
            outcomes.append("stops")
    return outcomes


@pytest.mark.parametrize(
    ("is_scheduled", "options", "outcomes"),
    [
        pytest.param(True, {}, ["stays", "stays"], id="could start"),
        pytest.param(True, {"accept_downtime": ["shop/web"]}, ["goes", "goes"], id="accepted"),
        pytest.param(True, {"accept_downtime": ["shop/other"]}, ["stays", "stays"], id="another is accepted"),
        pytest.param(False, {}, ["stays", "goes"], id="full cluster"),
        pytest.param(False, {"leaving": True}, ["stays", "stops"], id="full cluster, and the node leaves"),
        pytest.param(False, {"last_replica": "stop"}, ["stays", "stops"], id="full cluster, and stop"),
    ],
)
def test_last_replica_goes_only_if_its_replacement_cannot_start(
    is_scheduled: bool, options: dict[str, Any], outcomes: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    api = PendingApi({"spec": {}}, has_autoscaler=False)
    if is_scheduled:
        api.pods[1] = pod({"type": "Ready", "status": "False"}, uid="1", **owned_by("StatefulSet", "web"))
        api.pods[1]["spec"] = {"nodeName": "w2"}
    assert judge_at(api, [0, 200], monkeypatch, **options) == outcomes


@pytest.mark.parametrize(("desired", "outcomes"), [(1, ["stays", "goes"]), (0, ["goes", "goes"])])
def test_last_replica_stays_while_the_status_of_its_budget_counts_another(
    desired: int, outcomes: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    status = {"currentHealthy": 2, "desiredHealthy": desired, "disruptionsAllowed": 2 - desired}
    budget = {"metadata": {"namespace": "shop"}, "spec": {"selector": {}}, "status": status}
    api = PendingApi({"spec": {}}, has_autoscaler=False)
    monkeypatch.setattr(api, "list_objects", lambda _path: [budget])
    assert judge_at(api, [0, 200], monkeypatch) == outcomes


class RemovedNodeApi(PendingApi):
    """The second pod still counts as ready, although its Node is gone."""

    def __init__(self) -> None:
        super().__init__({"spec": {}}, has_autoscaler=False)
        self.pods = FakeApi(2).pods
        self.pods[1]["spec"] = {"nodeName": "removed"}

    def get(self, path: str) -> Any:
        return None if path.endswith("/nodes/removed") else self.workload


def test_pod_of_a_removed_node_is_no_other_replica(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = Clock()
    monkeypatch.setattr(_replica_guard, "time", clock)
    api: Any = RemovedNodeApi()
    guard = _replica_guard.ReplicaGuard(api, options={"w1": _replica_guard.GuardOptions()}, seconds=150, since=0)
    for _look in range(2):
        with guard.judge(api.pods[0]) as decision:
            assert decision.hold
        clock.sleep(60)
    api.pods[1]["spec"] = {"nodeName": "w2"}
    with guard.judge(api.pods[0]) as decision:
        assert decision == _replica_guard.EvictionDecision()
