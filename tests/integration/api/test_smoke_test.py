"""The smoke test with a real API server, scheduler and controllers. Kubelets and the network are simulated."""

from __future__ import annotations

import contextlib
import json
import os
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _checks, _model, _objects

from . import harness

NODES = ["smoke-m1", "smoke-w1"]
OURS = {"labelSelector": _objects.LABEL}


@pytest.fixture(scope="module", autouse=True)
def _nodes(cluster: harness.Cluster) -> Iterator[None]:
    """A tainted master and a worker. The port of their kubelets refuses connections."""
    with socket.socket() as kubelet:
        kubelet.bind(("127.0.0.1", 0))
        for name in NODES:
            cluster.create_node(name)
            cluster.patch(f"/api/v1/nodes/{name}", {"metadata": {"labels": {_objects.HOSTNAME: name}}})
            status = {
                "allocatable": {"cpu": "2", "memory": "1Gi", "pods": "110"},
                "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
                "daemonEndpoints": {"kubeletEndpoint": {"Port": kubelet.getsockname()[1]}},
            }
            cluster.patch(f"/api/v1/nodes/{name}/status", {"status": status})
        cluster.patch(f"/api/v1/nodes/{NODES[0]}", {"spec": {"taints": [{"key": "master", "effect": "NoSchedule"}]}})
        yield
    cluster.kubectl("delete", "nodes", *NODES)


@contextlib.contextmanager
def scheduler_and_kubelets(cluster: harness.Cluster) -> Iterator[None]:
    stop = threading.Event()

    def run_pods() -> None:
        while not stop.wait(0.3):
            for pod in cluster.api.get("/api/v1/pods", query=OURS)["items"]:
                path = _client.PODS.path(name=pod["metadata"]["name"], namespace=pod["metadata"]["namespace"])
                if pod["metadata"].get("deletionTimestamp"):
                    cluster.api.request(path, method="DELETE", body={"gracePeriodSeconds": 0})
                elif pod["spec"].get("nodeName") and pod["status"]["phase"] == "Pending":
                    status = {
                        "phase": "Running",
                        "podIP": "127.77.1.1",
                        "conditions": [{"type": "Ready", "status": "True"}],
                    }
                    with contextlib.suppress(AssertionError):  # the pod may be gone
                        cluster.patch(f"{path}/status", {"status": status})

    program = harness.program("kubernetes", "kube-scheduler")
    command = [program, f"--kubeconfig={cluster.kubeconfig}", "--leader-elect=false", "--secure-port=0"]
    thread = threading.Thread(target=run_pods, daemon=True)
    with subprocess.Popen(command, stderr=subprocess.DEVNULL) as process:
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
            process.kill()


def run_check(cluster: harness.Cluster, check: str, *, wait_timeout: float = 120) -> _model.CheckOutcome:
    """Run a check in a network that answers every query."""
    unused: dict[str, Any] = {
        "api_servers": {},
        "domain": "cluster.local",
        "dns_required": True,
        "sample": 10,
        "cordoned": False,
    }
    settings = _checks.SmokeTestSettings(
        cluster.server,
        f"{_objects.PREFIX}a",
        "example.com/coredns",
        NODES,
        NODES[0],
        wait_timeout=wait_timeout,
        **unused,
    )
    return _checks.SmokeTest(settings, connect=lambda _server: cluster.client(), ask=lambda _query: "").run(
        check, preview=False
    )


def remains(cluster: harness.Cluster) -> list[str]:
    paths = ("/api/v1/namespaces", "/apis/scheduling.k8s.io/v1/priorityclasses", "/api/v1/pods")
    return [one["metadata"]["name"] for path in paths for one in cluster.api.get(path, query=OURS)["items"]]


def test_all_checks(cluster: harness.Cluster) -> None:
    before = [node["spec"] for node in cluster.get("nodes", *NODES)["items"]]
    with scheduler_and_kubelets(cluster):
        outcomes = {
            check: run_check(cluster, check, wait_timeout=1 if check == "logs" else 120)
            for check in _model.select_checks(())
        }
    # There is no kubelet that could answer.
    finding = outcomes.pop("logs").findings[0]
    assert "logs and exec" in finding.what
    assert "10250" in finding.remedy
    assert {check: outcome.findings for check, outcome in outcomes.items() if outcome.state != "passed"} == {}
    assert outcomes["scheduler"].summary.endswith("and taints")
    assert remains(cluster) == []
    assert [node["spec"] for node in cluster.get("nodes", *NODES)["items"]] == before


def test_exec_reads_the_status_from_the_websocket_of_the_api_server(cluster: harness.Cluster) -> None:
    spec = {"nodeName": NODES[1], "containers": [{"name": "a", "image": "example.com/a"}]}
    cluster.create(
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "smoke-exec", "namespace": "default"}, "spec": spec}
    )
    pod = _client.PODS.path(name="smoke-exec", namespace="default")
    with pytest.raises(_client.KubernetesError, match="connection refused") as caught:
        cluster.client().execute(pod, ["true"])
    # An HTTP status would mean that the server has refused the WebSocket.
    assert caught.value.status == 0
    cluster.client().delete(pod, grace_period=0)


def run_playbook(cluster: harness.Cluster, folder: Path, *options: str) -> tuple[int, str]:
    """Run the playbook with this machine as its master."""
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "cluster_api_local_port": int(cluster.server.rsplit(":", 1)[1]),
        "pki_directory": str(cluster.folder / "pki"),
        "smoke_test_timeout": 6,
    }
    hosts = {
        name: {"hosts": {node: {"node_address": f"192.0.2.{number}"}}}
        for number, name, node in zip((1, 2), ("masters", "workers"), NODES)
    }
    (folder / "hosts.json").write_text(json.dumps({"all": {"vars": variables}, **hosts}), encoding="utf-8")
    done = subprocess.run(
        ["ansible-playbook", "-i", folder / "hosts.json", "quorate.kubernetes.smoke_test", *options],
        env={**os.environ, "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=600,
        check=False,
    )
    return done.returncode, done.stdout + done.stderr


def test_playbook_removes_what_a_killed_run_has_left_also_if_it_fails(cluster: harness.Cluster, tmp_path: Path) -> None:
    killed = _objects.SmokeTestObjects(f"{_objects.PREFIX}killed", "example.com/coredns", lifetime=600)
    foreign = [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"{_objects.PREFIX}mine"}},
        {
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": "smoke-labelled", "labels": {_objects.LABEL: "true"}},
        },
    ]
    cluster.create(*killed.build_prerequisites(), *foreign)
    harness.wait_for(
        lambda: bool(cluster.kubectl("create", "-f-", stdin=json.dumps(killed.build_server(NODES[1])), check=False)),
        description="a pod",
    )
    before = remains(cluster)

    code, output = run_playbook(cluster, tmp_path, "--check", "--limit", NODES[1])
    assert code == 0, output
    assert f"would remove {killed.namespace}" in output
    assert remains(cluster) == before
    assert "deletionTimestamp" not in cluster.get("namespace", killed.namespace)["metadata"]

    # No kubelet starts or removes a pod.
    code, output = run_playbook(cluster, tmp_path)
    assert code == 2, output
    assert "smoke-m1, smoke-w1: a pod does not start" in output
    assert remains(cluster) == ["smoke-labelled"]
    assert [cluster.get("namespace", one["metadata"]["name"])["status"]["phase"] for one in foreign] == [
        "Active",
        "Active",
    ]
    cluster.kubectl("label", "namespace", "smoke-labelled", f"{_objects.LABEL}-")
