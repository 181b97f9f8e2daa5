"""The inventory check skips manifests and charts only if no master has any."""

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.action import topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _inventory_check

VARIABLES = ["addons_extra", *(name for names in _inventory_check.SETS for name in dataclasses.astuple(names))]


@pytest.mark.parametrize("name", VARIABLES)
@pytest.mark.parametrize(("value", "expected"), [("set", True), ("", False)])
def test_a_variable_of_any_master_turns_the_check_on(name, value, expected):
    inventory = Inventory({"masters": ["m1", "m2"]}, {"m1": {"addons_ingress": True}, "m2": {name: value}}, {}, {})
    assert topology._has_manifests(inventory) is expected
