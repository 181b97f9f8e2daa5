"""The module adopted_objects against a real API server. The scenarios adopt and adopt_one_master have real nodes."""

from __future__ import annotations

import functools

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._objects_plan import LABEL

from . import harness


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    """Its own, because the module judges all nodes."""
    with harness.start_cluster(tmp_path_factory.mktemp("adopted")) as running:
        yield running


def create_daemon_set(cluster, name):
    pod = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "main", "image": "pause"}]}}
    spec = {"selector": {"matchLabels": {"app": name}}, "template": pod}
    cluster.create(
        {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": {"name": name, "namespace": "default"}, "spec": spec}
    )


def avoids_adopted_nodes(cluster, name):
    return LABEL in str(cluster.get("daemonset", name)["spec"]["template"]["spec"].get("affinity"))


def test_deleted_daemon_set_is_named_and_its_successor_leaves_adopted_nodes(cluster):
    run = functools.partial(cluster.run_module, "adopted_objects", state="intact", daemon_sets=["default/proxy"])
    assert "deleted DaemonSets: default/proxy" in run()["msg"]
    create_daemon_set(cluster, "proxy")
    assert (run(check_mode=True)["changed"], avoids_adopted_nodes(cluster, "proxy")) == (True, False)
    assert (run()["changed"], avoids_adopted_nodes(cluster, "proxy"), run()["changed"]) == (True, True, False)


def test_labels_come_back_after_a_restore_but_only_on_nodes_of_the_inventory(cluster):
    run = functools.partial(
        cluster.run_module, "adopted_objects", state="adopted", daemon_sets=["default/network"], nodes=["known"]
    )
    create_daemon_set(cluster, "network")
    cluster.create_node("known")
    assert (run()["changed"], avoids_adopted_nodes(cluster, "network"), run()["changed"]) == (True, True, False)
    cluster.create_node("joined")
    assert "joined are not adopted" in run()["msg"]
    assert cluster.kubectl("get", "nodes", f"--selector={LABEL}", "--output=name").split() == ["node/known"]


@pytest.mark.long
def test_masters_get_traffic_of_load_balancers_if_no_other_node_does(cluster):
    label = "node.kubernetes.io/exclude-from-external-load-balancers"

    def finish_with_label_on(nodes):
        cluster.kubectl("label", "nodes", nodes, "--overwrite", f"{label}=")
        assert not cluster.run_module("adopted_objects", state="finished").get("failed")
        return cluster.kubectl("get", "nodes", f"--selector={label}", "--output=name").split()

    cluster.create_node("master")
    cluster.create_node("worker")
    assert finish_with_label_on("master") == ["node/master"]
    assert finish_with_label_on("--all") == []


def count_event_lists(cluster):
    lines = cluster.api.request("/metrics").text.splitlines()
    counters = [line for line in lines if line.startswith("apiserver_request_total{") and 'resource="events"' in line]
    return sum(int(line.split()[-1]) for line in counters if 'verb="LIST"' in line)


def test_events_of_a_pod_that_does_not_start_are_read_once(cluster):
    cluster.create_node("slow")
    owner = {"apiVersion": "apps/v1", "kind": "DaemonSet", "name": "network", "uid": "1", "controller": True}
    metadata = {"name": "network-1", "namespace": "default"}
    spec = {"nodeName": "slow", "containers": [{"name": "main", "image": "pause"}]}
    cluster.create(
        {"apiVersion": "v1", "kind": "Pod", "metadata": {**metadata, "ownerReferences": [owner]}, "spec": spec}
    )
    container = {"name": "main", "image": "pause", "state": {"waiting": {"reason": "ContainerCreating"}}}
    cluster.patch("/api/v1/namespaces/default/pods/network-1/status", {"status": {"containerStatuses": [container]}})
    pod = {"kind": "Pod", "uid": cluster.get("pod", "network-1")["metadata"]["uid"], **metadata}
    warning = {"type": "Warning", "reason": "FailedMount", "message": "the ConfigMap is missing", "involvedObject": pod}
    cluster.create({"apiVersion": "v1", "kind": "Event", "metadata": metadata, **warning})

    before = count_event_lists(cluster)
    result = cluster.run_module(
        "adopted_objects", state="reinstated", node="slow", daemon_sets=["default/network"], wait_timeout=4
    )
    assert "the ConfigMap is missing" in result["msg"]
    assert count_event_lists(cluster) == before + 1
