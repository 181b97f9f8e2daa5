"""Problems of the names and addresses in an inventory."""

from __future__ import annotations

import re
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _host_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory

DEFAULTS = {"cluster_name": "kubernetes", "cluster_allow_even_etcd": False}


def inventory(groups: dict[str, str], *, connections: dict[str, str] | None = None, **variables: dict[str, Any]) -> Inventory:
    """An inventory from groups with space-separated hosts. `connections` overrides the default addresses."""
    split = {name: hosts.split() for name, hosts in groups.items()}
    names = sorted({host for hosts in split.values() for host in hosts})
    addresses = {name: f"192.0.2.{number}" for number, name in enumerate(names, start=1)}
    return Inventory(groups=split, variables=variables, connections={**addresses, **(connections or {})}, defaults=DEFAULTS)


def problems_of(cluster: Inventory) -> list[str]:
    found = [problem for problem in _host_checks.problems(cluster)]
    return [f"{problem.place or '+'.join(problem.hosts)}: {problem.what}" for problem in found]


@pytest.mark.parametrize(
    ("groups", "expected"),
    [
        pytest.param(
            {"masters": "a A c", "workers": "c"}, ["A: the name", "A\\+a: .* differ only in"], id="names that differ only in case"
        ),
        pytest.param({"masters": "a;b", "workers": "../c"}, [r'\.\./c: the name "\.\./c"', 'a;b: the name "a;b"'], id="not RFC 1123"),
    ],
)
def test_names(groups: dict[str, str], expected: list[str]) -> None:
    problems = problems_of(inventory(groups))
    assert len(problems) == len(expected), problems
    assert [pattern for pattern, problem in zip(expected, problems) if not re.match(pattern, problem)] == []


@pytest.mark.parametrize(
    ("connection", "node_address", "expected"),
    [
        pytest.param("192.0.2.9", None, "", id="ansible_host is an address"),
        pytest.param("a.example.com", "192.0.2.9", "", id="both"),
        pytest.param("a.example.com", None, 'a: node_address is not set, and ansible_host "a.example.com" is no IPv4 address', id="name"),
        pytest.param("", None, 'a: node_address is not set, and the name "a" is no IPv4 address', id="neither"),
        pytest.param("192.0.2.9", "x", 'a: node_address "x" is no IPv4 address', id="node_address is no address"),
        pytest.param("127.0.0.1", None, 'a: node_address is not set, and ansible_host "127.0.0.1" cannot be reached', id="loopback"),
        pytest.param("192.0.2.2", None, "a+b: a, b have the same address 192.0.2.2", id="duplicate address"),
        pytest.param("192.0.2.9", "192.0.2.2", "a+b: a, b have the same address 192.0.2.2", id="duplicate address in node_address"),
    ],
)
def test_addresses(connection: str, node_address: str | None, expected: str) -> None:
    problems = problems_of(inventory({"masters": "a", "workers": "b"}, connections={"a": connection}, a={"node_address": node_address}))
    assert len(problems) == bool(expected), problems
    assert not expected or problems[0].startswith(expected)
