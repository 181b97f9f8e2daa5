"""What the approver decides. tests/cluster/stolen_token.py has the refusals, with a real API server."""

from __future__ import annotations

import dataclasses
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _approval_plan, _model
from tests.cluster.stolen_token import Machine, Target

POOL = _model.Pool("web-*", "10.0.1.0/24", 1, taints=["only=web:NoSchedule"])
SETTINGS = _approval_plan.ApproverSettings({"web": POOL}, forget_after=60)
NOW = 1767225600  # 2026-01-01


def request_of(machine, **sender):
    request = machine.signing_request()
    request["spec"].update(sender or {"groups": [_model.get_token_group("web")]})
    return request


@pytest.fixture
def machine():
    return Machine(Target(None, "", {}, "10.0.1", ("m1", "10.0.1.1")), "web-1")


@pytest.mark.parametrize(
    ("cloud", "taints"), [(False, ["only"]), (True, ["node.cloudprovider.kubernetes.io/uninitialized", "only"])]
)
def test_new_node_has_its_taints_from_the_start(machine, cloud, taints):
    decision = _approval_plan.decide(
        request_of(machine), wanted=dataclasses.replace(SETTINGS, has_cloud_provider=cloud), nodes={}
    )
    assert sorted(taint["key"] for taint in decision.node["spec"]["taints"]) == taints


def test_node_renews_after_its_pool_has_shrunk_or_moved(machine):
    node = _approval_plan.decide(request_of(machine), wanted=SETTINGS, nodes={}).node
    moved = _approval_plan.ApproverSettings({"web": _model.Pool("app-*", "10.0.2.0/24", 0)})
    renewal = request_of(machine, username="system:node:web-1")
    assert _approval_plan.decide(renewal, wanted=moved, nodes={"web-1": node}) == _approval_plan.ApprovalDecision()


def test_address_of_a_node_outside_of_the_inventory_is_taken(machine):
    other = {"metadata": {"name": "other"}, "status": {"addresses": [{"type": "ExternalIP", "address": "10.0.1.100"}]}}
    assert (
        "the Node other has the address"
        in _approval_plan.decide(request_of(machine), wanted=SETTINGS, nodes={"other": other}).refusal
    )


@pytest.mark.parametrize(
    ("ready", "changes", "gone"),
    [
        pytest.param(None, {}, True, id="never reported"),
        pytest.param(("Unknown", "2025-12-31T23:58:00Z"), {}, True, id="silent"),
        pytest.param(("Unknown", "2025-12-31T23:59:30Z"), {}, False, id="silent for a short time"),
        pytest.param(("Unknown", "0000-01-01T00:00:00Z"), {}, True, id="year 0"),
        pytest.param(("False", "2025-01-01T00:00:00Z"), {}, False, id="not ready, but it reports"),
        pytest.param(None, {"has_cloud_provider": True}, False, id="the cloud knows"),
        pytest.param(None, {"forget_after": 0}, False, id="turned off"),
    ],
)
def test_vanished(ready, changes, gone):
    conditions = [{"type": "Ready", "status": ready[0], "lastTransitionTime": ready[1]}] if ready else []
    node = {
        "metadata": {"creationTimestamp": "2025-01-01T00:00:00Z", "labels": {_model.POOL: "web"}},
        "status": {"conditions": conditions},
    }
    assert (
        _approval_plan.select_silent_nodes([node], wanted=dataclasses.replace(SETTINGS, **changes), now=NOW)
        == [node] * gone
    )


def test_settings_of_a_later_version_are_read():
    text = json.dumps(
        {"pools": {"web": {"names": "web-*", "network": "10.0.1.0/24", "maximum": 3, "new": 1}}, "new": 1}
    )
    assert _approval_plan.parse_settings(text).pools["web"].maximum == 3
