"""The variable cluster_pools."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import Pool
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _pool_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions
from tests.defaults import DEFAULTS

VALID = {"network": "10.0.1.0/24", "maximum": 3}


def inventory(pools, **variables):
    pools = _expressions.load_declared_variables().read("cluster_pools", pools)
    return Inventory({"masters": ["Node_1"]}, {"Node_1": {"cluster_pools": pools, **variables}}, {}, DEFAULTS)


def test_text_and_empty_values_are_read_as_everywhere():
    given = inventory(
        {"web": {**VALID, "maximum": "0", "names": "", "labels": None, "taints": "a:NoSchedule", "architectures": []}}
    )
    assert list(_pool_checks.find_problems(given)) == []
    assert _pool_checks.read_pools(given) == {"web": Pool("web-*", "10.0.1.0/24", 0, taints=["a:NoSchedule"])}


@pytest.mark.parametrize(
    ("pools", "words"),
    [
        ({"Web": VALID}, "its name is not"),
        ({"a" * 48: VALID}, "at most 49"),
        ({"web": None}, "has no network"),
        ({"web": "big"}, "a mapping"),
        ({"web": {"network": "10.0.1.0/24", "maximun": 3}}, "Did you mean maximum?"),
        ({"web": {**VALID, "maximum": None}}, "has no maximum"),
        ({"web": {**VALID, "maximum": -1}}, "a number of 0 or more"),
        ({"web": {**VALID, "network": ""}}, "has no network"),
        ({"web": {**VALID, "network": "10.0.1.5/24"}}, "is not an IPv4 network"),
        ({"web": {**VALID, "network": "10.244.8.0/24"}}, "overlaps cluster_pod_network"),
        ({"web": {**VALID, "names": "web-')"}}, "digits, dots, dashes and *"),
        ({"node": VALID}, "also matches Node_1"),
        ({"web": {**VALID, "labels": {"a": 1}}}, "is not a string"),
        (
            {"web": {**VALID, "labels": {"node-restriction.kubernetes.io/quorate-pool": "db"}}},
            "belongs to the collection",
        ),
        ({"web": {**VALID, "taints": ["a"]}}, "in taints"),
        ({"web": {**VALID, "architectures": ["x86"]}}, "only amd64, arm64"),
    ],
)
def test_each_mistake_is_one_problem(pools, words):
    checked = _variables.check({"Node_1": {"cluster_pools": pools}}, known=_expressions.load_declared_variables())
    [problem] = checked.problems or _pool_checks.find_problems(inventory(pools))
    assert problem.remedy
    assert words in f"{problem.what}. {problem.remedy}"


def test_pools_need_the_default_store_of_flannel():
    [problem] = _pool_checks.find_problems(inventory({"web": VALID}, flannel_store="etcd"))
    assert "flannel_store is etcd" in problem.what


@pytest.mark.parametrize(
    ("of_hosts", "of_pool", "words"),
    [
        (None, None, ""),
        ([], [], ""),
        (["192.0.2.0/24", "10.0.0.0/16", "2001:db8::/64"], None, ""),
        (["192.0.2.0/24", "10.0.1.0/25"], None, "of Node_1 lacks the pool web (10.0.1.0/24)"),
        (None, ["192.0.2.0/24"], "of the pool web lacks the pool web (10.0.1.0/24)"),
        (None, ["10.0.1.0/24"], "of the pool web lacks Node_1 (192.0.2.1/32)"),
    ],
)
def test_firewall_that_would_block_a_pool_is_a_warning(of_hosts, of_pool, words):
    pools = {"web": {**VALID, "settings": {"node_firewall_networks": of_pool}}}
    found = list(
        _pool_checks.find_warnings(inventory(pools, node_address="192.0.2.1", node_firewall_networks=of_hosts))
    )
    assert [words in text for text in found] == [True] * bool(words)
