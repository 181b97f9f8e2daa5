"""The arguments that the action smoke_test takes from the topology."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import FAILED, PASSED, CheckOutcome
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._smoke import _smoke_test_action

TOPOLOGY = {
    "hosts": {
        host: {"name": host.lower().replace("_", "-")} for host in ("Master_1", "Worker_1", "Worker_2", "Etcd_1")
    },
    "nodes": ["Master_1", "Worker_1", "Worker_2"],
    "api": {"servers": {"Master_1": "https://192.0.2.1:6443"}},
    "domain": "cluster.local",
}


def test_nodes_of_the_limit_and_the_master_are_tested_by_their_node_names() -> None:
    arguments = _smoke_test_action.build_cluster_arguments(TOPOLOGY, master="Master_1", hosts=["Worker_2", "Etcd_1"])
    assert arguments["nodes"] == ["master-1", "worker-2"]
    assert arguments["runner"] == "master-1"
    assert arguments["api_servers"] == {"master-1": "https://192.0.2.1:6443"}


def test_canary_that_is_too_full_for_pods_does_not_pass() -> None:
    assert _smoke_test_action.require_one_of(CheckOutcome(["m1"], ""), ["w1"]).state == FAILED
    assert _smoke_test_action.require_one_of(CheckOutcome(["m1", "w1"], ""), ["w1"]).state == PASSED


def test_limit_passes_only_if_one_of_its_nodes_was_tested() -> None:
    assert _smoke_test_action.require_one_of(CheckOutcome(["m1", "w1"], ""), ["w1", "w2"]).state == PASSED
    assert _smoke_test_action.require_one_of(CheckOutcome(["m1"], ""), ["w1", "w2"]).state == FAILED
    assert _smoke_test_action.require_one_of(CheckOutcome(["m1"], ""), []).state == FAILED
