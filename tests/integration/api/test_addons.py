"""Tests of the role addons with a real API server: its objects are valid, and its RBAC rules grant the right permissions."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Callable
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from tests.observations import NETWORK

from . import harness

COREDNS = f"registry.k8s.io/coredns/coredns:v1.15.0@sha256:{'0' * 64}"
TOPOLOGY: dict[str, Any] = {
    "domain": "cluster.local",
    "addons": [],
    "is_new": False,
    "flannel_store": "kubernetes",
    "has_cloud_provider": False,
    "network": NETWORK,
    "by_size": {"addons_coredns_replicas": 2},
    "dns_port": 53,
    "scale": {"dns_port": 53},
    "pools": {},
    "versions": {"coredns": "1.15.0"},
    "images": {"coredns": {"registry": COREDNS}},
    "services": {"api": "10.96.0.1", "dns": "10.96.0.10"},
    "masters": ["localhost"],
    "nodes": ["localhost"],
    "hosts": {
        "localhost": {
            "name": "labelled-node",
            "kinds": ["master", "node", "worker"],
            "zone": "a",
            "region": "",
            "labels": {"disk": "fast"},
            "taints": ["gpu=yes:NoSchedule"],
        }
    },
}


def run_role(cluster: harness.Cluster, *, entry: str = "apply", check_mode: bool = False) -> dict[str, Any]:
    """Run the role with ansible-playbook. Return whether it changed something, and the output."""
    api = {"local": cluster.server, "port": int(cluster.server.rsplit(":", 1)[1])}
    role = {
        "name": "Run the role",
        "ansible.builtin.import_role": {"name": "quorate.kubernetes.addons", "tasks_from": entry},
    }
    config_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "user-config"}, "data": {"a": "1"}}
    variables = {
        "cluster_topology": {**TOPOLOGY, "api": api},
        "addons_pki_directory": str(cluster.folder / "pki"),
        "addons_objects": [config_map],
        "ansible_facts": {"pki_authorities": {"kubernetes": {"chain_digest": "0123"}}},
    }
    hosts = cluster.folder / "hosts.yml"
    hosts.write_text(
        yaml.safe_dump({"all": {"hosts": {"localhost": {"ansible_python_interpreter": sys.executable}}}}),
        encoding="utf-8",
    )
    play = {"hosts": "localhost", "gather_facts": False, "connection": "local", "vars": variables, "tasks": [role]}
    playbook = cluster.folder / "addons.yml"
    playbook.write_text(yaml.safe_dump([play]), encoding="utf-8")
    environment = {**os.environ, "ANSIBLE_CONFIG": str(harness.ROOT / "ansible.cfg")}
    state = cluster.folder / "state"
    state.mkdir(exist_ok=True)
    # Mount a temporary /var/lib, so that the role does not write its state to this machine.
    isolated = ["unshare", "--mount", "sh", "-c", f'mount --bind {state} /var/lib && exec "$@"', "sh"]
    command = [
        *isolated,
        "ansible-playbook",
        "--inventory",
        str(hosts),
        "--diff",
        *(["--check"] if check_mode else []),
        str(playbook),
    ]
    done = subprocess.run(
        command, cwd=harness.ROOT, env=environment, capture_output=True, text=True, check=False, timeout=240
    )
    assert done.returncode == 0, done.stdout + done.stderr
    recap = done.stdout.rsplit("localhost", 1)[1]
    return {"changed": "changed=0" not in recap, "output": done.stdout}


def can_i(cluster: harness.Cluster, *request: str, user: str, group: str = "") -> bool:
    impersonation = ["--as", user, *(["--as-group", group] if group else [])]
    return cluster.kubectl("auth", "can-i", *request, *impersonation, check=False).strip() == "yes"


def test_coredns_and_addons_objects(cluster: harness.Cluster) -> None:
    assert run_role(cluster, check_mode=True)["changed"]
    assert cluster.get("deployment", "coredns", "--namespace", "kube-system") is None
    cluster.create_node("dns-1")
    with harness.SimulatedKubelets(cluster, "kube-system", nodes=["dns-1"]):
        assert run_role(cluster)["changed"]
        assert not run_role(cluster)["changed"]

    assert cluster.get("service", "kube-dns", "--namespace", "kube-system")["spec"]["clusterIP"] == "10.96.0.10"
    pod = cluster.get("deployment", "coredns", "--namespace", "kube-system")["spec"]["template"]["spec"]
    assert pod["containers"][0]["image"] == COREDNS
    assert pod["containers"][0]["securityContext"]["readOnlyRootFilesystem"]
    assert (
        "kubernetes cluster.local"
        in cluster.get("configmap", "coredns", "--namespace", "kube-system")["data"]["Corefile"]
    )
    assert cluster.get("configmap", "user-config")["data"] == {"a": "1"}
    assert can_i(cluster, "watch", "endpointslices.discovery.k8s.io", user="system:serviceaccount:kube-system:coredns")
    assert not can_i(cluster, "get", "secrets", user="system:serviceaccount:kube-system:coredns")


def test_permissions(cluster: harness.Cluster) -> None:
    assert run_role(cluster, entry="access", check_mode=True)["changed"]
    assert not can_i(cluster, "delete", "secrets", user="alice", group="quorate:admins")
    assert run_role(cluster, entry="access")["changed"]
    assert not run_role(cluster, entry="access")["changed"]

    assert can_i(cluster, "delete", "secrets", user="alice", group="quorate:admins")
    assert not can_i(cluster, "delete", "secrets", user="alice")
    assert can_i(cluster, "create", "nodes", "--subresource", "proxy", user="kube-apiserver-kubelet-client")
    assert can_i(cluster, "patch", "nodes", "--subresource", "status", user="flannel:w1", group="quorate:flannel")
    assert can_i(cluster, "watch", "nodes", user="flannel:w1", group="quorate:flannel")
    assert not can_i(cluster, "patch", "nodes", user="flannel:w1", group="quorate:flannel")
    assert not can_i(cluster, "get", "secrets", user="flannel:w1", group="quorate:flannel")


Patch = Callable[[str, dict[str, Any]], str]
OWN, OTHER = "flannel-1", "flannel-2"
ANNOTATION = "flannel.alpha.coreos.com/public-ip"


def annotated(name: str, value: str | None = "x") -> dict[str, Any]:
    return {"metadata": {"annotations": {name: value}}}


def condition(kind: str) -> dict[str, Any]:
    return {"status": {"conditions": [{"type": kind, "status": "False", "reason": "FlannelIsUp"}]}}


@pytest.mark.parametrize(
    ("node", "patch", "problem"),
    [
        pytest.param(OWN, annotated(ANNOTATION), "", id="its annotation"),
        pytest.param(OWN, annotated(ANNOTATION, None), "", id="its annotation removed"),
        pytest.param(OWN, condition("NetworkUnavailable"), "", id="its condition"),
        pytest.param(OTHER, annotated(ANNOTATION), "its own node", id="another node"),
        pytest.param(OTHER, condition("NetworkUnavailable"), "its own node", id="the condition of another node"),
        pytest.param(OWN, annotated("quorate.test/foreign"), "its own annotations", id="another annotation"),
        pytest.param(OWN, annotated("quorate.test/kept", "x"), "its own annotations", id="another annotation changed"),
        pytest.param(OWN, annotated("quorate.test/kept", None), "its own annotations", id="another annotation removed"),
        pytest.param(OWN, {"metadata": {"labels": {"a": "b"}}}, "labels", id="a label"),
        pytest.param(OWN, {"metadata": {"finalizers": ["quorate.test/stays"]}}, "finalizers", id="a finalizer"),
        pytest.param(OWN, condition("Ready"), "no condition", id="another condition"),
        pytest.param(
            OWN, {"status": {"capacity": {"cpu": "900"}}}, "nothing else of its status", id="a new field of the status"
        ),
        pytest.param(
            OWN,
            {"status": {"nodeInfo": {"kubeletVersion": "v1.0.0"}}},
            "nothing else of its status",
            id="a field of the status",
        ),
    ],
)
def test_flannel_can_change_only_its_own_node(flannel: Patch, node: str, patch: dict[str, Any], problem: str) -> None:
    error = flannel(node, patch)
    assert problem in error if problem else error == "", error


@pytest.fixture(scope="module")
def flannel(cluster: harness.Cluster) -> Patch:
    """A function that patches the status of a node with the certificate of flannel on OWN. It returns the error, or an empty string."""
    run_role(cluster, entry="access")
    for name in (OWN, OTHER):
        cluster.create_node(name)
        cluster.kubectl("annotate", "node", name, "quorate.test/kept=yes", f"{ANNOTATION}=192.0.2.1")
    client = _client.build_module_client(cluster.access(user=f"system:flannel:{OWN}", group="quorate:flannel"))

    def patch_status(node: str, patch: dict[str, Any]) -> str:
        path = f"/api/v1/nodes/{node}/status"
        try:
            client.request(
                "PATCH",
                path,
                query={"dryRun": "All"},
                body=patch,
                content_type="application/strategic-merge-patch+json",
            )
        except _client.KubernetesError as error:
            return str(error)
        return ""

    # API servers need a moment to load a new policy.
    harness.wait_for(lambda: "its own node" in patch_status(OTHER, annotated(ANNOTATION)), description="the policy")
    return patch_status


def test_node_labels_and_taints(cluster: harness.Cluster) -> None:
    cluster.create_node("labelled-node")
    assert run_role(cluster, entry="nodes")["changed"]
    node = cluster.get("node", "labelled-node")
    assert (
        node["metadata"]["labels"].items()
        >= {
            "node-role.kubernetes.io/control-plane": "",
            "topology.kubernetes.io/zone": "a",
            "disk": "fast",
        }.items()
    )
    assert {"key": "gpu", "value": "yes", "effect": "NoSchedule"} in node["spec"]["taints"]
    assert not run_role(cluster, entry="nodes")["changed"]
