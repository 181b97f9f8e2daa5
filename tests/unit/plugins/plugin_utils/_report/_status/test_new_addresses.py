"""The playbook status names hosts with new addresses once, with the command that moves them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from ansible_collections.quorate.kubernetes.plugins.module_utils._effects import Difference
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state

from .examples import MASTERS, facts

NO_QUORUM = {"etcd": {"problem": "no quorum"}, "servers": dict.fromkeys(MASTERS, "no answer")}
MOVED = {"lost_address": "192.0.2.1", "addresses": ("192.0.2.101",), "units": {"etcd": "failed"}}


def find(names, *, in_inventory="192.0.2.101", **state):
    hosts = {name: {**host, "address": in_inventory} for name, host in facts().topology["hosts"].items()}
    return _findings.run_checks(facts(hosts=dict.fromkeys(names, MOVED), wanted={"hosts": hosts}, **state))


@pytest.mark.parametrize(
    ("names", "state", "command"),
    [
        (MASTERS, NO_QUORUM, "restore -e restore_from=members"),
        (["m2", "m3"], NO_QUORUM, "restore -e restore_from=members"),
        (["m3"], {}, "site"),
    ],
)
def test_new_addresses_are_the_first_finding(names, state, command):
    first, *others = find(names, **state)
    assert (first.name, first.hosts) == ("addresses", tuple(names))
    assert first.remedy.endswith(f"quorate.kubernetes.{command}")
    assert "node_address" not in first.what
    assert [finding for finding in others if finding.name == "components"] == []


def test_former_address_in_the_inventory_is_named():
    assert "node_address of m3" in find(["m3"], in_inventory="192.0.2.1")[0].what


def test_effects_of_the_move_are_not_reported():
    host = {
        **MOVED,
        "units": {"api-virtual-address": "active"},
        "drift": (("flanneld", Difference("routes are missing", _effects.CUT_OFF)),),
    }
    api = {**facts().topology["api"], "virtual_address": "192.0.2.110"}
    found = _findings.run_checks(facts(hosts=dict.fromkeys(MASTERS, host), wanted={"api": api}, **NO_QUORUM))
    assert [finding.name for finding in found if get_state(finding) == "broken"] == ["addresses"]
