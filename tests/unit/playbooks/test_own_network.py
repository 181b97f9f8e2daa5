"""No run waits for the CNI of the user before it has applied it."""

from __future__ import annotations

import pytest

from tests.bench.played.cluster import Cluster
from tests.bench.played.machine import CHECK

pytestmark = pytest.mark.long


def build_objects(name):
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name, "namespace": "kube-system"}}]


def list_steps(run):
    """The records of the applied objects, in parentheses if the run did not wait, and the waits for nodes."""
    steps = []
    for _host, module, given in run.calls:
        if given.get(CHECK):
            continue
        if module == "manifests" and given.get("record") != "access":
            steps.append(given["record"] if given.get("wait") else f"({given['record']})")
        elif module == "node" and given.get("state") == "initialized":
            steps.append("initialized")
        elif module == "node" and given.get("wait_ready"):
            steps.append("nodes")
    return steps


@pytest.fixture
def cluster(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.groups["workers"]["m1"] = {}
    cluster.variables["cluster_network"] = "none"
    return cluster


def test_cni_comes_before_each_wait(cluster):
    cluster.variables |= {
        "cluster_cloud_provider": "external",
        "addons_cloud_objects": build_objects("cloud"),
        "addons_extra": {
            "shop": {"objects": build_objects("shop")},
            "cni": {"objects": build_objects("cni"), "network": True},
        },
    }
    assert list_steps(cluster.playbook("site").ok()) == [
        *("(cloud)", "(addons)", "(addon shop)", "addon cni", "addons", "addon shop"),
        *("cloud", "initialized", "nodes"),
    ]


def test_nodes_are_awaited_before_the_add_ons_only_if_manifests_are_the_cni(cluster):
    cluster.variables["addons_network_objects"] = build_objects("cni")
    assert list_steps(cluster.playbook("site").ok())[:3] == ["(network)", "nodes", "addons"]

    del cluster.variables["addons_network_objects"]
    cluster.variables["addons_extra"] = {"unmarked": {"objects": build_objects("cni")}}
    # A run asks the API only if a node differs from the inventory, or is not ready.
    cluster.variables["node_labels"] = {"changed": "yes"}
    assert list_steps(cluster.playbook("site").ok()) == ["addon unmarked", "nodes"]
