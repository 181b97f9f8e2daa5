"""Which workload a pod has, whether a replacement can come, and whether a second pod may run."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _downtime, _replicas, _surge

NOW = 3600
LONG_AGO, EARLIER = "1970-01-01T00:00:00Z", "1970-01-01T00:59:00Z"
HASH = {"labels": {_replicas.TEMPLATE_HASH: "5d8"}}
ROLLING = {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": "25%"}}


def pod(*conditions: dict[str, str], status: Any = (), spec: Any = (), **metadata: Any) -> dict[str, Any]:
    return {
        "metadata": {"namespace": "shop", "name": "web", "creationTimestamp": EARLIER, **metadata},
        "spec": {"nodeName": "w1", **dict(spec)},
        "status": {"conditions": list(conditions), **dict(status)},
    }


def owned_by(kind: str, name: str, **owner: Any) -> dict[str, Any]:
    return {"ownerReferences": [{"apiVersion": "apps/v1", "kind": kind, "name": name, "controller": True, **owner}]}


@pytest.mark.parametrize(
    ("metadata", "workload"),
    [
        pytest.param({**owned_by("ReplicaSet", "web-5d8"), **HASH}, "Deployment shop/web", id="Deployment"),
        pytest.param(owned_by("ReplicaSet", "web-5d8"), "ReplicaSet shop/web-5d8", id="ReplicaSet of another tool"),
        pytest.param(
            {**owned_by("ReplicaSet", "web-5d8", controller=False), "annotations": {_replicas.RELEASED: "5d8"}},
            "Deployment shop/web",
            id="released",
        ),
        pytest.param(owned_by("StatefulSet", "web"), "StatefulSet shop/web", id="StatefulSet"),
        pytest.param(owned_by("StatefulSet", "web", apiVersion="apps.example.com/v1"), "None", id="operator"),
        pytest.param(owned_by("StatefulSet", "web", controller=False), "None", id="only an owner"),
        pytest.param(owned_by("DaemonSet", "web"), "None", id="DaemonSet"),
        pytest.param({}, "None", id="no owner"),
        pytest.param({**owned_by("ReplicaSet", "web"), **HASH}, "ReplicaSet shop/web", id="label of another"),
        pytest.param({**owned_by("ReplicaSet", "-5d8"), **HASH}, "None", id="name that is only the hash"),
        pytest.param({**owned_by("ReplicaSet", "..-5d8"), **HASH}, "None", id="dots"),
        pytest.param(owned_by("StatefulSet", "a/b"), "None", id="slash"),
        pytest.param(owned_by("StatefulSet", "100%"), "None", id="percent"),
    ],
)
def test_workload_of_a_pod(metadata: dict[str, Any], workload: str) -> None:
    assert str(_replicas.find_workload(pod(**metadata))) == workload


@pytest.mark.parametrize(
    ("value", "metadata"),
    [
        pytest.param("5d8", {}, id="no owner"),
        pytest.param("5d8", owned_by("ReplicaSet", "web-5d8"), id="still controlled"),
        pytest.param("5d8", {**owned_by("ReplicaSet", "web-5d8", controller=False), **HASH}, id="still labelled"),
        pytest.param("abc", owned_by("ReplicaSet", "web-5d8", controller=False), id="another hash"),
        pytest.param("a b", owned_by("ReplicaSet", "web-a b", controller=False), id="no label"),
        pytest.param("5d8", owned_by("StatefulSet", "web-5d8", controller=False), id="another kind"),
    ],
)
def test_annotation_that_no_drain_has_written_is_ignored(value: str, metadata: dict[str, Any]) -> None:
    assert not _replicas.get_released_hash(pod(annotations={_replicas.RELEASED: value}, **metadata))


UNSCHEDULABLE = {"type": "PodScheduled", "reason": "Unschedulable", "message": "0/2 nodes are available. preemption"}
STARTING = pod({"type": "Ready", "status": "False", "lastTransitionTime": EARLIER}, creationTimestamp=LONG_AGO)
BROKEN = pod({"type": "Ready", "status": "False", "lastTransitionTime": LONG_AGO})


PENDING = pod(UNSCHEDULABLE, creationTimestamp=LONG_AGO)
UNPLACEABLE = pod(UNSCHEDULABLE, name="web-0")
TWO, THREE = {"spec": {"replicas": 2}}, {"spec": {"replicas": 3}}
ORDERED = {"metadata": {"name": "web"}, "spec": {"replicas": 3, "podManagementPolicy": "OrderedReady"}}
PARALLEL = {"spec": {"replicas": 2, "podManagementPolicy": "Parallel"}}
REFUSED = {**TWO, "status": {"conditions": [{"type": "ReplicaFailure", "status": "True", "message": "exceeded quota"}]}}


@pytest.mark.parametrize(
    ("workload", "others", "reason", "is_final"),
    [
        pytest.param(TWO, [], "", False, id="not created yet"),
        pytest.param(TWO, [STARTING], "", False, id="starting"),
        pytest.param(TWO, [BROKEN], f"its pod web has not been ready since {LONG_AGO}", True, id="broken"),
        pytest.param(THREE, [BROKEN, STARTING], "", False, id="one of two may come"),
        pytest.param(THREE, [BROKEN], "has not been ready", False, id="one of two is not created yet"),
        pytest.param(TWO, [pod(status={"phase": "Failed"}, creationTimestamp=LONG_AGO)], "", False, id="finished"),
        pytest.param(TWO, [pod(deletionTimestamp=LONG_AGO)], "", False, id="a Deployment does not wait for an end"),
        pytest.param(PARALLEL, [pod(deletionTimestamp=EARLIER)], "", False, id="terminating"),
        pytest.param(PARALLEL, [pod(deletionTimestamp=LONG_AGO)], "does not terminate", True, id="on a dead node"),
        pytest.param(TWO, [PENDING], "no node takes its pod web (0/2 nodes are available)", False, id="no room"),
        pytest.param(TWO, [UNPLACEABLE], "no node takes", True, id="no node suits"),
        pytest.param(THREE, [UNPLACEABLE, PENDING], "no node takes", False, id="a node suits one of two"),
        pytest.param(ORDERED, [UNPLACEABLE], "no node takes", True, id="later pods wait for the first"),
        pytest.param(TWO, [pod(UNSCHEDULABLE, status={"nominatedNodeName": "w2"})], "", False, id="preempting"),
        pytest.param(REFUSED, [], "exceeded quota", False, id="quota or webhook"),
        pytest.param(REFUSED, [BROKEN], "exceeded quota", False, id="quota during a broken rollout"),
        pytest.param(TWO, [pod({"type": "Ready", "status": "True"})], "ignores the cordon", True, id="came back"),
    ],
)
def test_whether_a_replacement_comes(workload: Any, others: list[Any], reason: str, is_final: bool) -> None:
    stall = _replicas.find_stall(workload, others, now=NOW, unplaceable=["web-0"]) or _replicas.Stall("")
    assert reason in stall.reason
    assert (bool(stall.reason), stall.is_final) == (bool(reason), is_final)


@pytest.mark.parametrize(("seconds", "is_available"), [(0, True), (60, True), (61, False)])
def test_min_ready_seconds(seconds: int, is_available: bool) -> None:
    ready = pod({"type": "Ready", "status": "True", "lastTransitionTime": EARLIER})
    assert _replicas.is_available(ready, {"spec": {"minReadySeconds": seconds}}, now=NOW) == is_available


def budget(*, allowed: int = 0, **spec: Any) -> dict[str, Any]:
    status = {"disruptionsAllowed": allowed}
    return {"metadata": {"namespace": "shop"}, "spec": {"selector": {}, **spec}, "status": status}


@pytest.mark.parametrize(
    ("spec", "evades"),
    [
        ({"minAvailable": 1}, False),
        ({"maxUnavailable": 1}, False),
        ({"maxUnavailable": 0}, True),
        ({"maxUnavailable": "0%"}, True),
        ({"minAvailable": "100%"}, True),
        ({"minAvailable": 1, "selector": {"matchLabels": HASH["labels"]}}, True),
    ],
    ids=str,
)
def test_whether_a_second_pod_gets_around_a_budget(spec: Any, evades: bool) -> None:
    assert _surge.would_evade([budget(**spec)], pod(**HASH)) == evades


@pytest.mark.parametrize(
    ("budgets", "is_down"),
    [
        pytest.param([], True, id="none"),
        pytest.param([budget(allowed=1)], True, id="allows"),
        pytest.param([budget()], False, id="forbids"),
        pytest.param([budget(allowed=1)] * 2, False, id="two"),
    ],
)
def test_prediction_for_one_replica_with_a_budget(budgets: list[Any], is_down: bool) -> None:
    application = _downtime.Application({"spec": {"replicas": 1}}, ready=[pod()], budgets=budgets)
    batch = {"w1": {"drained": True, "last_replica": "wait", "surge": False}}
    assert bool(_downtime.predict(application, batch, nodes=[], now=NOW)) == is_down


@pytest.mark.parametrize(
    ("strategy", "volume", "modes", "has_gap"),
    [
        pytest.param(ROLLING, {"configMap": {}}, [], False, id="default"),
        pytest.param({**ROLLING, "rollingUpdate": {"maxSurge": 0}}, {"secret": {}}, [], True, id="no surge"),
        pytest.param({**ROLLING, "rollingUpdate": {"maxSurge": "0%"}}, {"secret": {}}, [], True, id="no percent"),
        pytest.param({"type": "Recreate"}, {"secret": {}}, [], True, id="Recreate"),
        pytest.param(None, {"secret": {}}, [], True, id="StatefulSet"),
        pytest.param(ROLLING, {"persistentVolumeClaim": {}}, ["ReadWriteMany"], False, id="shared claim"),
        pytest.param(ROLLING, {"persistentVolumeClaim": {}}, ["ReadWriteOncePod"], True, id="exclusive claim"),
        pytest.param(ROLLING, {"iscsi": {}}, [], True, id="disk without a claim"),
    ],
)
def test_whether_a_second_pod_may_run(strategy: Any, volume: Any, modes: list[str], has_gap: bool) -> None:
    claims = [{"metadata": {"name": "data"}, "spec": {"accessModes": [mode]}} for mode in modes]
    only = pod(spec={"volumes": [{"name": "data", **volume}]})
    assert bool(_surge.explain_gap({"spec": {"strategy": strategy}}, only, claims, is_requested=True)) == has_gap
    assert _surge.explain_gap({"spec": {"strategy": strategy}}, only, claims, is_requested=False)


TAINTED = {"taints": [{"key": "gpu", "value": "yes", "effect": "NoSchedule"}]}


def require(key: str, operator: str, value: str) -> dict[str, Any]:
    selector = {"nodeSelectorTerms": [{"matchExpressions": [{"key": key, "operator": operator, "values": [value]}]}]}
    return {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": selector}}}


@pytest.mark.parametrize(
    ("node_spec", "pod_spec", "options", "is_down"),
    [
        pytest.param({}, {}, {}, False, id="free node"),
        pytest.param({}, {}, {"drained": False}, True, id="no drain"),
        pytest.param({}, {}, {"last_replica": "evict"}, True, id="no wait"),
        pytest.param({}, {}, {"accept_downtime": ["shop/*"]}, True, id="accepted"),
        pytest.param({}, {}, {"accept_downtime": ["shop/other"]}, False, id="another is accepted"),
        pytest.param({"unschedulable": True}, {}, {}, True, id="cordoned"),
        pytest.param(TAINTED, {}, {}, True, id="tainted"),
        pytest.param(TAINTED, {"tolerations": [{"operator": "Exists"}]}, {}, False, id="tolerates all"),
        pytest.param(TAINTED, {"tolerations": [{"key": "gpu", "value": "yes"}]}, {}, False, id="tolerates the value"),
        pytest.param(TAINTED, {"tolerations": [{"key": "gpu", "value": "no"}]}, {}, True, id="another value"),
        pytest.param(TAINTED, {"tolerations": [{"operator": "Exists", "effect": "NoExecute"}]}, {}, True, id="effect"),
        pytest.param({"taints": [{"key": "a", "effect": "PreferNoSchedule"}]}, {}, {}, False, id="only a preference"),
        pytest.param({}, {"nodeSelector": {"zone": "b"}}, {}, False, id="selected"),
        pytest.param({}, require("zone", "In", "a"), {}, True, id="another zone"),
        pytest.param({}, require("disks", "Gt", "1"), {}, False, id="greater"),
        pytest.param({}, require("disks", "Gt", "2"), {}, True, id="not greater"),
        pytest.param({}, require("disks", "Lt", "10"), {}, False, id="less"),
        pytest.param({}, require("zone", "Lt", "10"), {}, True, id="no number"),
        pytest.param(
            {"unschedulable": True}, {"tolerations": [{"operator": "Exists"}]}, {}, False, id="ignores cordon"
        ),
    ],
)
def test_prediction_for_two_replicas_on_one_node(node_spec: Any, pod_spec: Any, options: Any, is_down: bool) -> None:
    status = {"conditions": [{"type": "Ready", "status": "True"}]}
    other = {"metadata": {"name": "w2", "labels": {"zone": "b", "disks": "2"}}, "spec": node_spec, "status": status}
    application = _downtime.Application(
        {"spec": {"replicas": 2}}, ready=[pod(spec=pod_spec, **owned_by("StatefulSet", "web"))] * 2
    )
    batch = {"w1": {"drained": True, "last_replica": "wait", "surge": False, **options}}
    assert bool(_downtime.predict(application, batch, nodes=[other], now=NOW)) == is_down


@pytest.mark.parametrize(
    ("workload", "others", "obstacle"),
    [
        pytest.param(TWO, [PENDING], _replicas.NO_NODE, id="no room"),
        pytest.param(REFUSED, [], _replicas.QUOTA, id="quota"),
        pytest.param(TWO, [BROKEN], "", id="broken"),
        pytest.param(THREE, [PENDING, BROKEN], "", id="one has a node, and fails there"),
        pytest.param(PARALLEL, [pod(deletionTimestamp=LONG_AGO)], "", id="on a dead node"),
    ],
)
def test_whether_a_replacement_needs_the_end_of_the_last_pod(workload: Any, others: list[Any], obstacle: str) -> None:
    stall = _replicas.find_stall(workload, others, now=NOW)
    assert stall
    assert stall.obstacle == obstacle
