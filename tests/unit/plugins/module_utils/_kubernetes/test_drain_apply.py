"""Draining of nodes, with a fake API."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _drain_apply,
    _drain_plan,
    _replica_guard,
)
from tests.clock import Clock

NODE = {"metadata": {"name": "w1"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
UNREACHABLE = {"metadata": {"name": "w1"}, "status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}
OWNER = [{"kind": "ReplicaSet", "name": "web", "controller": True}]


def pod(name: str, **metadata: Any) -> dict[str, Any]:
    complete = {
        "namespace": "shop",
        "name": name,
        "uid": f"uid-{name}",
        "labels": {"app": "web"},
        "ownerReferences": OWNER,
        **metadata,
    }
    status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
    return {"metadata": complete, "spec": {"nodeName": "w1"}, "status": status}


BUDGET = {
    "metadata": {"namespace": "shop", "name": "web"},
    "spec": {"selector": {"matchLabels": {"app": "web"}}},
    "status": {"currentHealthy": 1, "desiredHealthy": 1},
}


class FakeApi:
    """Pods of one node. Each eviction returns the next status: 201 deletes the pod, 202 leaves it terminating."""

    def __init__(self, pods: list[dict[str, Any]], statuses: list[int]) -> None:
        self.pods = {entry["metadata"]["name"]: entry for entry in pods}
        self.statuses = statuses
        self.evictions: list[str] = []

    def list_objects(self, path: str, *, query: Mapping[str, str] | None = None) -> list[dict[str, Any]]:
        if path.endswith("/pods"):
            assert query == {"fieldSelector": "spec.nodeName=w1"}
            return list(self.pods.values())
        return [BUDGET] if path.endswith("/poddisruptionbudgets") else []

    def request(self, method: str, path: str, *, body: Mapping[str, Any]) -> dict[str, Any]:
        name = path.split("/")[-2]
        assert (method, path) == ("POST", f"/api/v1/namespaces/shop/pods/{name}/eviction")
        assert body["deleteOptions"]["preconditions"] == {"uid": f"uid-{name}"}
        self.evictions.append(name)
        status = self.statuses.pop(0) if self.statuses else 201
        if status == 202:
            self.pods[name]["metadata"]["deletionTimestamp"] = "now"
        elif status in (201, 404):
            del self.pods[name]
        if status >= 400:
            raise _client.KubernetesError(f"refused with {status}", status=status)
        return {}


def draining(api: FakeApi, monkeypatch: pytest.MonkeyPatch) -> _drain_apply.Drainer:
    monkeypatch.setattr(_drain_apply, "time", Clock())
    monkeypatch.setattr(_drain_apply, "POLL_SECONDS", 0.01)
    monkeypatch.setattr(_drain_plan, "BACKOFF_SECONDS", (0.02,))
    client: Any = api
    guard = _replica_guard.ReplicaGuard(client, options={"w1": _replica_guard.GuardOptions()}, seconds=0, since=0)
    return _drain_apply.Drainer(client, options={"w1": _drain_plan.DrainOptions()}, grace_period=None, guard=guard)


@pytest.mark.parametrize(
    ("statuses", "attempts", "evicted"),
    [
        pytest.param([], 1, ["shop/web"], id="evicted"),
        pytest.param([429, 429], 3, ["shop/web"], id="blocked by a budget twice"),
        pytest.param([503], 2, ["shop/web"], id="API server unavailable once"),
        pytest.param([404], 1, [], id="pod already deleted"),
    ],
)
def test_drain(statuses: list[int], attempts: int, evicted: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    api = FakeApi([pod("web")], statuses)
    worker = draining(api, monkeypatch)
    assert worker.drain([NODE], timeout=5) == []
    assert api.evictions == ["web"] * attempts
    assert worker.evicted == evicted


def test_terminating_pods_are_evicted_once(monkeypatch: pytest.MonkeyPatch) -> None:
    api = FakeApi([pod("web")], [202])
    worker = draining(api, monkeypatch)
    remaining = worker.drain([NODE], timeout=0.1)
    assert api.evictions == ["web"]
    assert worker.explain_remaining([NODE], remaining) == ["pod shop/web: it is being deleted"]
    api.pods.clear()
    assert worker.drain([NODE], timeout=0.1) == []


def test_drain_does_not_wait_for_pods_of_an_unreachable_node(monkeypatch: pytest.MonkeyPatch) -> None:
    api = FakeApi([pod("web")], [202])
    assert draining(api, monkeypatch).drain([UNREACHABLE], timeout=5) == []
    assert api.evictions == ["web"]


def test_error_after_the_timeout_names_the_blocking_budget(monkeypatch: pytest.MonkeyPatch) -> None:
    api = FakeApi([pod("web")], [429] * 1000)
    worker = draining(api, monkeypatch)
    remaining = worker.drain([NODE], timeout=0.1)
    [line] = worker.explain_remaining([NODE], remaining)
    assert line.startswith("pod shop/web: PodDisruptionBudget shop/web allows no disruption: 1 pods are healthy, 1 are")
    assert worker.evicted == []
    assert 1 < len(api.evictions) <= 6, "blocked evictions must be retried with a delay"


def test_forbidden_eviction_ends_the_drain(monkeypatch: pytest.MonkeyPatch) -> None:
    with pytest.raises(_client.KubernetesError, match="Evicting the pod shop/web failed: refused with 403"):
        draining(FakeApi([pod("web")], [403]), monkeypatch).drain([NODE], timeout=5)


def test_new_pod_without_a_controller_is_reported_and_not_evicted(monkeypatch: pytest.MonkeyPatch) -> None:
    api = FakeApi([pod("bare", ownerReferences=[], labels={})], [])
    worker = draining(api, monkeypatch)
    remaining = worker.drain([NODE], timeout=0.05)
    assert api.evictions == []
    assert "it has no controller" in worker.explain_remaining([NODE], remaining)[0]


@pytest.mark.parametrize(
    ("labels", "blocked"),
    [
        pytest.param(
            {"app": "web"},
            ["pod shop/web: PodDisruptionBudget shop/web allows no disruption"],
            id="exhausted PodDisruptionBudget",
        ),
        pytest.param({"app": "other"}, [], id="no PodDisruptionBudget"),
    ],
)
def test_check_mode_lists_only_pods_that_a_budget_blocks(
    labels: dict[str, str], blocked: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    worker = draining(FakeApi([pod("web", labels=labels)], []), monkeypatch)
    lines = worker.explain_blocked([NODE], worker.decide([NODE]))
    assert [line.partition(": 1 pods")[0] for line in lines] == blocked
