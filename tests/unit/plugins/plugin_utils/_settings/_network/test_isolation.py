"""The settings of an isolated cluster. tests/integration/network/test_isolation.py tries its rules."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _isolation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from tests.unit.plugins.plugin_utils._settings.test_topology import fact, inventory


def copy(**settings):
    return dataclasses.replace(inventory(**settings), scale=_initial_defaults.InitialDefaults(is_copy=True))


@pytest.mark.parametrize(("mode", "is_isolated"), [("auto", True), ("enforce", True), ("none", False)])
def test_copy_is_isolated_unless_it_says_none(mode, is_isolated):
    cluster = copy(cluster_isolation=mode, cluster_isolation_allows=["192.0.2.5"])
    assert list(_isolation.find_problems(cluster)) == []
    for host in _topology.build_topology(cluster)["hosts"].values():
        assert ("isolation" in host["kinds"], "isolation" in host["expects"]["abilities"]) == (is_isolated,) * 2


@pytest.mark.parametrize(
    ("text", "network", "port"),
    [
        ("192.0.2.5", "192.0.2.5/32", 0),
        ("192.0.2.0/24:5432", "192.0.2.0/24", 5432),
        ("2001:DB8::53", "2001:db8::53/128", 0),
        ("[2001:db8::/64]:443", "2001:db8::/64", 443),
    ],
)
def test_destination(text, network, port):
    assert _isolation.parse_destination(text) == {"network": network, "port": port}


@pytest.mark.parametrize(
    "text", ["", "db.example.com:5432", "192.0.2.5:0", "192.0.2.5:65536", "192.0.2.5/24", "192.0.2.5:", "fe80::1%a }"]
)
def test_wrong_destination_is_refused(text):
    [problem] = _isolation.find_problems(inventory(cluster_isolation="enforce", cluster_isolation_allows=[text]))
    assert problem.place == "cluster_isolation_allows"


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"cluster_network": "none"}, "needs flannel"),
        ({"cluster_pools": {"web": {}}}, "cluster_pools"),
        ({"flannel_backend": {"Type": "host-gw"}}, "needs a tunnel"),
        ({"flannel_backend": {"DirectRouting": True}}, "needs a tunnel"),
        ({"flannel_network": {"Backend": {"Type": "host-gw"}}}, "needs a tunnel"),
        ({"flannel_cni_config": {"name": "other"}}, "default interfaces"),
        ({"workers_kube_proxy_config": {"mode": "ipvs"}}, "ipvs"),
    ],
)
def test_what_cannot_be_isolated_is_refused(settings, words):
    assert words in next(_isolation.find_problems(inventory(cluster_isolation="enforce", **settings))).what
    assert list(_isolation.find_problems(inventory(**settings))) == []
    assert "cluster_isolation: none" in next(_isolation.find_problems(copy(**settings))).remedy
    assert list(_isolation.find_problems(copy(cluster_isolation="none", **settings))) == []


@pytest.mark.parametrize(("mode", "problems"), [("auto", 1), ("enforce", 0), ("none", 0)])
def test_destinations_alone_do_not_pass_for_isolation(mode, problems):
    cluster = inventory(cluster_isolation=mode, cluster_isolation_allows=["192.0.2.5"])
    assert len(list(_isolation.find_problems(cluster))) == problems


def test_only_named_addresses_get_queries_of_dns():
    allows = ["198.51.100.53:53", "198.51.100.54", "203.0.113.0/24:53"]
    topology = fact(cluster_isolation="enforce", cluster_isolation_allows=allows)
    assert topology["isolation"]["name_servers"] == ["198.51.100.53"]
    assert all("isolation" in host["kinds"] for host in topology["hosts"].values())
