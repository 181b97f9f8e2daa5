"""The module node drains, cordons and uncordons through errors of the API. Only the answers of the server are simulated."""

from __future__ import annotations

import json
import re
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import (
    _client,
    _controllers,
    _drain_apply,
    _node_apply,
    _node_drain,
    _node_plan,
)
from ansible_collections.quorate.kubernetes.plugins.modules import node
from tests.clock import Clock

from .test_drain_apply import BUDGET, pod

WEBHOOK = 'Internal error occurred: failed calling webhook "guard.example.com": connection refused'
EVICTION, PATCH = "POST .*/eviction", "PATCH .*/nodes/w1"
REQUESTS = ["GET .*/nodes/w1", "GET .*/daemonsets", "GET .*/pods", PATCH, EVICTION, "."]
FOR_EVER = 1e9


class Server(_client.Client):
    """One node and its pods. Requests that match a pattern fail until a time."""

    def __init__(self, clock: Clock) -> None:
        super().__init__("https://api", context=None)
        self.clock = clock
        self.node: dict[str, Any] = {
            "metadata": {"name": "w1"},
            "status": {"conditions": [{"type": "Ready", "status": "True"}]},
        }
        self.pods, self.budgets = [pod("web")], []
        self.errors: list[tuple[str, int, float, float]] = []
        self.delay = 0.0

    def fail(self, pattern: str, status: int, *, until: float, since: float = 0) -> None:
        self.errors.append((pattern, status, since, until))

    @property
    def cordoned(self) -> bool:
        return bool(self.node.get("spec", {}).get("unschedulable"))

    def _send(self, method: str, target: str, content: bytes | None, _headers: Any) -> tuple[int, str]:
        path = target.partition("?")[0]
        for pattern, status, since, until in self.errors:
            if re.match(pattern, f"{method} {path}") and since <= self.clock.time() < until:
                self.clock.sleep(self.delay)
                return status, json.dumps({"message": WEBHOOK if status == 500 else "no"})
        if method == "PATCH":
            self.node = _node_plan.apply_merge_patch(self.node, json.loads(content))
        if method == "POST":
            self.pods = [one for one in self.pods if one["metadata"]["name"] != path.split("/")[-2]]
        lists = {"pods": self.pods, "poddisruptionbudgets": self.budgets}
        return 200, json.dumps(self.node if path.endswith("/w1") else {"items": lists.get(path.split("/")[-1], [])})

    def run(self, state: str = "drained", **options: Any) -> dict[str, Any]:
        defaults = {name: spec.get("default") for name, spec in node.ARGUMENT_SPEC.items()}
        return node.run(
            {**defaults, "name": "w1", "state": state, "uncordon_on_failure": True, **options}, check_mode=False
        )


@pytest.fixture
def server(monkeypatch: pytest.MonkeyPatch) -> Server:
    found = Server(Clock())
    for module in (_client, _drain_apply, _node_apply, _node_drain):
        monkeypatch.setattr(module, "time", found.clock)
    monkeypatch.setattr(_client, "build_module_client", lambda _parameters: found)
    return found


@pytest.mark.parametrize("status", [0, 429, 500, 502, 503, 504])
@pytest.mark.parametrize("pattern", REQUESTS)
def test_each_request_of_a_drain_outlasts_an_error(server: Server, pattern: str, status: int) -> None:
    server.fail(pattern, status, until=200)
    result = server.run()
    assert (result["waiting"], result["evicted"], server.pods, server.cordoned) == ([], ["shop/web"], [], True)


@pytest.mark.parametrize("status", [0, 500, 502])
def test_cordon_and_uncordon_outlast_an_error(server: Server, status: int) -> None:
    server.fail(PATCH, status, until=100)
    assert server.run("cordoned")["changed"]
    assert server.cordoned
    server.fail(".", status, until=300)
    assert server.run("uncordoned", wait_ready=["w1"])["changed"]
    assert not server.cordoned


def test_api_server_that_restarts_forbids_requests_at_first(server: Server) -> None:
    server.fail(EVICTION, 429, until=20)
    server.fail(".", 0, since=20, until=60)
    server.fail("GET /readyz", 500, since=60, until=90)
    server.fail(".", 403, since=60, until=90)
    assert server.run()["evicted"] == ["shop/web"]


@pytest.mark.parametrize("status", [400, 401, 403, 422])
@pytest.mark.parametrize("pattern", ["GET .*/pods", PATCH, EVICTION])
def test_error_that_cannot_pass_fails_at_once(server: Server, pattern: str, status: int) -> None:
    server.fail(pattern, status, until=_node_drain.SCHEDULER_SECONDS + 1)
    with pytest.raises(_client.KubernetesError, match=f"HTTP {status}"):
        server.run()
    assert not server.cordoned


