"""Which nodes the smoke test uses, and the causes that it names for pods, logs and exec."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _node_findings
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import CheckOutcome


def node(name: str, *, ready: str = "True", cordoned: bool = False, architecture: str = "amd64") -> dict[str, Any]:
    status = {
        "conditions": [{"type": "Ready", "status": ready, "reason": "Why"}],
        "nodeInfo": {"architecture": architecture},
    }
    return {"metadata": {"name": name}, "spec": {"unschedulable": cordoned}, "status": status}


def select(nodes: list[dict[str, Any]], **options: Any) -> CheckOutcome:
    defaults = {
        "wanted": [one["metadata"]["name"] for one in nodes],
        "runner": "m1",
        "size": 10,
        "cordoned": False,
        "seed": "a",
    }
    return _node_findings.select_nodes(nodes, **{**defaults, **options})


def test_missing_and_not_ready_nodes_are_named_and_left_out() -> None:
    nodes = [node("m1"), node("w1", ready="False"), node("w2", ready="Unknown"), node("foreign", ready="False")]
    outcome = select(nodes, wanted=["m1", "w1", "w2", "w3"])
    assert outcome.nodes == ["m1"]
    assert [finding.hosts for finding in outcome.findings] == [("w1",), ("w2",), ("w3",)]
    assert len({finding.remedy for finding in outcome.findings}) == 3


@pytest.mark.parametrize(("cordoned", "chosen"), [(False, ["m1"]), (True, ["m1", "w1"])])
def test_cordoned_node_gets_pods_only_on_request(cordoned: bool, chosen: list[str]) -> None:
    outcome = select([node("m1"), node("w1", cordoned=True)], cordoned=cordoned)
    assert (outcome.nodes, outcome.state) == (chosen, "passed")
    assert ("w1" in outcome.summary) != cordoned


def test_a_test_without_any_node_does_not_pass() -> None:
    assert select([node("m1", cordoned=True)]).state == "failed"


def test_each_sample_has_the_runner_and_the_rare_kind_of_node() -> None:
    nodes = [*(node(f"w{number}") for number in range(500)), node("m1"), node("pi", architecture="arm64")]
    samples = [select(nodes, size=4, seed=seed).nodes for seed in "abc"]
    assert all(len(sample) == 4 and {"m1", "pi"} < set(sample) for sample in samples)
    assert samples[0] != samples[1]


def waiting(reason: str) -> dict[str, Any]:
    return {"phase": "Pending", "containerStatuses": [{"name": "coredns", "state": {"waiting": {"reason": reason}}}]}


@pytest.mark.parametrize(
    ("status", "warning", "cause"),
    [
        pytest.param(waiting("ImagePullBackOff"), "", "registry", id="image"),
        pytest.param(
            waiting("ContainerCreating"),
            "Failed to create pod sandbox: cni0 already has an IP address",
            "subnet",
            id="sandbox",
        ),
        pytest.param(
            {"phase": "Failed", "reason": "Evicted", "message": "low on memory"}, "", "short of", id="evicted"
        ),
        pytest.param({"phase": "Running"}, "Readiness probe failed: i/o timeout", "firewall", id="probe"),
        pytest.param({"phase": "Pending"}, "", "journalctl -u kubelet", id="silent kubelet"),
    ],
)
def test_cause_of_a_pod_that_does_not_start(status: dict[str, Any], warning: str, cause: str) -> None:
    events = [{"involvedObject": {"name": "a"}, "message": warning}] if warning else []
    events.append({"involvedObject": {"name": "other"}, "message": "ErrImagePull"})
    finding = _node_findings.explain_pod_failure(
        {"metadata": {"name": "a"}, "spec": {"nodeName": "w1"}, "status": status}, events=events
    )
    assert finding.hosts == ("w1",)
    assert cause in finding.remedy
    assert warning in finding.what


@pytest.mark.parametrize(
    ("logs", "execute", "cause"),
    [
        ("dial tcp 192.0.2.1:10250: i/o timeout", "error dialing backend", "10250"),
        ("tls: failed to verify certificate: x509: certificate has expired", "the same", "certificate"),
        ("Forbidden (user=kube-apiserver-kubelet-client)", "the same", "ClusterRoleBinding"),
        ("", "unable to upgrade connection", "container runtime"),
    ],
)
def test_cause_of_logs_and_exec(logs: str, execute: str, cause: str) -> None:
    (finding,) = _node_findings.judge_kubelet_access("w1", logs=logs, execute=execute)
    assert cause in finding.remedy
