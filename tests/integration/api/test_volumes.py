"""The module nodes_info reads the volumes of nodes from a real API server."""

from __future__ import annotations

from . import harness


def test_volumes_are_read_without_rbac_rules_of_the_collection(cluster: harness.Cluster) -> None:
    term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["with-volume"]}]}
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "capacity": {"storage": "1Gi"},
        "claimRef": {"namespace": "shop", "name": "data"},
        "local": {"path": "/srv/data"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}},
    }
    cluster.create({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "of-shop"}, "spec": spec})
    result = cluster.run_playbook("nodes_info", volumes=True)
    assert result["volumes"]["with-volume"] == [{"name": "of-shop", "claim": "shop/data", "path": "/srv/data"}]


def test_volumes_that_cannot_be_read_are_a_problem_and_no_failure(cluster: harness.Cluster) -> None:
    result = cluster.run_module("nodes_info", volumes=True, **cluster.access(user="system:kube-proxy", group="none"))
    assert ("nodes" in result, "volumes" in result) == (True, False)
    assert "forbidden" in result["problem"]