@pytest.mark.parametrize("status", [404, 409])
def test_pod_counts_as_gone_only_if_the_list_lacks_it(server: Server, status: int) -> None:
    server.fail(EVICTION, status, until=FOR_EVER)
    assert f"(HTTP {status})" in server.run()["msg"]


@pytest.mark.parametrize(
    ("metadata", "budgets", "status", "words"),
    [
        pytest.param({}, 0, 500, ['webhook "guard.example.com"'], id="webhook"),
        pytest.param({}, 1, 429, ["PodDisruptionBudget shop/web allows no disruption"], id="budget"),
        pytest.param({}, 1, 500, ["guard.example.com", "allows no disruption"], id="webhook and budget"),
        pytest.param({}, 2, 500, ["more than one PodDisruptionBudget"], id="two budgets"),
        pytest.param(
            {"deletionTimestamp": "1970-01-01T00:00:00Z", "finalizers": ["a.io/keep"]},
            0,
            0,
            ["finalizer a.io/keep"],
            id="finalizer",
        ),
        pytest.param(
            {"deletionTimestamp": "1970-01-01T01:00:00Z", "deletionGracePeriodSeconds": 3600},
            1,
            0,
            ["grace period of 3600 s"],
            id="grace period",
        ),
        pytest.param(
            {"deletionTimestamp": "1970-01-01T00:00:30Z", "deletionGracePeriodSeconds": 30},
            0,
            0,
            ["kubelet of w1 has not"],
            id="dead kubelet",
        ),
    ],
)
def test_failure_says_what_holds_the_pod(
    server: Server, metadata: dict[str, Any], budgets: int, status: int, words: list[str]
) -> None:
    server.pods, server.budgets = [pod("web", **metadata)], [BUDGET] * budgets
    server.fail(EVICTION, status, until=FOR_EVER)
    result = server.run(wait_timeout=60)
    assert result["failed"]
    assert all(word in result["msg"] for word in ["pod shop/web: ", "workers_drain_timeout", *words]), result["msg"]
    assert not server.cordoned


def test_webhook_that_hangs_neither_starves_other_pods_nor_outlasts_the_time(server: Server) -> None:
    server.pods, server.delay = [pod(f"guarded-{number}") for number in range(5)] + [pod("free")], 10
    server.fail("POST .*/guarded", 500, until=FOR_EVER)
    assert server.run(wait_timeout=100)["evicted"] == ["shop/free"]
    server.pods = [pod(f"guarded-{number}") for number in range(100)]
    began = server.clock.time()
    assert server.run(wait_timeout=100)["failed"]
    assert server.clock.time() - began < 120


@pytest.mark.parametrize(("until", "cordoned"), [(110, False), (FOR_EVER, True)])
def test_api_server_is_down_when_the_time_is_over(server: Server, until: float, cordoned: bool) -> None:
    server.budgets = [BUDGET]
    server.fail(".", 0, since=30, until=until)
    server.fail(EVICTION, 429, until=FOR_EVER)
    message = server.run(wait_timeout=60)["msg"]
    assert "no answer" in message
    assert "allows no disruption" in message
    assert (server.cordoned, "may still be cordoned" in message) == (cordoned, cordoned)


def test_part_of_a_long_wait_reports_an_error_and_does_not_fail(server: Server) -> None:
    server.fail(".", 502, until=FOR_EVER)
    result = server.run(wait_part={"seconds": 10, "last": False})
    assert "failed" not in result
    assert "HTTP 502" in result["waiting"][0]


@pytest.mark.parametrize("pods", [[], [pod("web")]])
def test_controller_manager_is_awaited_only_before_an_eviction(
    server: Server, monkeypatch: pytest.MonkeyPatch, pods: list[Any]
) -> None:
    waits = []
    monkeypatch.setattr(_controllers, "await_leader", lambda _client: waits.append(server.pods))
    server.pods = pods
    server.run()
    assert waits == ([pods] if pods else [])
    assert server.cordoned


def test_pod_that_the_scheduler_binds_just_after_the_cordon_is_evicted(
    server: Server, monkeypatch: pytest.MonkeyPatch
) -> None:
    def bind(_seconds: float) -> None:
        monkeypatch.setattr(server.clock, "sleep", sleep)
        server.pods.append(pod("late"))

    sleep = server.clock.sleep
    monkeypatch.setattr(_controllers, "await_leader", lambda _client: None)
    monkeypatch.setattr(server.clock, "sleep", bind)
    assert server.run()["evicted"] == ["shop/late", "shop/web"]


def test_pods_that_came_since_the_first_execution_neither_go_nor_stop_the_drain(server: Server) -> None:
    server.pods += [pod("again"), pod("helper", ownerReferences=[])]
    result = server.run(listed_pods=["uid-web"])
    assert (result["evicted"], result["waiting"], len(result["left"])) == (["shop/web"], [], 2)
