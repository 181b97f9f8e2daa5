"""What hosts lack for the chosen network."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _network_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import (
    PreflightFacts,
    combine_host_checks,
)
from tests import observations
from tests.unit.plugins.plugin_utils._settings._network.test_network_checks import DUAL
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

VIRTUAL = {"cluster_api_virtual_address": "192.0.2.5"}
FREE = {"links": ["eth0"], "managed": False, "owner": ""}
IPV6 = {"addresses": {"2001:db8::11": "eth0"}, "advertised": []}
OF_HOSTS = combine_host_checks(
    _network_findings.check_kernel,
    _network_findings.check_proxy,
    _network_findings.check_ipv6,
)


def observed(*addresses, **network):
    return {
        "system": observations.system(*addresses or ["192.0.2.11"]),
        "components": {},
        "network": {"abilities": {}, **network},
    }


@pytest.mark.parametrize(
    ("settings", "observation", "words"),
    [
        ({}, observed(abilities={"policies": "it lacks X", "nftables": "it is old"}), ""),
        ({"cluster_network_policy": "enforce"}, observed(abilities={"policies": None}), ""),
        ({"cluster_network_policy": "enforce"}, observed(abilities={"policies": "it lacks X"}), "because it lacks X"),
        (
            {"workers_kube_proxy_mode": "nftables"},
            observed(abilities={"nftables": "it is old"}),
            "workers_kube_proxy_mode: iptables",
        ),
        (
            {},
            observed(abilities={"iptables": "it cannot load xt_nat"}),
            "xt_nat. Install kernel-modules-extra-$(uname -r) on RHEL",
        ),
        (
            {"workers_kube_proxy_config": {"mode": "ipvs"}},
            observed(abilities={"ipvs": "it lacks X"}),
            "with ipvs, because it lacks X",
        ),
        (
            {},
            observed(abilities={"flannel_iptables": "it lacks X"}),
            "Use another kernel. Or set flannel_mode: nftables",
        ),
        ({"flannel_mode": "nftables"}, observed(abilities={"flannel_iptables": "it lacks X"}), ""),
        (
            {"flannel_mode": "nftables"},
            observed(abilities={"flannel_nftables": "it lacks X"}),
            "flannel_mode: iptables",
        ),
        ({"flannel_network": {"EnableNFTables": True}}, observed(abilities={"flannel_iptables": "it lacks X"}), ""),
        ({"cluster_network": "none"}, observed(abilities={"flannel_iptables": "it lacks X"}), ""),
        (DUAL, observed(ipv6=IPV6), ""),
        (DUAL, observed(ipv6={**IPV6, "addresses": {}}), "no global IPv6 address"),
        (DUAL, observed(ipv6={**IPV6, "addresses": {"2001:db8::11": "eth1"}}), "same interface"),
        (DUAL, observed(ipv6={**IPV6, "advertised": ["eth0"]}), "net.ipv6.conf.eth0.accept_ra = 2"),
        (VIRTUAL, observed(virtual_address=FREE), ""),
        (VIRTUAL, observed(virtual_address={**FREE, "links": ["eth1"]}), "not on the Ethernet link"),
        (VIRTUAL, observed(virtual_address={**FREE, "owner": "02:00:00:00:00:01"}), "If that is m2, m3"),
        (VIRTUAL, observed("192.0.2.11", "192.0.2.5", virtual_address=FREE), "another program"),
        (VIRTUAL, observed("192.0.2.11", "192.0.2.5", virtual_address={**FREE, "managed": True}), ""),
    ],
)
def test_findings_about_a_master(settings, observation, words):
    facts = PreflightFacts(fact(**settings), {"m1": observation})
    found = [
        (one.severity, one.hosts, words in one.what)
        for one in (*OF_HOSTS(facts), *_network_findings.check_virtual_address(facts))
    ]
    assert found == ([(ERROR, ("m1",), True)] if words else [])


@pytest.mark.parametrize(("mode", "refused"), [("auto", [("m1", "w1")]), ("enforce", []), ("none", [])])
def test_isolation_ends_only_if_the_inventory_says_so(mode, refused):
    observations = {"w1": {"components": {"pod-isolation": {}}}, "w2": observed()}
    facts = PreflightFacts(fact(cluster_isolation=mode), observations, witness_components={"m1": ["pod-isolation"]})
    assert [finding.hosts for finding in _network_findings.check_isolation(facts)] == refused


def test_new_master_may_find_the_address_on_another_one():
    masters = {
        "m1": observed(virtual_address={**FREE, "owner": "02:00:00:00:00:01"}),
        "m2": observed("192.0.2.12", virtual_address={**FREE, "managed": True}),
    }
    assert list(_network_findings.check_virtual_address(PreflightFacts(fact(**VIRTUAL), masters))) == []


@pytest.mark.parametrize(
    ("subnets", "newcomer", "is_refused"),
    [
        pytest.param(["10.244.0.0/24", "10.244.1.0/24"], {"components": {}}, True, id="the network is used up"),
        pytest.param(["10.244.0.0/24", "10.244.1.0/25"], {"components": {}}, False, id="a /25 is free"),
        pytest.param(["10.244.0.0/24", "10.244.1.0/24"], {"components": {"kubelet": {}}}, False, id="no new node"),
    ],
)
def test_new_node_needs_a_subnet_beside_the_larger_ones(subnets, newcomer, is_refused):
    topology = {**fact(), "nodes": ["a", "b", "c"], "room_for_nodes": 4, "networks": {"pods": "10.244.0.0/23"}}
    nodes = {name: {"node": {"spec": {"podCIDR": subnet}}} for name, subnet in zip("ab", subnets, strict=True)}
    findings = _network_findings.check_room(PreflightFacts(topology, {**nodes, "c": newcomer}))
    assert [(one.severity, "room for 2 nodes, but there are 3" in one.what) for one in findings] == [
        (ERROR, True)
    ] * is_refused
