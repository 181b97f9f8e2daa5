"""The optional add-on metrics-server serves metrics."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty

pytestmark = pytest.mark.usefixtures("healthy_cluster")

METRICS_SERVER = {"labelSelector": "k8s-app=metrics-server"}
SCALED = "quorate-test-scaled"
CERTIFICATE = "/etc/kubernetes/metrics-server/serving.crt"


def test_kubectl_top_nodes(kubectl: Callable[..., str], node_names: list[str]) -> None:
    def without_metrics() -> list[str]:
        lines = kubectl("top", "nodes", "--no-headers").splitlines()
        return sorted({*node_names} - {line.split()[0] for line in lines if "<unknown>" not in line})

    wait_until_empty("metrics of all nodes", without_metrics, within=90, every=2)


def test_kubectl_top_pods(kubectl: Callable[..., str], api: Api) -> None:
    names = {pod["metadata"]["name"] for pod in api.get("/api/v1/namespaces/kube-system/pods")["items"]}
    assert names

    def without_metrics() -> list[str]:
        lines = kubectl("top", "pods", "--namespace=kube-system", "--no-headers").splitlines()
        return sorted(names - {line.split()[0] for line in lines})

    wait_until_empty("metrics of all pods", without_metrics, within=90, every=2)


def test_each_metrics_server_has_its_own_master(api: Api, group_hosts: Callable[[str], list[str]]) -> None:
    pods = api.get("/api/v1/namespaces/kube-system/pods", query=METRICS_SERVER)["items"]
    nodes = {pod["spec"]["nodeName"] for pod in pods}
    assert len(nodes) == len(pods) == 2
    assert nodes <= {*group_hosts("masters")}


@pytest.mark.long
def test_autoscaler_gets_a_metric(api: Api, kubectl: Callable[..., str], workload_image: str) -> None:
    container = {
        "name": "agnhost",
        "image": workload_image,
        "imagePullPolicy": "Never",
        "args": ["pause"],
        "resources": {"requests": {"cpu": "10m"}},
    }
    deployment = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": SCALED, "namespace": "default"},
        "spec": {
            "selector": {"matchLabels": {"app": SCALED}},
            "template": {
                "metadata": {"labels": {"app": SCALED}},
                "spec": {"terminationGracePeriodSeconds": 0, "containers": [container]},
            },
        },
    }
    autoscaler = {
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": {"name": SCALED, "namespace": "default"},
        "spec": {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": SCALED},
            "maxReplicas": 2,
            "metrics": [
                {
                    "type": "Resource",
                    "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 80}},
                }
            ],
        },
    }

    def problems() -> list[Any]:
        status = api.get(f"/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers/{SCALED}")["status"]
        conditions = {condition["type"]: condition for condition in status.get("conditions") or []}
        active = conditions.get("ScalingActive", {"status": "not reported"})
        return [] if active["status"] == "True" and status.get("currentMetrics") else [active]

    kubectl(
        "apply",
        "--filename=-",
        stdin=json.dumps({"apiVersion": "v1", "kind": "List", "items": [deployment, autoscaler]}),
    )
    try:
        # The autoscaler runs every 15 s, and ignores a pod until it has metrics from after its start.
        wait_until_empty("a metric for the autoscaler", problems, within=180, every=2)
    finally:
        kubectl("delete", "deployment,horizontalpodautoscaler", SCALED)


def test_pods_load_a_renewed_certificate(api: Api, hosts: Mapping[str, Host], inventory: Path) -> None:
    """metrics-server does not restart for it, and API servers accept it."""
    show = "openssl x509 -noout -fingerprint -sha256"

    def pods() -> list[dict[str, Any]]:
        return list(api.get("/api/v1/namespaces/kube-system/pods", query=METRICS_SERVER)["items"])

    def installed() -> dict[str, str]:
        return {
            pod["spec"]["nodeName"]: run_command(hosts[pod["spec"]["nodeName"]], f"{show} -in {CERTIFICATE}")
            for pod in before
        }

    def served() -> dict[str, str]:
        command = "openssl s_client -connect {address}:8443 </dev/null 2>/dev/null | " + show
        return {
            pod["spec"]["nodeName"]: run_command(
                hosts[pod["spec"]["nodeName"]], command.format(address=pod["status"]["podIP"])
            )
            for pod in before
        }

    def starts(found: list[dict[str, Any]]) -> dict[str, str]:
        return {
            pod["metadata"]["name"]: pod["status"]["containerStatuses"][0]["state"]["running"]["startedAt"]
            for pod in found
        }

    before = pods()
    former = installed()
    assert served() == former
    assert_ok(run_playbook("renew_certificates", "--extra-vars=pki_renew=metrics-server", inventory=inventory))
    renewed = installed()
    assert {node for node in former if renewed[node] == former[node]} == set()
    wait_until("the new certificates", lambda: served() == renewed, within=90, every=2)
    assert starts(pods()) == starts(before)
    assert api.get("/apis/metrics.k8s.io/v1beta1/nodes")["items"]
