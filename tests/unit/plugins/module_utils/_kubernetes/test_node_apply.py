"""Retry of the module node after a conflict with another client of the API, which may also delete the node."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _node_apply, _node_plan

PARAMETERS: dict[str, Any] = {
    "name": "w1",
    "nodes": [],
    "state": "drained",
    "cordoned_by": "quorate",
    "force": False,
    "skip_missing": False,
    "wait_timeout": 5,
    "wait_part": None,
    "wait_ready": [],
    "wait_pods": [],
    "wait_pods_since": 0,
}


class FakeClient:
    """An API with one node. The first patch fails, by default with a conflict."""

    def __init__(self, *, cordoned: bool, status: int = 409) -> None:
        metadata: dict[str, Any] = {
            "name": "w1",
            "resourceVersion": "1",
            "annotations": {_node_plan.CORDONED_BY: "quorate"} if cordoned else {},
        }
        self._node = {"metadata": metadata, "spec": {"unschedulable": True} if cordoned else {}}
        self._conflict = True
        self._status = status
        self.patches: list[Mapping[str, Any]] = []

    def get(self, path: str) -> dict[str, Any]:
        """One node is read by its name. A list of thousands would take megabytes."""
        assert path == "/api/v1/nodes/w1"
        return self._node

    def merge(self, _path: str, patch: Mapping[str, Any], *, manager: str) -> dict[str, Any]:
        assert manager
        if self._conflict:
            self._conflict = False
            self._node["metadata"]["resourceVersion"] = "2"
            raise _client.KubernetesError("conflict", status=self._status)
        self.patches.append(patch)
        return {}


@pytest.mark.parametrize(
    ("state", "cordoned", "unschedulable"),
    [
        pytest.param("", False, True, id="cordon before a drain"),
        pytest.param("uncordoned", True, None, id="uncordon after a failed drain"),
    ],
)
def test_change_is_retried_after_a_conflict(state: str, cordoned: bool, unschedulable: bool | None) -> None:
    client = FakeClient(cordoned=cordoned)
    nodes = _node_apply.NodeEditor(client, PARAMETERS)  # type: ignore[arg-type]
    nodes.change(state=state)
    assert [(patch["metadata"]["resourceVersion"], patch["spec"]["unschedulable"]) for patch in client.patches] == [
        ("2", unschedulable)
    ]


def test_node_that_is_deleted_just_before_its_patch_can_be_skipped() -> None:
    nodes = _node_apply.NodeEditor(FakeClient(cordoned=False, status=404), {**PARAMETERS, "skip_missing": True})  # type: ignore[arg-type]
    nodes.change()
    assert nodes.done == []

    with pytest.raises(_client.KubernetesError):
        _node_apply.NodeEditor(FakeClient(cordoned=False, status=404), PARAMETERS).change()  # type: ignore[arg-type]
