"""The record of expelled hosts."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts._expulsion import Expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._record import RecordError

NOW = 1797494400.0  # 2026-12-17T08:00:00Z
W2 = Expulsion("w2", "2026-12-17T08:00:00Z", "2027-12-17T08:00:00Z")


def test_removed_host_leaves_its_name_free() -> None:
    [ban] = _expulsion.parse("w2 removed at 2026-12-17T08:00:00Z, its certificates end by 2036-12-17T08:00:00Z")
    assert list(_expulsion.find_problems(["w2"], [ban])) == []


def test_record_is_written_and_read() -> None:
    assert _expulsion.parse("# by hand\n\n" + _expulsion.render([W2])) == [W2]


def test_error_names_an_invalid_line() -> None:
    with pytest.raises(
        RecordError,
        match=r"Line 2 of expelled_hosts\.txt cannot be read: .w2 is bad.\. Write it as: HOST expelled at 2026",
    ):
        _expulsion.parse("\nw2 is bad\n")


@pytest.mark.parametrize(
    ("days", "remaining"),
    [pytest.param(364, [W2], id="certificates still valid"), pytest.param(366, [], id="certificates expired")],
)
def test_entry_is_removed_after_the_certificates_have_expired(days: int, remaining: list[Expulsion]) -> None:
    assert _expulsion.select_unexpired([W2], now=NOW + days * _expulsion.SECONDS_PER_DAY) == remaining


@pytest.mark.parametrize(
    ("groups", "refused"),
    [
        pytest.param({"workers": ["w1", "w2"]}, True, id="expelled host in the inventory"),
        pytest.param({"workers": ["w1"]}, False, id="removed from the inventory"),
        pytest.param({"workers": ["w1", "w2"], "leaving": ["w2"]}, False, id="removal in progress"),
    ],
)
def test_expelled_name_in_the_inventory_is_a_problem(groups: dict[str, list[str]], *, refused: bool) -> None:
    inventory = Inventory(
        {"masters": ["m1"], **groups},
        {},
        {"m1": "192.0.2.1", "w1": "192.0.2.2", "w2": "192.0.2.3"},
        {},
        expulsions=[W2],
    )
    result = [
        problem
        for problem in _expulsion.find_problems(inventory.hosts, inventory.expulsions)
        if "expelled" in problem.what
    ]
    assert [problem.hosts for problem in result] == [("w2",)] * refused
    assert all("Give a new machine another name" in problem.remedy for problem in result)


def test_expelled_node_cannot_return_with_another_spelling() -> None:
    assert [problem.hosts for problem in _expulsion.find_problems(["W2"], [W2])] == [("W2",)]
