"""Tests of the modules node and nodes_info with a real API server."""

from __future__ import annotations

import uuid
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _admission, _client

from . import harness
from .test_addons import run_role

ROLE = "node-role.kubernetes.io/control-plane"


@pytest.fixture
def namespace(cluster: harness.Cluster) -> str:
    """A new namespace for one test."""
    name = f"drain-{uuid.uuid4().hex[:8]}"
    cluster.kubectl("create", "namespace", name)
    return name


def pod(name: str, *, namespace: str, node: str, **spec: Any) -> dict[str, Any]:
    containers = [{"name": "web", "image": "example.com/web:1"}]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"nodeName": node, "containers": containers, **spec},
    }


def workload(namespace: str, *, kind: str = "Deployment") -> dict[str, Any]:
    labels = {"app": "web"}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "example.com/web:1"}]}}
    spec: dict[str, Any] = {"selector": {"matchLabels": labels}, "template": template}
    if kind == "Deployment":
        spec["replicas"] = 2
    return {"apiVersion": "apps/v1", "kind": kind, "metadata": {"name": "web", "namespace": namespace}, "spec": spec}


def budget(namespace: str, *, minimum: int) -> dict[str, Any]:
    spec = {"minAvailable": minimum, "selector": {"matchLabels": {"app": "web"}}}
    return {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": {"name": "web", "namespace": namespace},
        "spec": spec,
    }


def pods(cluster: harness.Cluster, node: str) -> list[str]:
    found = (cluster.get("pods", "--all-namespaces", "--field-selector", f"spec.nodeName={node}") or {}).get(
        "items", []
    )
    return [entry["metadata"]["name"] for entry in found if not entry["metadata"].get("deletionTimestamp")]


def healthy_pods(cluster: harness.Cluster, namespace: str) -> int:
    return int(cluster.get("pdb", "web", "--namespace", namespace)["status"].get("currentHealthy", 0))


def test_labels_and_taints(cluster: harness.Cluster) -> None:
    cluster.create_node("m1")
    cluster.kubectl("label", "node", "m1", "unmanaged=1")
    cluster.kubectl("taint", "node", "m1", "unmanaged=1:NoSchedule")
    definition = {"name": "m1", "labels": {ROLE: "", "rack": 7}, "taints": [f"{ROLE}:NoSchedule"]}

    assert cluster.run_module("node", nodes=[definition], check_mode=True)["changed"]
    assert "rack" not in cluster.get("node", "m1")["metadata"]["labels"]
    assert cluster.run_module("node", nodes=[definition])["changed"]
    node = cluster.get("node", "m1")
    assert {"unmanaged": "1", ROLE: "", "rack": "7"}.items() <= node["metadata"]["labels"].items()
    assert {taint["key"] for taint in node["spec"]["taints"]} >= {"unmanaged", ROLE}
    assert not cluster.run_module("node", nodes=[definition])["changed"]

    smaller_definition = {"name": "m1", "labels": {ROLE: ""}, "taints": []}
    assert cluster.run_module("node", nodes=[smaller_definition])["changed"]
    node = cluster.get("node", "m1")
    assert "rack" not in node["metadata"]["labels"]
    assert ROLE not in [taint["key"] for taint in node["spec"]["taints"]]
    assert "unmanaged" in [taint["key"] for taint in node["spec"]["taints"]]
    assert not cluster.run_module("node", name="m1", labels={ROLE: ""}, taints=[])["changed"]


