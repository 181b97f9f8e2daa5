"""The patches of an adoption. The scenario adopt sends them to an API server."""

from __future__ import annotations

import base64

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _objects_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._objects_plan import (
    NOT_ADOPTED,
    REQUIRED_AFFINITY,
)

LINUX = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}]}
NAMED = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["w1"]}]}
PREFERRED = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1}]}


def merged(thing, patch):
    """RFC 7386."""
    if not isinstance(patch, dict):
        return patch
    found = (thing or {}) | {name: merged((thing or {}).get(name), value) for name, value in patch.items()}
    return {name: value for name, value in found.items() if value is not None}


@pytest.mark.parametrize("strategy", ["RollingUpdate", "OnDelete"])
@pytest.mark.parametrize(
    "affinity",
    [
        None,
        {"podAffinity": PREFERRED},
        {"nodeAffinity": PREFERRED},
        {"nodeAffinity": {REQUIRED_AFFINITY: {"nodeSelectorTerms": [LINUX, NAMED]}}},
    ],
)
def test_daemon_set_leaves_adopted_nodes_and_comes_back_as_it_was(affinity, strategy):
    spec = {"updateStrategy": {"type": strategy}, "template": {"spec": {"affinity": affinity}}}
    before = merged({}, {"metadata": {"annotations": {}}, "spec": spec})
    during = merged(before, _objects_plan.build_exclusion_patch(before))
    terms = during["spec"]["template"]["spec"]["affinity"]["nodeAffinity"][REQUIRED_AFFINITY]["nodeSelectorTerms"]
    assert {NOT_ADOPTED in term["matchExpressions"] for term in terms} == {True}
    assert during["spec"]["updateStrategy"] == {"type": "OnDelete"}
    assert (_objects_plan.build_exclusion_patch(during), _objects_plan.build_restore_patch(before)) == (None, None)
    assert merged(during, _objects_plan.build_restore_patch(during)) == before


def test_fields_of_kubeadm_join_ours_and_those_of_others_stay():
    def entry(manager, operation, *fields):
        return {"manager": manager, "operation": operation, "fieldsV1": {"f:spec": {name: {} for name in fields}}}

    entries = [entry("kubeadm", "Update", "f:a"), entry("quorate", "Apply", "f:b"), entry("kubectl", "Update", "f:c")]
    patch = _objects_plan.build_takeover_patch({"metadata": {"managedFields": entries}}, manager="quorate")
    assert patch["metadata"]["managedFields"] == [entry("quorate", "Apply", "f:a", "f:b"), entries[2]]
    assert _objects_plan.build_takeover_patch(patch, manager="quorate") is None


@pytest.mark.parametrize(("group", "is_deleted"), [("kubeadm:default-node-token", True), ("quorate:web", False)])
def test_tokens_of_pools_stay(group, is_deleted):
    token = {"data": {"auth-extra-groups": base64.b64encode(f"system:bootstrappers:{group}".encode()).decode()}}
    assert _objects_plan.is_kubeadm_token(token) is is_deleted
