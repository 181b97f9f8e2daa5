"""The action plugin node: when it needs no API request, and how it merges the results of repeated module runs."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _node_action


def test_results_are_merged() -> None:
    first = {"changed": True, "nodes": ["w1"], "evicted": ["a/x"], "diff": ["d"], "waiting": ["pod"], "left": ["l"]}
    last = {
        "changed": False,
        "nodes": ["w2"],
        "evicted": ["a/x", "a/y"],
        "diff": [],
        "waiting": [],
        "left": ["m"],
        "failed": True,
    }
    assert _node_action.merge_results(first, last) == {
        "changed": True,
        "nodes": ["w1", "w2"],
        "evicted": ["a/x", "a/y"],
        "diff": ["d"],
        "waiting": [],
        "left": ["m"],
        "failed": True,
    }


def observation(*, ready: bool = True, labels: dict[str, str] | None = None) -> dict[str, Any]:
    """Observation of a host with a node."""
    condition = {"type": "Ready", "status": str(ready), "reason": "KubeletNotReady", "message": "no network"}
    applied = '{"labels": ["rack"]}'
    metadata = {"name": "w1", "labels": labels or {"rack": "7"}, "annotations": {"quorate.io/applied": applied}}
    return {
        "node": {
            "metadata": metadata,
            "spec": {"taints": None},
            "status": {"conditions": [condition], "nodeInfo": {"kubeletVersion": "v1.37.1"}},
        }
    }


@pytest.mark.parametrize(
    ("arguments", "observed", "satisfied"),
    [
        pytest.param({}, observation(), True, id="labels up to date"),
        pytest.param({"wait_ready": ["w1"]}, observation(), True, id="ready"),
        pytest.param({"wait_ready": ["w1"], "wait_version": "1.37.1"}, observation(), True, id="wanted version"),
        pytest.param({"wait_ready": ["w1"], "wait_version": "1.38.0"}, observation(), False, id="other version"),
        pytest.param({"wait_ready": ["w1"]}, observation(ready=False), False, id="not ready"),
        pytest.param({"wait_ready": ["w1", "w2"]}, observation(), False, id="one node not observed"),
        pytest.param({}, observation(labels={"rack": "8"}), False, id="other label"),
        pytest.param({}, {"node": None}, False, id="node unknown"),
        pytest.param({}, {}, False, id="host not observed"),
        pytest.param({"state": "uncordoned"}, observation(), False, id="other state"),
    ],
)
def test_is_satisfied(arguments: dict[str, Any], observed: dict[str, Any], satisfied: bool) -> None:
    nodes = [{"name": "w1", "labels": {"rack": "7"}}]
    assert _node_action.is_satisfied({"nodes": nodes, **arguments}, {"w1": observed}) is satisfied