def test_many_nodes_in_one_call(cluster: harness.Cluster) -> None:
    cluster.create(
        *({"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"many-{number}"}} for number in range(200))
    )
    nodes = [{"name": f"many-{number}", "labels": {"rack": str(number % 10)}} for number in range(200)]
    labelled = cluster.run_module("node", nodes=nodes)
    assert (labelled["changed"], len(labelled["nodes"])) == (True, 200)
    assert not cluster.run_module("node", nodes=nodes)["changed"]
    deleted = cluster.run_module("node", nodes=[{"name": entry["name"]} for entry in nodes], state="absent")
    assert deleted["changed"]
    assert not [entry for entry in cluster.get("nodes")["items"] if entry["metadata"]["name"].startswith("many-")]


def test_wait_for_ready_nodes(cluster: harness.Cluster) -> None:
    cluster.create_node("r1")
    cluster.create_node("r2", ready=False)
    assert not cluster.run_module("node", wait_ready=["r1"], wait_version="1.37.1")["changed"]
    failed = cluster.run_module("node", wait_ready=["r1", "r2", "r3"], wait_timeout=5)
    assert failed["failed"]
    assert "node r2: KubeletNotReady: cni plugin not initialized" in failed["msg"]
    assert "node r3: it has not registered" in failed["msg"]
    assert "node r1" not in failed["msg"]
    assert (
        "reports version v1.37.1, not 1.38.0"
        in cluster.run_module("node", wait_ready=["r1"], wait_version="1.38.0", wait_timeout=5)["msg"]
    )


def test_only_nodes_that_the_module_cordoned_are_uncordoned(cluster: harness.Cluster) -> None:
    cluster.create_node("c1")
    assert cluster.run_module("node", name="c1", state="cordoned", check_mode=True)["changed"]
    assert cluster.run_module("node", name="c1", state="cordoned")["changed"]
    assert cluster.get("node", "c1")["spec"]["unschedulable"]
    assert not cluster.run_module("node", name="c1", state="cordoned")["changed"]
    assert cluster.run_module("node", name="c1", state="uncordoned")["changed"]
    assert not cluster.get("node", "c1")["spec"].get("unschedulable")
    assert not cluster.run_module("node", name="c1", state="uncordoned")["changed"]

    cluster.kubectl("cordon", "c1")
    assert not cluster.run_module("node", name="c1", state="cordoned")["changed"]
    assert not cluster.run_module("node", name="c1", state="uncordoned")["changed"]
    assert cluster.get("node", "c1")["spec"]["unschedulable"]
    assert cluster.run_module("node", name="c1", state="uncordoned", force=True)["changed"]
    assert "no node missing" in cluster.run_module("node", name="missing", state="cordoned")["msg"]


def test_missing_nodes_can_be_skipped(cluster: harness.Cluster) -> None:
    cluster.create_node("stays")
    nodes = [{"name": name, "labels": {"tier": "web"}} for name in ("gone", "stays")]
    for state in ("present", "drained", "uncordoned"):
        both = cluster.run_module("node", nodes=nodes, state=state, skip_missing=True, wait_timeout=5)
        assert (both.get("failed"), both["nodes"]) == (None, ["stays"])
        alone = cluster.run_module("node", nodes=nodes[:1], state=state, skip_missing=True, wait_timeout=5)
        assert (alone.get("failed"), alone["changed"]) == (None, False)


def test_drain_respects_disruption_budgets(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("d1")
    cluster.create_node("d2")
    static = pod("static", namespace=namespace, node="d1")
    static["metadata"]["annotations"] = {"kubernetes.io/config.mirror": "x"}
    cluster.create(workload(namespace), budget(namespace, minimum=1), static)
    with harness.SimulatedKubelets(cluster, namespace, nodes=["d1", "d2"]):
        harness.wait_for(lambda: healthy_pods(cluster, namespace) == 2, description="pods")
        assert len(pods(cluster, "d1")) == 3
        predicted = cluster.run_module("node", name="d1", state="drained", check_mode=True)
        assert len(predicted["evicted"]) == 2
        assert not cluster.get("node", "d1")["spec"].get("unschedulable")

        drained = cluster.run_module("node", name="d1", state="drained", wait_timeout=60)
        assert not drained.get("failed"), drained["msg"]
        assert drained["left"] == [f"pod {namespace}/static: it is a static pod"]
        assert sorted(drained["evicted"]) == sorted(predicted["evicted"])
        assert pods(cluster, "d1") == ["static"]
        assert cluster.get("node", "d1")["spec"]["unschedulable"]
        harness.wait_for(lambda: len(pods(cluster, "d2")) == 2, description="pods on the other node")
        assert not cluster.run_module("node", name="d1", state="drained")["changed"]


def test_drain_that_a_budget_blocks_reports_the_budget(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("b1")
    cluster.create(workload(namespace), budget(namespace, minimum=2))
    with harness.SimulatedKubelets(cluster, namespace, nodes=["b1"]):
        harness.wait_for(lambda: healthy_pods(cluster, namespace) == 2, description="budget")
        message = f"PodDisruptionBudget {namespace}/web allows no disruption: 2 pods are healthy, 2 are needed"
        assert message in cluster.run_module("node", name="b1", state="drained", check_mode=True)["blocked"][0]
        failed = cluster.run_module("node", name="b1", state="drained", wait_timeout=2, uncordon_on_failure=True)
        assert failed["failed"]
        assert message in failed["msg"]
        assert len(pods(cluster, "b1")) == 2
        assert not cluster.get("node", "b1")["spec"].get("unschedulable")


def test_node_is_uncordoned_if_two_budgets_block_the_eviction(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("e1")
    second = budget(namespace, minimum=1)
    second["metadata"]["name"] = "second"
    cluster.create(workload(namespace), budget(namespace, minimum=1), second)

    def phases() -> list[str]:
        return [pod["status"]["phase"] for pod in cluster.get("pods", "--namespace", namespace)["items"]]

    with harness.SimulatedKubelets(cluster, namespace, nodes=["e1"]):
        # Not the number of healthy pods in a budget, because each pod is counted for only one of the two.
        harness.wait_for(lambda: phases() == ["Running"] * 2, description="two running pods")
        failed = cluster.run_module("node", name="e1", state="drained", wait_timeout=2, uncordon_on_failure=True)
    assert failed["failed"]
    assert "more than one PodDisruptionBudget" in failed["msg"]
    assert not cluster.get("node", "e1")["spec"].get("unschedulable")


def test_drain_waits_for_a_webhook_that_is_down(cluster: harness.Cluster, namespace: str) -> None:
    webhook = {
        "name": "guard.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"service": {"namespace": namespace, "name": "absent"}},
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods/eviction"]}],
    }
    kind = "ValidatingWebhookConfiguration"
    cluster.create(
        {
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": kind,
            "metadata": {"name": namespace},
            "webhooks": [webhook],
        }
    )
    cluster.create_node("h1", ready=False)
    cluster.create(pod("guarded", namespace=namespace, node="h1"))
    failed = cluster.run_module(
        "node", name="h1", state="drained", force=True, wait_timeout=1, uncordon_on_failure=True
    )
    assert "could not be drained within 1 s" in failed["msg"]
    assert 'failed calling webhook "guard.example.com"' in failed["msg"]
    with ThreadPoolExecutor(1) as pool:
        drain = pool.submit(cluster.run_module, "node", name="h1", state="drained", force=True, wait_timeout=60)
        harness.wait_for(lambda: bool(cluster.get("node", "h1")["spec"].get("unschedulable")), description="the cordon")
        cluster.kubectl("delete", kind, namespace)
    assert drain.result()["evicted"] == [f"{namespace}/guarded"], drain.result()


def test_daemon_set_pods_are_not_evicted(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("a1")
    cluster.create(workload(namespace, kind="DaemonSet"))
    with harness.SimulatedKubelets(cluster, namespace, nodes=["a1"]):
        harness.wait_for(lambda: len(pods(cluster, "a1")) == 1, description="the pod of the daemon set")
        refused = cluster.run_module("node", name="a1", state="drained", ignore_daemonsets=False)
        assert "the DaemonSet web would recreate it at once" in refused["msg"]
        done = cluster.run_module("node", name="a1", state="drained", wait_timeout=60)
        assert not done.get("failed"), done["msg"]
        assert done["left"] == [f"pod {namespace}/{pods(cluster, 'a1')[0]}: it belongs to the DaemonSet web"]
    cluster.kubectl("delete", "daemonset", "web", "--namespace", namespace, "--wait=false")


def test_drain_that_would_lose_data_is_refused(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("l1")
    cluster.create(
        pod("bare", namespace=namespace, node="l1"),
        pod("scratch", namespace=namespace, node="l1", volumes=[{"name": "cache", "emptyDir": {}}]),
    )
    failed = cluster.run_module("node", name="l1", state="drained", wait_timeout=5)
    assert failed["failed"]
    assert f"l1 cannot be drained, and nothing was changed: pod {namespace}/bare: it has no controller" in failed["msg"]
    assert not cluster.get("node", "l1")["spec"].get("unschedulable")
    # Such a pod can also appear during the drain, when the node is already cordoned.
    assert cluster.run_module("node", name="l1", state="cordoned")["changed"]
    failed = cluster.run_module("node", name="l1", state="drained", wait_timeout=5, uncordon_on_failure=True)
    assert f"l1 cannot be drained: pod {namespace}/bare: it has no controller" in failed["msg"]
    assert not cluster.get("node", "l1")["spec"].get("unschedulable")
    failed = cluster.run_module("node", name="l1", state="drained", force=True, wait_timeout=5)
    assert f"pod {namespace}/scratch: its emptyDir volumes (cache) would be lost" in failed["msg"]
    with harness.SimulatedKubelets(cluster, namespace, nodes=["l1"]):
        done = cluster.run_module(
            "node", name="l1", state="drained", force=True, delete_emptydir_data=True, wait_timeout=60
        )
    assert not done.get("failed"), done["msg"]
    assert pods(cluster, "l1") == []


def test_drain_of_an_unreachable_node_does_not_wait_for_its_pods(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("s1", ready=False)
    cluster.create(pod("lost", namespace=namespace, node="s1"))
    cluster.set_pod_running("lost", namespace)
    done = cluster.run_module("node", name="s1", state="drained", force=True, wait_timeout=20)
    assert not done.get("failed"), done.get("msg")
    assert done["evicted"] == [f"{namespace}/lost"]


def test_delete_a_node_with_its_pods(cluster: harness.Cluster) -> None:
    """No kubelet confirms the deletion of pods on a dead host."""
    cluster.create_node("x1")
    cluster.create(pod("left", namespace="default", node="x1"))
    assert cluster.run_module("node", name="x1", state="absent", check_mode=True)["changed"]
    assert cluster.get("node", "x1") is not None
    assert cluster.run_module("node", name="x1", state="absent")["changed"]
    assert cluster.get("node", "x1") is None
    assert cluster.get("pod", "left") is None
    assert not cluster.run_module("node", name="x1", state="absent")["changed"]


def test_node_with_a_finalizer_is_listed_with_it(cluster: harness.Cluster) -> None:
    cluster.create_node("x2")
    cluster.patch("/api/v1/nodes/x2", {"metadata": {"finalizers": ["example.com/agent"]}})
    assert cluster.run_module("node", name="x2", state="absent", wait_timeout=1)["changed"]
    listed = {node["name"]: node for node in cluster.run_module("nodes_info")["nodes"]}
    assert listed["x2"]["finalizers"] == ["example.com/agent"]
    cluster.patch("/api/v1/nodes/x2", {"metadata": {"finalizers": None}})
    assert cluster.get("node", "x2") is None


def test_action_plugin(cluster: harness.Cluster) -> None:
    run_role(cluster, entry="access")
    cluster.create_node("p1")
    done = cluster.run_playbook("node", name="p1", labels={"rack": "1"}, wait_ready=["p1"])
    assert (done["changed"], done["executions"], done["nodes"]) == (True, 1, ["p1"])
    assert "PRIVATE KEY" not in done["output"]
    predicted = cluster.run_playbook("node", name="p1", labels={}, pki_directory="/nonexistent", check_mode=True)
    assert (predicted["changed"], predicted["executions"]) == (True, 0)


def test_kubelet_may_read_which_pods_its_restart_would_kill(cluster: harness.Cluster, namespace: str) -> None:
    cluster.create_node("k1")
    cluster.kubectl("label", "node", "k1", "disk=ssd")
    cluster.create(
        pod("fixed", namespace=namespace, node="k1", nodeSelector={"disk": "ssd"}),
        pod("free", namespace=namespace, node="k1"),
    )
    kubelet = _client.build_module_client(cluster.access(user="system:node:k1", group="system:nodes"))
    assert _admission.read_rejected_pods(kubelet, cluster.get("node", "k1")) == {}
    cluster.kubectl("label", "node", "k1", "disk-")
    assert list(_admission.read_rejected_pods(kubelet, cluster.get("node", "k1")) or ()) == [f"{namespace}/fixed"]
    stranger = _client.build_module_client(cluster.access(user="system:node:k2", group="system:nodes"))
    assert _admission.read_rejected_pods(stranger, cluster.get("node", "k1")) is None


def test_nodes_info(cluster: harness.Cluster) -> None:
    cluster.create_node("i1", ready=False, version="v1.36.4")
    cluster.kubectl("cordon", "i1")
    found = cluster.run_module("nodes_info")
    entry = next(entry for entry in found["nodes"] if entry["name"] == "i1")
    assert not found["changed"]
    assert (entry["ready"], entry["reason"], entry["version"]) == (
        False,
        "KubeletNotReady: cni plugin not initialized",
        "v1.36.4",
    )
    assert (entry["cordoned"], entry["cordoned_by"]) == (True, "")
