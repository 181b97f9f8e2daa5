"""Which workload a pod has, whether a replacement can come, and whether a second pod may run."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _downtime, _replicas, _surge

NOW = 3600
LONG_AGO, EARLIER, JUST_NOW = "1970-01-01T00:00:00Z", "1970-01-01T00:59:00Z", "1970-01-01T00:59:58Z"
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
    ],
)
def test_workload_of_a_pod(metadata: dict[str, Any], workload: str) -> None:
    assert str(_replicas.find_workload(pod(**metadata))) == workload


UNSCHEDULABLE = {"type": "PodScheduled", "reason": "Unschedulable", "message": "0/2 nodes are available. preemption"}
STARTING = pod({"type": "Ready", "status": "False", "lastTransitionTime": EARLIER}, creationTimestamp=LONG_AGO)
BROKEN = pod({"type": "Ready", "status": "False", "lastTransitionTime": LONG_AGO})


@pytest.mark.parametrize(
    ("others", "seconds", "reason"),
    [
        pytest.param([], 5, "", id="not created yet"),
        pytest.param([STARTING], 5, "", id="starting"),
        pytest.param([BROKEN], 5, f"its pod web has not been ready since {LONG_AGO}", id="broken"),
        pytest.param([BROKEN, STARTING], 5, "", id="one of two may come"),
        pytest.param([pod(status={"phase": "Failed"}, creationTimestamp=LONG_AGO)], 5, "", id="finished"),
        pytest.param([pod(deletionTimestamp=JUST_NOW)], 5, "", id="terminating"),
        pytest.param([pod(deletionTimestamp=EARLIER)], 5, "its pod web does not terminate", id="on a dead node"),
        pytest.param([pod(UNSCHEDULABLE)], 5, "", id="unschedulable before the drain"),
        pytest.param([pod(UNSCHEDULABLE)], 20, "no node takes its pod web (0/2 nodes are available)", id="still"),
        pytest.param(
            [pod(UNSCHEDULABLE, creationTimestamp=JUST_NOW)],
            5,
            "no node takes its pod web (0/2 nodes are available)",
            id="unschedulable during the drain",
        ),
        pytest.param([pod(UNSCHEDULABLE, status={"nominatedNodeName": "w2"})], 20, "", id="preempting"),
    ],
)
def test_whether_a_replacement_comes(others: list[Any], seconds: int, reason: str) -> None:
    assert _replicas.explain_no_replacement({}, others, now=NOW, since=NOW - seconds) == reason


def test_quota_prevents_a_replacement() -> None:
    workload = {"status": {"conditions": [{"type": "ReplicaFailure", "status": "True", "message": "exceeded quota"}]}}
    assert "exceeded quota" in _replicas.explain_no_replacement(workload, [], now=NOW, since=NOW)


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
IN_ZONE_A = {"nodeSelectorTerms": [{"matchExpressions": [{"key": "zone", "operator": "In", "values": ["a"]}]}]}


@pytest.mark.parametrize(
    ("node_spec", "pod_spec", "options", "is_down"),
    [
        pytest.param({}, {}, {}, False, id="free node"),
        pytest.param({}, {}, {"drained": False}, True, id="no drain"),
        pytest.param({}, {}, {"last_replica": "evict"}, True, id="no wait"),
        pytest.param({"unschedulable": True}, {}, {}, True, id="cordoned"),
        pytest.param(TAINTED, {}, {}, True, id="tainted"),
        pytest.param(TAINTED, {"tolerations": [{"operator": "Exists"}]}, {}, False, id="tolerates all"),
        pytest.param(TAINTED, {"tolerations": [{"key": "gpu", "value": "yes"}]}, {}, False, id="tolerates the value"),
        pytest.param(TAINTED, {"tolerations": [{"key": "gpu", "value": "no"}]}, {}, True, id="another value"),
        pytest.param(TAINTED, {"tolerations": [{"operator": "Exists", "effect": "NoExecute"}]}, {}, True, id="effect"),
        pytest.param({"taints": [{"key": "a", "effect": "PreferNoSchedule"}]}, {}, {}, False, id="only a preference"),
        pytest.param({}, {"nodeSelector": {"zone": "b"}}, {}, False, id="selected"),
        pytest.param(
            {},
            {"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": IN_ZONE_A}}},
            {},
            True,
            id="another zone",
        ),
    ],
)
def test_prediction_for_two_replicas_on_one_node(node_spec: Any, pod_spec: Any, options: Any, is_down: bool) -> None:
    status = {"conditions": [{"type": "Ready", "status": "True"}]}
    other = {"metadata": {"name": "w2", "labels": {"zone": "b"}}, "spec": node_spec, "status": status}
    application = _downtime.Application({"spec": {"replicas": 2}}, ready=[pod(spec=pod_spec)] * 2)
    batch = {"w1": {"drained": True, "last_replica": "wait", "surge": False, **options}}
    assert bool(_downtime.predict(application, batch, nodes=[other], now=NOW)) == is_down
