"""How nodes are handed over to a cloud controller manager, and taken back."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _cloud_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._node_plan import apply_merge_patch

TAINT = _cloud_plan.TAINT
OWN = {"key": "gpu", "effect": "NoSchedule"}


def node(**spec):
    return {"metadata": {"name": "w1", "annotations": {}}, "spec": spec}


@pytest.mark.parametrize("before", [node(), node(taints=[OWN])])
def test_taking_back_restores_the_node(before):
    handed_over = apply_merge_patch(before, _cloud_plan.build_hand_over_patch(before))
    assert handed_over["spec"]["taints"] == [*before["spec"].get("taints", []), TAINT]
    assert _cloud_plan.build_hand_over_patch(handed_over) == {}
    assert apply_merge_patch(handed_over, _cloud_plan.build_take_back_patch(handed_over)) == before


def test_taint_of_a_kubelet_stays():
    assert (
        _cloud_plan.build_hand_over_patch(node(taints=[TAINT]))
        == _cloud_plan.build_take_back_patch(node(taints=[TAINT]))
        == {}
    )


def test_initialized_node_loses_only_its_mark():
    initialized = apply_merge_patch(
        apply_merge_patch(node(), _cloud_plan.build_hand_over_patch(node())),
        {"spec": {"providerID": "lab://1", "taints": [OWN]}},
    )
    finished = apply_merge_patch(initialized, _cloud_plan.build_hand_over_patch(initialized))
    assert finished == node(providerID="lab://1", taints=[OWN])
    assert _cloud_plan.build_hand_over_patch(finished) == {}


def test_node_needs_a_provider_id_and_no_taint():
    nodes = {"done": node(providerID="lab://1"), "old": node(), "new": node(providerID="lab://2", taints=[TAINT])}
    assert [line.split()[1] for line in _cloud_plan.describe_uninitialized([*nodes, "absent"], nodes)] == [
        "old:",
        "new:",
        "absent:",
    ]
