from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import (
    _addresses,
    _expulsion,
    _maintenance,
    _replacement,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _inventory_records

FOUND = {"m1": "192.0.2.1", "w1": "192.0.2.2"}


@pytest.mark.parametrize(
    ("variables", "left"),
    [
        pytest.param({}, FOUND, id="the inventory may be outdated"),
        pytest.param({"node_address": "192.0.2.9"}, {"w1": FOUND["w1"]}, id="m1 has got an address"),
        pytest.param({"node_address": FOUND["w1"]}, {}, id="m1 has got the address of w1"),
    ],
)
def test_host_that_the_inventory_lacks_keeps_its_address_until_another_has_it(variables, left, tmp_path):
    (record := tmp_path / _addresses.FILE).write_text(_addresses.render(FOUND))
    inventory = Inventory({"masters": ["m1"]}, {"m1": variables}, {}, {}, found_addresses=FOUND)
    _inventory_records.record_addresses(inventory, directory=str(tmp_path))
    assert _addresses.parse(record.read_text()) == left


@pytest.mark.parametrize("damaged", [_expulsion.FILE, _maintenance.FILE, _replacement.FILE])
def test_damaged_record_is_a_problem_and_the_others_are_read(damaged, tmp_path):
    (tmp_path / _addresses.FILE).write_text(_addresses.render(FOUND))
    (tmp_path / damaged).write_text("a b c d e f g\n")
    inventory, [problem] = _inventory_records.with_host_records(
        Inventory({"masters": ["m1"]}, {"m1": {}}, {}, {}),
        directory=str(tmp_path),
        replaced={},
        expelled=[],
        addresses={},
    )
    assert damaged in problem.what
    assert inventory.found_addresses == FOUND
