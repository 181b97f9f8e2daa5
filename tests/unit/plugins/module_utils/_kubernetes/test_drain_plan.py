"""Plan of a drain: which pods are evicted, and which disruption budgets block them."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _drain_plan

DAEMON_SETS = frozenset({("shop", "agent")})


def pod(**more: Any) -> dict[str, Any]:
    metadata: dict[str, Any] = {"namespace": "shop", "name": "web", "uid": "u", **more.pop("metadata", {})}
    if "owner" in more:
        kind, name = more.pop("owner").split("/")
        controller = {"apiVersion": more.pop("api", "apps/v1"), "kind": kind, "name": name, "controller": True}
        metadata["ownerReferences"] = [{"apiVersion": "v1", "kind": "Other", "name": "x"}, controller]
    return {
        "metadata": metadata,
        "spec": {"nodeName": "w1", **more.pop("spec", {})},
        "status": {"phase": "Running", **more},
    }


MIRROR = {"annotations": {"kubernetes.io/config.mirror": "x"}}
EMPTY_DIR = {"volumes": [{"name": "cache", "emptyDir": {}}, {"name": "config", "configMap": {}}]}
TERMINATING = {"deletionTimestamp": "2026-01-01T00:00:00Z"}


@pytest.mark.parametrize(
    ("entry", "options", "action", "reason"),
    [
        pytest.param(pod(owner="ReplicaSet/web"), {}, "evict", "", id="pod of a workload"),
        pytest.param(pod(metadata=MIRROR), {}, "leave", "static pod", id="static pod"),
        pytest.param(pod(phase="Succeeded"), {}, "leave", "finished", id="succeeded"),
        pytest.param(pod(phase="Failed", spec=EMPTY_DIR), {}, "leave", "finished", id="failed"),
        pytest.param(pod(owner="DaemonSet/agent"), {}, "leave", "the DaemonSet agent", id="DaemonSet pod"),
        pytest.param(
            pod(owner="DaemonSet/agent", spec=EMPTY_DIR),
            {},
            "leave",
            "the DaemonSet agent",
            id="DaemonSet pod with emptyDir",
        ),
        pytest.param(
            pod(owner="DaemonSet/agent"),
            {"ignore_daemonsets": False},
            "refuse",
            "set ignore_daemonsets",
            id="DaemonSet pod, ignore_daemonsets disabled",
        ),
        pytest.param(
            pod(owner="DaemonSet/old"), {}, "refuse", "its DaemonSet old is gone", id="pod of a deleted DaemonSet"
        ),
        pytest.param(pod(owner="DaemonSet/old"), {"force": True}, "evict", "", id="pod of a deleted DaemonSet, forced"),
        pytest.param(pod(owner="DaemonSet/old", api="a.io/v1"), {}, "evict", "", id="DaemonSet of an operator"),
        pytest.param(pod(), {}, "refuse", "it has no controller", id="no controller"),
        pytest.param(pod(), {"force": True}, "evict", "", id="no controller, forced"),
        pytest.param(
            pod(owner="ReplicaSet/web", spec=EMPTY_DIR), {}, "refuse", "emptyDir volumes (cache)", id="emptyDir"
        ),
        pytest.param(
            pod(owner="ReplicaSet/web", spec=EMPTY_DIR), {"force": True}, "refuse", "emptyDir", id="emptyDir, forced"
        ),
        pytest.param(
            pod(owner="ReplicaSet/web", spec=EMPTY_DIR),
            {"delete_emptydir_data": True},
            "evict",
            "",
            id="emptyDir, deletion allowed",
        ),
        pytest.param(pod(metadata=TERMINATING, spec=EMPTY_DIR), {}, "await", "being deleted", id="terminating"),
    ],
)
def test_decide(entry: dict[str, Any], options: dict[str, bool], action: str, reason: str) -> None:
    decision = _drain_plan.decide(entry, options=_drain_plan.DrainOptions(**options), daemon_sets=DAEMON_SETS)
    assert decision.action == action
    assert reason in decision.reason
    assert bool(decision.reason) is bool(reason)
    assert (decision.pod, decision.node, decision.uid) == ("shop/web", "w1", "u")


def test_daemonset_of_the_same_name_in_another_namespace_does_not_count() -> None:
    other_namespace = pod(owner="DaemonSet/agent", metadata={"namespace": "bank"})
    assert (
        _drain_plan.decide(other_namespace, options=_drain_plan.DrainOptions(), daemon_sets=DAEMON_SETS).action
        == "refuse"
    )


def test_refused_and_ignored_pods() -> None:
    decisions = [
        _drain_plan.decide(entry, options=_drain_plan.DrainOptions(), daemon_sets=DAEMON_SETS)
        for entry in (pod(), pod(metadata=MIRROR), pod(owner="ReplicaSet/a"))
    ]
    assert [line.split(":")[0] for line in _drain_plan.describe_refused(decisions)] == ["pod shop/web"]
    assert _drain_plan.describe_ignored(decisions) == ["pod shop/web: it is a static pod"]


def budget(*, allowed: int = 0, healthy: int = 2, needed: int = 2, **more: Any) -> dict[str, Any]:
    status = {
        "disruptionsAllowed": allowed,
        "currentHealthy": healthy,
        "desiredHealthy": needed,
        "expectedPods": more.pop("expected", 2),
        "observedGeneration": more.pop("observed", 1),
    }
    spec = {"selector": {"matchLabels": {"app": "web"}}, **more}
    return {"metadata": {"namespace": "shop", "name": "web", "generation": 1}, "spec": spec, "status": status}


READY = {"conditions": [{"type": "Ready", "status": "True"}]}
LABELS = {"labels": {"app": "web"}}
NO_DISRUPTION = "PodDisruptionBudget shop/web allows no disruption"
ADD_REPLICA = "add a replica, or let the budget allow one with minAvailable or maxUnavailable"
ALLOW_UNHEALTHY = "this pod is not ready itself, so set unhealthyPodEvictionPolicy: AlwaysAllow in the budget"
REPAIR_OTHERS = "make its other pods ready, or give them a node to run on"


@pytest.mark.parametrize(
    ("entry", "budgets", "lines"),
    [
        pytest.param(pod(metadata=LABELS, **READY), [budget(allowed=1)], [], id="disruption allowed"),
        pytest.param(
            pod(metadata=LABELS, **READY),
            [budget()],
            [f"{NO_DISRUPTION}: 2 pods are healthy, 2 are needed: {ADD_REPLICA}"],
            id="no disruption allowed",
        ),
        pytest.param(
            pod(metadata=LABELS, **READY),
            [budget(expected=3)],
            [f"{NO_DISRUPTION}: 2 pods are healthy, 2 are needed: {REPAIR_OTHERS}"],
            id="another pod is not ready",
        ),
        pytest.param(pod(metadata={"labels": {"app": "other"}}, **READY), [budget()], [], id="pod of another workload"),
        pytest.param(pod(metadata={**LABELS, "namespace": "bank"}, **READY), [budget()], [], id="in another namespace"),
        pytest.param(pod(metadata=LABELS), [budget()], [], id="not ready, enough other pods are"),
        pytest.param(
            pod(metadata=LABELS),
            [budget(healthy=1)],
            [f"{NO_DISRUPTION}: 1 pods are healthy, 2 are needed: {ALLOW_UNHEALTHY}"],
            id="not ready, too few other pods are",
        ),
        pytest.param(
            pod(metadata=LABELS),
            [budget(healthy=1, unhealthyPodEvictionPolicy="AlwaysAllow")],
            [],
            id="not ready, always allowed",
        ),
        pytest.param(pod(metadata=LABELS, phase="Pending"), [budget()], [], id="pending"),
        pytest.param(pod(metadata={**LABELS, **TERMINATING}, **READY), [budget()], [], id="terminating"),
        pytest.param(
            pod(metadata=LABELS, **READY),
            [budget(allowed=1, observed=0)],
            [
                f"{NO_DISRUPTION}: 2 pods are healthy, 2 are needed: its status is outdated, so check kube-controller-manager"
            ],
            id="budget status outdated",
        ),
        pytest.param(
            pod(metadata=LABELS, **READY),
            [budget(allowed=1), budget(allowed=1)],
            [
                "more than one PodDisruptionBudget covers it (shop/web, shop/web), so the API refuses every eviction: "
                "keep only one of them"
            ],
            id="two budgets",
        ),
        pytest.param(pod(metadata=LABELS, **READY), [budget(selector=None)], [], id="budget without a selector"),
    ],
)
def test_blocking_budgets(entry: dict[str, Any], budgets: list[dict[str, Any]], lines: list[str]) -> None:
    assert _drain_plan.describe_blocking_budgets(entry, budgets) == lines


@pytest.mark.parametrize(
    ("selector", "expected"),
    [
        pytest.param({}, True, id="empty selector"),
        pytest.param({"matchLabels": {"a": "1"}}, True, id="label"),
        pytest.param({"matchLabels": {"a": "1", "b": "9"}}, False, id="one of two labels"),
        pytest.param({"matchExpressions": [{"key": "a", "operator": "In", "values": ["1", "2"]}]}, True, id="in"),
        pytest.param(
            {"matchExpressions": [{"key": "z", "operator": "In", "values": ["1"]}]}, False, id="in, without the label"
        ),
        pytest.param({"matchExpressions": [{"key": "a", "operator": "NotIn", "values": ["1"]}]}, False, id="not in"),
        pytest.param(
            {"matchExpressions": [{"key": "z", "operator": "NotIn", "values": ["1"]}]},
            True,
            id="not in, without the label",
        ),
        pytest.param({"matchExpressions": [{"key": "a", "operator": "Exists"}]}, True, id="exists"),
        pytest.param({"matchExpressions": [{"key": "a", "operator": "DoesNotExist"}]}, False, id="does not exist"),
    ],
)
def test_selects(selector: dict[str, Any], expected: bool) -> None:
    assert _drain_plan.matches_selector(selector, {"a": "1", "b": "2"}) is expected


@pytest.mark.parametrize(
    ("status", "details", "message", "meaning"),
    [
        pytest.param(404, {}, "", "retry", id="pod or budget deleted"),
        pytest.param(409, {}, "", "retry", id="other pod with the same name, or conflict on the budget"),
        pytest.param(429, {"causes": [{"reason": "DisruptionBudget"}]}, "", "retry", id="budget"),
        pytest.param(0, {}, "", "retry", id="no response"),
        pytest.param(503, {}, "", "retry", id="API server shutting down"),
        pytest.param(403, {"causes": [{"reason": "NamespaceTerminating"}]}, "", "retry", id="namespace terminating"),
        pytest.param(403, {}, "", "failed", id="forbidden"),
        pytest.param(500, {}, "This pod has more than one PodDisruptionBudget", "retry", id="two budgets"),
        pytest.param(500, {}, 'failed calling webhook "guard"', "retry", id="webhook down"),
        pytest.param(502, {}, "", "retry", id="proxy without API server"),
        pytest.param(
            403,
            {},
            'poddisruptionbudget.policy "web" is forbidden: DisruptedPods map too big',
            "retry",
            id="budget lags",
        ),
        pytest.param(400, {}, 'admission webhook "guard" denied the request', "failed", id="webhook denies"),
        pytest.param(401, {}, "", "failed", id="unknown certificate"),
        pytest.param(500, {}, "failed: etcdserver: request timed out (HTTP 500)", "retry", id="etcd has no leader"),
    ],
)
def test_reaction_to_a_failed_eviction(status: int, details: dict[str, Any], message: str, meaning: str) -> None:
    assert _drain_plan.classify_eviction_error(status, details, message) == meaning


def test_eviction_names_the_uid_of_the_pod() -> None:
    decision = _drain_plan.decide(pod(), options=_drain_plan.DrainOptions(force=True), daemon_sets=DAEMON_SETS)
    assert _drain_plan.build_eviction(decision, grace_period=None)["deleteOptions"] == {"preconditions": {"uid": "u"}}
    assert _drain_plan.build_eviction(decision, grace_period=0)["deleteOptions"]["gracePeriodSeconds"] == 0


def test_backoff_grows_up_to_a_maximum() -> None:
    waits = [_drain_plan.get_backoff_seconds(attempt) for attempt in range(8)]
    assert waits == sorted(waits)
    assert waits[0] < 1
    assert waits[-1] == waits[-2] == 5


def test_remaining_pods_are_reported_with_the_cause() -> None:
    decision = _drain_plan.decide(pod(), options=_drain_plan.DrainOptions(force=True), daemon_sets=DAEMON_SETS)
    assert _drain_plan.describe_remaining([decision], {"shop/web": ["a", "b"]}) == ["pod shop/web: a; b"]
    assert _drain_plan.describe_remaining([decision], {}) == ["pod shop/web: it is terminating"]


def conditions(ready: str) -> list[dict[str, str]]:
    return [{"type": "Ready", "status": ready}]


AGENT = pod(owner="DaemonSet/agent", metadata={"name": "agent"}, conditions=conditions("True"))
BROKEN = pod(owner="DaemonSet/agent", metadata={"name": "broken"}, conditions=conditions("False"))
TERMINATING_POD = pod(owner="DaemonSet/agent", metadata={"name": "going", **TERMINATING}, conditions=conditions("True"))


def test_only_daemonset_pods_that_were_ready_must_be_ready_again() -> None:
    assert _drain_plan.list_ready_daemonset_pods(
        [AGENT, BROKEN, TERMINATING_POD, pod(owner="ReplicaSet/web", conditions=conditions("True"))]
    ) == ["shop/agent"]


@pytest.mark.parametrize(
    ("pods", "lines"),
    [
        pytest.param([AGENT], [], id="ready again"),
        pytest.param(
            [{**AGENT, "status": {"conditions": conditions("False")}}],
            ["pod shop/agent: it is not ready again"],
            id="not ready yet",
        ),
        pytest.param([BROKEN], [], id="replaced by another pod"),
        pytest.param([], [], id="pod deleted"),
    ],
)
def test_not_ready_again(pods: list[dict[str, Any]], lines: list[str]) -> None:
    assert _drain_plan.describe_not_ready_again(["shop/agent"], pods) == lines


@pytest.mark.parametrize(
    ("started", "lines"),
    [
        pytest.param(
            "2026-11-21T12:00:09Z", ["pod shop/agent: it is not ready again"], id="status from before the reboot"
        ),
        pytest.param("2026-11-21T12:00:10Z", [], id="started after the reboot"),
    ],
)
def test_containers_from_before_a_reboot_do_not_count(started: str, lines: list[str]) -> None:
    statuses = [{"state": {"running": {"startedAt": started}}}, {"state": {"terminated": {}}}]
    agent = {**AGENT, "status": {"conditions": conditions("True"), "containerStatuses": statuses}}
    assert _drain_plan.describe_not_ready_again(["shop/agent"], [agent]) == []
    assert _drain_plan.describe_not_ready_again(["shop/agent"], [agent], since=1795262410.5) == lines
