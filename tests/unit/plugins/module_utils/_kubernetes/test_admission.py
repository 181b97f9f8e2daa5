"""Which running pods a restart of kubelet would kill."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _admission

GONE = {"nodeSelector": {"disk": "hdd"}}
TAINT = {"key": "team", "value": "a", "effect": "NoExecute"}
BEST_EFFORT = {"qosClass": "BestEffort"}


def affinity(kind: str, disk: str) -> dict[str, Any]:
    term = {"matchExpressions": [{"key": "disk", "operator": "In", "values": [disk]}]}
    terms = {"nodeSelectorTerms": [term]} if kind == "required" else [{"weight": 1, "preference": term}]
    return {"affinity": {"nodeAffinity": {f"{kind}DuringSchedulingIgnoredDuringExecution": terms}}}


def owned_by(api_version: str, kind: str) -> dict[str, Any]:
    return {"ownerReferences": [{"apiVersion": api_version, "kind": kind, "name": "web", "controller": True}]}


@pytest.mark.parametrize(
    ("case", "reason"),
    [
        pytest.param({"spec": {"nodeSelector": {"disk": "ssd"}}}, "", id="selector matches"),
        pytest.param({"spec": GONE}, "labels", id="selector"),
        pytest.param({"spec": affinity("required", "ssd")}, "", id="affinity matches"),
        pytest.param({"spec": affinity("required", "hdd")}, "labels", id="required affinity"),
        pytest.param({"spec": affinity("preferred", "hdd")}, "", id="preferred affinity"),
        pytest.param({"metadata": {"labels": {"kubernetes.io/os": "windows"}}}, "kubernetes.io/os", id="os label"),
        pytest.param({"taints": [TAINT]}, "taint team", id="NoExecute"),
        pytest.param({"taints": [{**TAINT, "effect": "NoSchedule"}]}, "", id="NoSchedule"),
        pytest.param(
            {"taints": [TAINT], "spec": {"tolerations": [{**TAINT, "tolerationSeconds": 9}]}}, "", id="tolerated"
        ),
        pytest.param({"pressure": "DiskPressure"}, "DiskPressure", id="disk"),
        pytest.param({"pressure": "DiskPressure", "spec": {"priority": 2_000_000_000}}, "", id="critical pod"),
        pytest.param({"pressure": "MemoryPressure"}, "", id="memory, with requests"),
        pytest.param({"pressure": "MemoryPressure", "status": BEST_EFFORT}, "MemoryPressure", id="memory"),
        pytest.param(
            {"pressure": "MemoryPressure", "status": BEST_EFFORT, "spec": {"tolerations": [{"operator": "Exists"}]}},
            "",
            id="memory, tolerated",
        ),
        pytest.param({"spec": GONE, "status": {"phase": "Succeeded"}}, "", id="finished"),
        pytest.param({"spec": GONE, "metadata": {"deletionTimestamp": "2027-01-01T00:00:00Z"}}, "", id="terminating"),
        pytest.param({"spec": GONE, "metadata": owned_by("apps/v1", "DaemonSet")}, "", id="DaemonSet"),
        pytest.param({"spec": GONE, "metadata": owned_by("example.com/v1", "DaemonSet")}, "labels", id="operator"),
        pytest.param({"spec": GONE, "metadata": {"annotations": {_admission.MIRROR: "1"}}}, "", id="static pod"),
    ],
)
def test_rejected_pods(case: dict[str, Any], reason: str) -> None:
    node = {
        "metadata": {"name": "w1", "labels": {"disk": "ssd"}},
        "spec": {"taints": case.get("taints")},
        "status": {"conditions": [{"type": case.get("pressure", "Ready"), "status": "True"}]},
    }
    pod = {
        "metadata": {"namespace": "shop", "name": "web", **case.get("metadata", {})},
        "spec": case.get("spec", {}),
        "status": {"phase": "Running", **case.get("status", {})},
    }
    rejected = _admission.find_rejected_pods(node, [pod])
    assert list(rejected) == (["shop/web"] if reason else [])
    assert reason in rejected.get("shop/web", "")
