"""Addresses and routes of a node in the networks of the cluster, from the kernel's tables to the finding."""

from __future__ import annotations

import ipaddress

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _netlink, _overlaps
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, WARNING
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _overlap_findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network._network import SETTINGS_FILE
from tests import observations

ADDRESS = "192.0.2.1"
NETWORK = {**observations.NETWORK, "pods": ["10.244.0.0/16", "fd00:244::/56"]}
LINKS = {"eth0": 1, "eth1": 2, "docker0": 3, "cni0": 4, "flannel.1": 5, "kube-ipvs0": 6, "blackhole": 0}


def observe(*lines):
    """Lines are ADDRESS on INTERFACE, NETWORK dev INTERFACE, or NETWORK via INTERFACE for a route with a gateway."""
    addresses, routes = [], []
    for what, word, interface in map(str.split, lines):
        if word == "on":
            addresses.append(_netlink.Address(LINKS[interface], ipaddress.ip_interface(what)))
        destination = str(ipaddress.ip_network(what, strict=False))
        routes.append(_netlink.Route(destination, "192.0.2.2" if word == "via" else "", LINKS[interface]))
    names = {number: name for name, number in LINKS.items() if number}
    return _overlaps.find([*NETWORK["pods"], *NETWORK["services"]], names=names, addresses=addresses, routes=routes)


def check(*lines, components=(), is_own=False, **facts):
    observation = {
        "components": dict.fromkeys(components),
        "system": observations.system(ADDRESS),
        "network": {"abilities": {}, "overlaps": observe(*lines)},
    }
    topology = {"hosts": {"w1": {"address": ADDRESS}}, "network": {**NETWORK, "is_own": is_own}}
    return list(_overlap_findings.check(PreflightFacts(topology, {"w1": observation}, **facts)))


@pytest.mark.parametrize(
    ("line", "variable"),
    [
        ("10.244.255.2/16 on eth1", "cluster_pod_network"),
        ("10.244.0.2/8 on eth1", "cluster_pod_network"),
        ("10.244.7.1/24 on docker0", "cluster_pod_network"),
        ("10.244.9.0/24 via eth1", "cluster_pod_network"),
        ("10.244.9.9/32 dev eth0", "cluster_pod_network"),
        ("fd00:244::5/64 on eth1", "cluster_pod_network_ipv6"),
        ("10.96.0.7/16 on eth1", "cluster_service_network"),
        ("10.96.5.0/24 via eth0", "cluster_service_network"),
    ],
)
def test_overlap_stops_a_new_cluster_and_warns_a_running_one(line, variable):
    [error] = check(line, witnesses={"m1": {SETTINGS_FILE: ""}})
    assert (error.severity, error.hosts, error.what.split()[0]) == (ERROR, ("w1",), variable)
    assert error.what.count(line.split()[-1]) == 1
    for cluster in ({"components": ["kubelet"]}, {"witnesses": {"m1": {SETTINGS_FILE: "{}"}}}, {"restores": True}):
        assert [finding.severity for finding in check(line, **cluster)] == [WARNING]


@pytest.mark.parametrize(
    "line",
    [
        "10.0.0.0/8 via eth1",
        "10.1.0.2/8 on eth1",
        "0.0.0.0/1 via eth1",
        "10.245.0.2/16 on eth1",
        "10.96.0.0/16 dev eth0",
        "10.244.1.1/24 on cni0",
        "10.244.2.0/24 via flannel.1",
        "10.96.0.1/32 on kube-ipvs0",
        "10.244.3.0/26 dev blackhole",
    ],
)
def test_wider_routes_and_those_of_the_cluster_are_fine(line):
    assert check(line) == check(line, components=["kubelet"]) == []


def test_routes_of_host_gw_are_fine_and_hide_no_other():
    routes = [f"10.244.{number}.0/24 via eth0" for number in range(200)]
    assert len(observe(*routes)) == _overlaps.MAX_PER_INTERFACE
    assert check(*routes, components=["kubelet"]) == []
    assert len(check(*routes, "10.244.222.0/24 via eth1", components=["kubelet"])) == 1
    assert [finding.severity for finding in check(*routes)] == [ERROR]


def test_cni_of_the_user_may_use_a_real_network():
    assert [finding.severity for finding in check("10.244.1.1/24 on eth1", is_own=True)] == [WARNING]
    assert check("10.244.1.1/24 on eth1", is_own=True, components=["kubelet"]) == []
    assert [finding.severity for finding in check("10.96.1.1/24 on eth1", is_own=True)] == [ERROR]
