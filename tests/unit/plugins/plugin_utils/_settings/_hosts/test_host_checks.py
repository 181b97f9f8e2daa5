"""Problems of the names and addresses in an inventory."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _host_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory


def problems_of(inventory):
    return [f"{'+'.join(problem.hosts)}: {problem.what}" for problem in _host_checks.find_problems(inventory)]


@pytest.mark.parametrize(
    ("hosts", "expected"),
    [
        pytest.param("Master_1 192.0.2.9 m.example.com", [], id="names that are converted"),
        pytest.param("a A", ["A+a: A, a would be the same node a"], id="only the case differs"),
        pytest.param("a_b a-b", ["a-b+a_b: a-b, a_b would be the same node a-b"], id="underscore and dash"),
        pytest.param(
            "a;b ../c",
            ["../c: the name is not a valid host name", "a;b: the name is not a valid host name"],
            id="no names",
        ),
    ],
)
def test_names(hosts, expected):
    problems = problems_of(Inventory({"masters": hosts.split()}, {}, {}, {}))
    assert [problem.partition(" (")[0] for problem in problems] == expected


@pytest.mark.parametrize(
    ("connection", "node_address", "found", "address", "expected"),
    [
        pytest.param("192.0.2.9", None, None, "192.0.2.9", [], id="ansible_host is an address"),
        pytest.param("a.example.com", "192.0.2.9", "192.0.2.8", "192.0.2.9", [], id="node_address comes first"),
        pytest.param("203.0.113.9", None, "192.0.2.8", "192.0.2.8", [], id="found behind NAT"),
        pytest.param("a.example.com", None, None, "", [], id="DNS name"),
        pytest.param("", None, None, "", [], id="alias"),
        pytest.param("127.0.0.1", None, None, "", [], id="forwarded port"),
        pytest.param(
            "192.0.2.9",
            "x",
            None,
            "x",
            ['a: node_address "x" is not an IPv4 address'],
            id="node_address is not an address",
        ),
        pytest.param(
            "",
            "127.0.0.1",
            None,
            "127.0.0.1",
            ['a: node_address "127.0.0.1" cannot be reached from the other hosts'],
            id="loopback",
        ),
        pytest.param(
            "192.0.2.2", None, None, "192.0.2.2", ["a+b: a, b have the same address 192.0.2.2"], id="duplicate"
        ),
        pytest.param(
            "",
            None,
            "192.0.2.2",
            "192.0.2.2",
            ["a+b: a, b have the same address 192.0.2.2"],
            id="duplicate in the record",
        ),
    ],
)
def test_addresses(connection, node_address, found, address, expected):
    connections = {"a": connection, "b": "192.0.2.2"}
    inventory = Inventory(
        {"masters": ["a", "b"]}, {"a": {"node_address": node_address}}, connections, {}, found_addresses={"a": found}
    )
    assert (inventory.get_address("a"), problems_of(inventory)) == (address, expected)


@pytest.mark.parametrize(("node_address", "is_recorded"), [(None, True), ("192.0.2.2", False)])
def test_duplicate_that_is_not_in_the_inventory_names_the_record(node_address, is_recorded):
    connections, values = {"a": "192.0.2.1", "b": "192.0.2.2"}, {"a": {"node_address": node_address}}
    [problem] = _host_checks.find_problems(
        Inventory({"masters": ["a", "b"]}, values, connections, {}, found_addresses={"a": "192.0.2.2"})
    )
    assert ("on a, and node_addresses.txt" in problem.remedy) == is_recorded


def test_spare_needs_its_address_unless_it_is_a_node_too():
    [problem] = _host_checks.find_problems(
        Inventory({"masters": ["m1"], "workers": ["w1"], "etcd_spares": ["s1", "w1"]}, {}, {}, {})
    )
    assert problem.hosts == ("s1",)


def test_playbooks_that_find_no_addresses_need_only_those_of_masters_and_members():
    groups = {"masters": ["m1", "m2"], "etcd": ["e1"], "workers": ["w1"]}
    [problem] = _host_checks.check_addresses_are_known(
        Inventory(groups, {}, {}, {}, found_addresses={"m1": "192.0.2.1"})
    )
    assert sorted(problem.hosts) == ["e1", "m2"]
