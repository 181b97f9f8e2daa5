"""A worker with an ARM processor joins a master with an amd64 processor."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from tests.cluster.wait import wait_until_empty
from tests.cluster.workload import Workload


def test_nodes_have_different_processors(nodes: Mapping[str, Any]) -> None:
    assert {name: node["status"]["nodeInfo"]["architecture"] for name, node in nodes.items()} == {
        "m1": "amd64",
        "w1": "arm64",
    }


def test_pods_on_both_nodes_reach_each_other(workload: Workload) -> None:
    wait_until_empty("the connections between all pods", workload.connection_problems, within=120)
