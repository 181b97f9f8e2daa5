"""Tests of the module cluster_info with a real API server."""

from __future__ import annotations

import uuid
from typing import Any

from . import harness

UNREACHABLE = "https://127.0.0.1:1"


def lease(name: str, holder: str) -> dict[str, Any]:
    metadata = {"name": name, "namespace": "kube-system"}
    return {
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": metadata,
        "spec": {"holderIdentity": holder},
    }


def webhook(name: str, **settings: Any) -> dict[str, Any]:
    return {
        "name": name,
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"service": {"namespace": "default", "name": "gate"}},
        "rules": [
            {"apiGroups": ["example.com"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["things"]}
        ],
        **settings,
    }


def webhooks(*entries: dict[str, Any]) -> dict[str, Any]:
    kind = "ValidatingWebhookConfiguration"
    return {
        "apiVersion": "admissionregistration.k8s.io/v1",
        "kind": kind,
        "metadata": {"name": "guard"},
        "webhooks": list(entries),
    }


def pod(name: str, *, namespace: str) -> dict[str, Any]:
    """A pod on the node info-1. The label app is its name."""
    metadata = {"name": name, "namespace": namespace, "labels": {"app": name}}
    spec = {"nodeName": "info-1", "containers": [{"name": "web", "image": "example.com/web:1"}]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def budget(name: str, *, namespace: str, app: str, minimum: int) -> dict[str, Any]:
    spec = {"minAvailable": minimum, "selector": {"matchLabels": {"app": app}}}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": name, "namespace": namespace},
        "spec": spec,
    }


def test_versions_and_readiness_of_each_api_server(cluster: harness.Cluster) -> None:
    result = cluster.run_module("cluster_info", servers={"m1": cluster.server, "m2": UNREACHABLE}, gather=[])
    version = cluster.kubectl("version", "--output=json")
    assert result["servers"]["m1"]["cause"] == ""
    assert f'"v{result["servers"]["m1"]["version"]}"' in version
    assert result["servers"]["m2"]["version"] == ""
    assert "no answer" in result["servers"]["m2"]["cause"]


def test_leaders_and_risks_of_an_upgrade(cluster: harness.Cluster) -> None:
    namespace = f"risks-{uuid.uuid4().hex[:8]}"
    cluster.kubectl("create", "namespace", namespace)
    cluster.create_node("info-1")
    cluster.create(
        lease("kube-scheduler", "m3_1234"),
        webhooks(webhook("fail.example.com"), webhook("ignore.example.com", failurePolicy="Ignore")),
        *(pod(name, namespace=namespace) for name in ("one-budget", "two-budgets", "no-budget")),
        budget("one-budget", namespace=namespace, app="one-budget", minimum=1),
        budget("first", namespace=namespace, app="two-budgets", minimum=0),
        budget("second", namespace=namespace, app="two-budgets", minimum=0),
    )
    for name in ("one-budget", "two-budgets", "no-budget"):
        cluster.set_pod_running(name, namespace)
    harness.wait_for(
        lambda: cluster.get("pdb", "one-budget", "--namespace", namespace)["status"].get("currentHealthy") == 1,
        description="the disruption controller",
    )
    cluster.kubectl("get", "componentstatuses")
    result = cluster.run_module("cluster_info", servers={"m1": cluster.server})
    assert result["leaders"]["kube-scheduler"] == "m3"
    assert result["webhooks"] == ["fail.example.com of guard (Service default/gate)"]
    assert "v1/componentstatuses" in [entry["api"] for entry in result["deprecated"]]
    assert "info-1" in [node["name"] for node in result["nodes"]]
    blocked = {entry["pod"]: entry for entry in result["blocked_pods"] if entry["pod"].startswith(f"{namespace}/")}
    assert {name: entry["node"] for name, entry in blocked.items()} == {
        f"{namespace}/one-budget": "info-1",
        f"{namespace}/two-budgets": "info-1",
    }
    assert blocked[f"{namespace}/one-budget"]["cause"].startswith(
        f"PodDisruptionBudget {namespace}/one-budget allows no disruption"
    )
    assert blocked[f"{namespace}/two-budgets"]["cause"].startswith("more than one PodDisruptionBudget covers it")
    assert result["unread"] == []
    cluster.kubectl("delete", "validatingwebhookconfiguration", "guard")


def test_without_a_reachable_api_server_everything_is_unread(cluster: harness.Cluster) -> None:
    result = cluster.run_module("cluster_info", servers={"m1": UNREACHABLE})
    assert (result["nodes"], result["leaders"], result["blocked_pods"]) == ([], {}, [])
    assert [line.partition(":")[0] for line in result["unread"]] == ["nodes", "leaders", "risks"]


def test_addons_that_are_not_ready_have_a_reason(cluster: harness.Cluster) -> None:
    labels = {"app": "status-test"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "example.com/web:1"}]}}
    spec = {"replicas": 1, "selector": {"matchLabels": labels}, "template": template}
    cluster.create(
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "web", "namespace": "kube-system"},
            "spec": spec,
        }
    )
    result = cluster.run_module("cluster_info", servers={"m1": cluster.server}, gather=["addons"])
    [addon] = [one for one in result["addons"] if one["name"] == "web"]
    assert addon["kind"] == "Deployment"
    assert addon["reason"]
    assert result["unread"] == []
    cluster.kubectl("delete", "deployment", "web", "--namespace=kube-system")
