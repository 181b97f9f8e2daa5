"""Readiness and deletion status of Kubernetes objects, and the reasons of pods that are not ready."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _readiness


def kube_object(kind: str, status: dict[str, Any], *, generation: int = 2, **spec: Any) -> dict[str, Any]:
    return {"kind": kind, "metadata": {"name": "x", "generation": generation}, "spec": spec, "status": status}


def conditions(**states: str) -> dict[str, Any]:
    return {
        "conditions": [
            {"type": name, "status": status, "reason": "Because", "message": "of it"} for name, status in states.items()
        ]
    }


OBSERVED = {"observedGeneration": 2}
ROLLED = {**OBSERVED, "replicas": 2, "updatedReplicas": 2, "availableReplicas": 2, "readyReplicas": 2}
SCHEDULED = {**OBSERVED, "desiredNumberScheduled": 3, "updatedNumberScheduled": 3, "numberAvailable": 3}
NAMED = {"currentRevision": "a", "updateRevision": "a"}
EXCEEDED = {
    "conditions": [
        {"type": "Progressing", "status": "False", "reason": "ProgressDeadlineExceeded", "message": "timed out"}
    ]
}


@pytest.mark.parametrize(
    ("entry", "ready", "reason"),
    [
        pytest.param(kube_object("Deployment", ROLLED, replicas=2), True, "", id="Deployment"),
        pytest.param(
            kube_object("Deployment", {**ROLLED, "observedGeneration": 1}, replicas=2),
            False,
            "not processed it",
            id="Deployment with an outdated status",
        ),
        pytest.param(kube_object("Deployment", {}, replicas=2), False, "not processed it", id="new Deployment"),
        pytest.param(
            kube_object("Deployment", {**ROLLED, "availableReplicas": 1}, replicas=2),
            False,
            "1 of 2 replicas available",
            id="Deployment with an unavailable replica",
        ),
        pytest.param(
            kube_object("Deployment", {**ROLLED, "updatedReplicas": 1}, replicas=2),
            False,
            "1 of the newest",
            id="Deployment with an old replica",
        ),
        pytest.param(
            kube_object("Deployment", {**ROLLED, "replicas": 3}, replicas=2),
            False,
            "1 replicas of a former",
            id="Deployment with a terminating replica",
        ),
        pytest.param(kube_object("Deployment", OBSERVED, replicas=0), True, "", id="Deployment without replicas"),
        pytest.param(
            kube_object("Deployment", {**OBSERVED, **EXCEEDED}),
            False,
            "ProgressDeadlineExceeded: timed out",
            id="Deployment after its progress deadline",
        ),
        pytest.param(kube_object("DaemonSet", SCHEDULED), True, "", id="DaemonSet"),
        pytest.param(
            kube_object("DaemonSet", {**SCHEDULED, "numberAvailable": 1}),
            False,
            "available on 1 of 3",
            id="DaemonSet with unavailable pods",
        ),
        pytest.param(
            kube_object("DaemonSet", {**SCHEDULED, "updatedNumberScheduled": 1}),
            False,
            "newest version on 1",
            id="DaemonSet with old pods",
        ),
        pytest.param(
            kube_object("DaemonSet", {**SCHEDULED, "updatedNumberScheduled": 1}, updateStrategy={"type": "OnDelete"}),
            True,
            "",
            id="DaemonSet with the strategy OnDelete",
        ),
        pytest.param(kube_object("DaemonSet", {}), False, "not processed it", id="new DaemonSet"),
        pytest.param(kube_object("StatefulSet", {**ROLLED, **NAMED}, replicas=2), True, "", id="StatefulSet"),
        pytest.param(
            kube_object("StatefulSet", {**ROLLED, **NAMED}, replicas=3),
            False,
            "2 of 3 replicas ready",
            id="StatefulSet with a missing replica",
        ),
        pytest.param(
            kube_object("StatefulSet", {**ROLLED, **NAMED, "updateRevision": "b"}, replicas=2),
            False,
            "2 of 2 replicas of the newest",
            id="StatefulSet with old replicas",
        ),
        pytest.param(
            kube_object(
                "StatefulSet",
                {**ROLLED, **NAMED, "updateRevision": "b"},
                replicas=2,
                updateStrategy={"rollingUpdate": {"partition": 1}},
            ),
            True,
            "",
            id="StatefulSet with a partition",
        ),
        pytest.param(kube_object("Job", conditions(Complete="True")), True, "", id="Job"),
        pytest.param(kube_object("Job", conditions(Failed="True")), False, "Because: of it", id="failed Job"),
        pytest.param(kube_object("Job", {}), False, "0 of 1 completions", id="new Job"),
        pytest.param(kube_object("Pod", conditions(Ready="True")), True, "", id="Pod"),
        pytest.param(kube_object("Pod", {"phase": "Succeeded"}), True, "", id="succeeded Pod"),
        pytest.param(kube_object("Pod", {"phase": "Pending"}), False, "phase Pending", id="pending Pod"),
        pytest.param(kube_object("Node", conditions(Ready="True")), True, "", id="Node"),
        pytest.param(
            kube_object("Node", conditions(Ready="Unknown")), False, "Because: of it", id="Node with unknown status"
        ),
        pytest.param(kube_object("Node", {}), False, "Ready is not reported yet", id="Node without conditions"),
        pytest.param(kube_object("Namespace", {"phase": "Active"}), True, "", id="Namespace"),
        pytest.param(
            kube_object("Namespace", {"phase": "Terminating"}),
            False,
            "its phase is Terminating",
            id="terminating Namespace",
        ),
        pytest.param(kube_object("APIService", conditions(Available="True")), True, "", id="APIService"),
        pytest.param(
            kube_object("APIService", conditions(Available="False")),
            False,
            "Because: of it",
            id="unavailable APIService",
        ),
        pytest.param(
            kube_object("CustomResourceDefinition", conditions(Established="True")),
            True,
            "",
            id="CustomResourceDefinition",
        ),
        pytest.param(
            kube_object("CustomResourceDefinition", conditions(NamesAccepted="False")),
            False,
            "Because: of it",
            id="CustomResourceDefinition with rejected names",
        ),
        pytest.param(kube_object("ConfigMap", {}), True, "", id="kind without a status"),
    ],
)
def test_readiness(entry: dict[str, Any], ready: bool, reason: str) -> None:
    state = _readiness.check_readiness(entry)
    assert state.ready is ready
    assert reason in state.reason
    assert bool(state.reason) is not ready


@pytest.mark.parametrize(
    "entry",
    [
        pytest.param(kube_object("Job", conditions(Failed="True")), id="Job"),
        pytest.param(kube_object("Deployment", {**OBSERVED, **EXCEEDED}), id="Deployment"),
        pytest.param(kube_object("Namespace", {"phase": "Terminating"}), id="Namespace"),
        pytest.param(
            kube_object("CustomResourceDefinition", conditions(NamesAccepted="False")), id="CustomResourceDefinition"
        ),
    ],
)
def test_terminal_states(entry: dict[str, Any]) -> None:
    assert _readiness.check_readiness(entry).terminal


def pod(name: str, **status: Any) -> dict[str, Any]:
    return {"kind": "Pod", "metadata": {"name": name}, "status": status}


def container(**state: Any) -> list[dict[str, Any]]:
    return [{"name": "web", **state}]


PULL = {"waiting": {"reason": "ImagePullBackOff", "message": "no such image"}}
CRASH = {"state": {"waiting": {"reason": "CrashLoopBackOff"}}, "lastState": {"terminated": {"exitCode": 3}}}
UNSCHEDULED = {
    "conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/3 nodes"}]
}


@pytest.mark.parametrize(
    ("pods", "lines"),
    [
        pytest.param([pod("a", conditions=[{"type": "Ready", "status": "True"}])], [], id="none"),
        pytest.param(
            [pod("a", containerStatuses=container(state=PULL))],
            ["pod a: container web: ImagePullBackOff: no such image"],
            id="image pull fails",
        ),
        pytest.param(
            [pod("a", containerStatuses=container(**CRASH))],
            ["pod a: container web: CrashLoopBackOff (last exit code 3)"],
            id="container crashes",
        ),
        pytest.param(
            [pod("a", initContainerStatuses=container(state={"terminated": {"exitCode": 2, "reason": "Error"}}))],
            ["pod a: container web ended with exit code 2 (Error)"],
            id="init container fails",
        ),
        pytest.param([pod("a", **UNSCHEDULED)], ["pod a: Unschedulable: 0/3 nodes"], id="unscheduled"),
        pytest.param(
            [pod("a", **UNSCHEDULED), pod("b", **UNSCHEDULED)],
            ["pod a: Unschedulable: 0/3 nodes"],
            id="two pods with the same problem",
        ),
        pytest.param([pod("a", phase="Failed", reason="Evicted")], ["pod a: Evicted"], id="failed"),
        pytest.param(
            [
                pod(
                    "a",
                    phase="Pending",
                    containerStatuses=container(state={"waiting": {"reason": "ContainerCreating"}}),
                )
            ],
            ["pod a: phase Pending"],
            id="container being created",
        ),
    ],
)
def test_pod_problems(pods: list[dict[str, Any]], lines: list[str]) -> None:
    assert _readiness.describe_pod_problems(pods) == lines


@pytest.mark.parametrize(
    ("entry", "reason"),
    [
        pytest.param(None, "", id="deleted"),
        pytest.param({"kind": "ConfigMap", "metadata": {}}, "it still exists", id="still exists"),
        pytest.param(
            {"kind": "Ship", "metadata": {"finalizers": ["example.com/anchor"]}},
            "blocked by the finalizers example.com/anchor",
            id="blocked by a finalizer",
        ),
        pytest.param(
            {
                "kind": "Namespace",
                "metadata": {},
                "spec": {"finalizers": ["kubernetes"]},
                "status": {
                    "conditions": [
                        {"type": "NamespaceContentRemaining", "status": "True", "message": "ships. has 1 instance"}
                    ]
                },
            },
            "it still exists, blocked by the finalizers kubernetes: ships. has 1 instance",
            id="namespace with content",
        ),
    ],
)
def test_deletion_status(entry: Any, reason: str) -> None:
    state = _readiness.check_deletion(entry)
    assert state.ready is (entry is None)
    assert reason in state.reason


def test_pod_selector() -> None:
    workload = {"kind": "Deployment", "spec": {"selector": {"matchLabels": {"b": "2", "a": "1"}}}}
    assert _readiness.build_pod_selector(workload) == "a=1,b=2"
    assert _readiness.build_pod_selector({"kind": "Service", "spec": {"selector": {"a": "1"}}}) == ""


@pytest.mark.parametrize(
    ("readiness", "available", "expected"),
    [
        pytest.param({"w1": "True", "w2": "False", "w3": "True"}, 2, True, id="its pod there is not ready"),
        pytest.param({"w1": "True", "": "False", "w3": "True"}, 2, True, id="its next pod there is pending"),
        pytest.param({"w1": "False", "w2": "False", "w3": "True"}, 1, False, id="another pod too"),
        pytest.param({"w1": "False", "w3": "True", "w4": "True"}, 2, False, id="it does not run there"),
        pytest.param({"w2": "True", "w3": "True"}, 2, False, id="a pod is missing elsewhere"),
    ],
)
def test_daemon_set_may_lack_the_pod_of_a_node_that_is_out(readiness, available, expected):
    counts = dict.fromkeys(("desiredNumberScheduled", "currentNumberScheduled", "updatedNumberScheduled"), 3)
    status = {**counts, "numberAvailable": available, "observedGeneration": 1}
    daemon_set = {"kind": "DaemonSet", "metadata": {"generation": 1}, "status": status}
    pods = [
        {"spec": {"nodeName": node}, "status": {"conditions": [{"type": "Ready", "status": is_ready}]}}
        for node, is_ready in readiness.items()
    ]
    assert _readiness.lacks_only_pods_on(["w2"], daemon_set, pods) == expected
