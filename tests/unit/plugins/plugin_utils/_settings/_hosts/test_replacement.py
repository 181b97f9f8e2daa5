"""The record of replaced etcd members, and its effect on the inventory and the topology."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _group_checks, _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts._replacement import Replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._record import RecordError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._topology import build_topology
from tests.defaults import DEFAULTS

TIME = "2026-11-21T12:00:00Z"


def record(*pairs: str) -> list[Replacement]:
    return [Replacement(member, spare, TIME) for member, spare in (pair.split(">") for pair in pairs)]


@pytest.mark.parametrize(
    ("members", "spares", "pairs", "expected"),
    [
        pytest.param("e1 e2 e3", "s1", [], ("e1 e2 e3", "s1", {}), id="nothing recorded"),
        pytest.param("e1 e2 e3", "s1", ["e2>s1"], ("e1 e3 s1", "", {"e2": "s1"}), id="one member replaced"),
        pytest.param(
            "e1 e2 e3", "s1 s2", ["e2>s1", "s1>s2"], ("e1 e3 s2", "", {"e2": "s1", "s1": "s2"}), id="spare replaced too"
        ),
        pytest.param("e1 s1 e3", "s2", ["e2>s1"], ("e1 e3 s1", "s2", {}), id="inventory changed"),
        pytest.param(
            "e1 s1 e3", "e2", ["e2>s1"], ("e1 e3 s1", "e2", {}), id="inventory changed, old member is a spare now"
        ),
        pytest.param(
            "e1 s1 e3",
            "e2",
            ["e2>s1", "s1>e2"],
            ("e1 e2 e3", "", {"s1": "e2"}),
            id="old member replaced the spare later",
        ),
        pytest.param("e1 e2 e3", "", ["e2>s1"], ("e1 e2 e3", "", {}), id="spare not in the inventory"),
    ],
)
def test_effective_members_and_spares(
    members: str, spares: str, pairs: list[str], expected: tuple[str, str, dict[str, str]]
) -> None:
    result = _replacement.apply_replacements(
        members=members.split(), spares=spares.split(), replacements=record(*pairs)
    )
    assert (" ".join(result.members), " ".join(result.spares), result.replaced) == expected


@pytest.mark.parametrize(
    ("members", "pairs", "expected"),
    [
        pytest.param("e1 e2 e3", ["e2>s1"], ["e2>s1"], id="inventory unchanged"),
        pytest.param("e1 s1 e3", ["e2>s1"], [], id="inventory changed"),
        pytest.param("e1 s2 e3", ["e2>s1", "s1>s2"], [], id="inventory changed after two replacements"),
        pytest.param(
            "e1 s1 e3", ["e2>s1", "s1>s2"], ["s1>s2"], id="inventory changed after the first of two replacements"
        ),
        pytest.param("a b c", ["e2>s1"], ["e2>s1"], id="another inventory in the same directory"),
    ],
)
def test_entries_are_removed_once_the_inventory_is_changed(members: str, pairs: list[str], expected: list[str]) -> None:
    assert _replacement.select_pending(members=members.split(), replacements=record(*pairs)) == record(*expected)


@pytest.mark.parametrize(
    ("groups", "expected"),
    [
        pytest.param({"etcd": "e1 e2 e3", "etcd_spares": "s1"}, [], id="inventory unchanged"),
        pytest.param({"etcd": "e1 s1 e3"}, [], id="inventory changed"),
        pytest.param({"etcd": "e1 s1 e3", "etcd_spares": "e2"}, [], id="inventory changed, old member is a spare"),
        pytest.param(
            {"etcd": "e1 e2 e3 s1 e5"},
            ["e2: it is an etcd member in the inventory, but s1, which is one too"],
            id="old member not removed",
        ),
        pytest.param(
            {"etcd": "e1 e3 e5", "etcd_spares": "s1"},
            ["s1: it has taken the place of e2"],
            id="spare not removed from the spares",
        ),
    ],
)
def test_incomplete_change_of_the_inventory_is_a_problem(groups: dict[str, str], expected: list[str]) -> None:
    known = inventory(groups)
    problems = [f"{', '.join(one.hosts)}: {one.what}" for one in _group_checks.find_problems(known)]
    assert len(problems) == len(expected), problems
    assert all(problem.startswith(start) for problem, start in zip(problems, expected))


def test_topology_contains_the_spare_instead_of_the_old_member() -> None:
    fact = build_topology(inventory({"etcd": "e1 e2 e3", "etcd_spares": "s1 s2"}))
    assert (fact["etcd"], fact["etcd_spares"], fact["etcd_replaced"]) == (["e1", "e3", "s1"], ["s2"], {"e2": "s1"})
    assert fact["hosts"]["s1"]["kinds"] == ["etcd"]
    assert "e2" not in fact["hosts"]


def test_master_remains_a_master_after_the_replacement_of_its_member() -> None:
    known = inventory({"masters": "e1 e2 e3", "etcd_spares": "s1"})
    assert list(_group_checks.find_problems(known)) == []
    fact = build_topology(known)
    assert (fact["etcd"], fact["masters"]) == (["e1", "e3", "s1"], ["e1", "e2", "e3"])
    assert fact["hosts"]["e2"]["kinds"] == ["master", "node", "vxlan_filter", "source_check"]


def test_record_is_written_and_read() -> None:
    lines = record("e2>s1", "s1>s2")
    assert _replacement.parse(_replacement.render(lines)) == lines


@pytest.mark.parametrize(
    "line", ["e2 s1", "e2 replaced by s1", f"e2 replaced by at {TIME}", "e2 replaced by s1 at noon"]
)
def test_invalid_line_is_an_error(line: str) -> None:
    with pytest.raises(RecordError, match=r"Line 2 of etcd_replaced\.txt"):
        _replacement.parse(f"# heading\n{line}\n")


@pytest.mark.parametrize(
    ("own_group", "pairs", "lines"),
    [
        pytest.param(True, [], [], id="no replacement"),
        pytest.param(
            True,
            ["e2>s1"],
            ["in the group etcd: remove e2, add s1", "in the group etcd_spares: remove s1"],
            id="group etcd exists",
        ),
        pytest.param(
            False,
            ["e2>s1"],
            ["make a group etcd of e1, e3, s1", "in the group etcd_spares: remove s1"],
            id="etcd on the masters",
        ),
        pytest.param(
            True,
            ["e2>s1", "s1>s2"],
            ["in the group etcd: remove e2, add s2", "in the group etcd_spares: remove s1, s2"],
            id="two replacements",
        ),
    ],
)
def test_advice_for_the_inventory(own_group: bool, pairs: list[str], lines: list[str]) -> None:
    known = _replacement.apply_replacements(
        members=["e1", "e2", "e3"], spares=["s1", "s2"], replacements=record(*pairs)
    )
    assert _replacement.describe_inventory_changes(known, own_group=own_group) == lines


def inventory(groups: dict[str, str]) -> Inventory:
    split = {"masters": ["m1"], "workers": ["w1"], **{name: hosts.split() for name, hosts in groups.items()}}
    names = sorted({host for hosts in split.values() for host in hosts})
    return Inventory(
        groups=split,
        variables={},
        connections={name: f"192.0.2.{number}" for number, name in enumerate(names, start=1)},
        defaults=DEFAULTS,
        replacements=record("e2>s1"),
    )
