"""Settings of the network that cannot work."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _inventory_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _network_checks
from tests.unit.plugins.plugin_utils._settings.test_topology import fact, inventory

DUAL = {
    "groups": {"masters": ["m1"], "workers": ["w1"]},
    "hosts": {"m1": {"node_address_ipv6": "2001:db8::11"}},
    "node_address_ipv6": "2001:DB8:0::12",
    "cluster_pod_network_ipv6": "fd00:10:244::/52",
    "cluster_service_network_ipv6": "FD00:10:96::/112",
}


def test_dual_stack_adds_a_family_and_changes_no_other_value():
    found = fact(**DUAL)
    assert found["networks"] == fact()["networks"]
    assert found["network"]["services"] == ["10.96.0.0/16", "fd00:10:96::/112"]
    assert found["network"]["dns"] == ["10.96.0.10", "fd00:10:96::a"]
    assert found["hosts"]["w1"]["address_ipv6"] == "2001:db8::12"


@pytest.mark.parametrize(
    ("settings", "words"),
    [
        ({"cluster_service_network_ipv6": ""}, "both pods and Services"),
        ({"cluster_pod_network_ipv6": "10.32.0.0/16"}, "belongs in cluster_pod_network"),
        ({"cluster_pod_network": "10.244.0.0/16,fd00::/56"}, "set cluster_pod_network_ipv6 too"),
        ({"cluster_pod_network_ipv6": "fe80::/56"}, "not a global or unique local"),
        ({"cluster_pod_network_ipv6": "fd00:10:244::1/56"}, "the host bits must be zero"),
        ({"cluster_pod_network_ipv6": "fd00:20::/32"}, "at most a /48"),
        ({"cluster_pod_network_ipv6": "fd00:20::/64"}, "room for 1 nodes"),
        ({"cluster_pod_network_ipv6": "fd00:20::/80"}, "room for 0 nodes"),
        ({"cluster_service_network_ipv6": "fd00:10:244::/112"}, "overlaps"),
        ({"cluster_service_network_ipv6": "fd00:20::/126"}, "/64 to /124"),
        ({"node_address_ipv6": ""}, "is not set"),
        ({"node_address_ipv6": "192.0.2.12"}, "not a global"),
        ({"node_address_ipv6": "2001:db8::12%eth0"}, "not a global"),
        ({"node_address_ipv6": "2001:db8::0011"}, "also that of m1"),
        ({"node_address_ipv6": "fd00:10:244::7"}, "lies in cluster_pod_network_ipv6"),
        ({"node_firewall_networks": ["192.0.2.0/24"]}, "Add the IPv6 network"),
        ({"masters_controller_manager_flags": {"node-cidr-mask-size": 25}}, "node-cidr-mask-size-ipv4"),
        ({"masters_controller_manager_flags": {"cluster-cidr": "10.244.0.0/16"}}, "lacks IPv6"),
        (
            {"masters_api_server_flags": {"service-cluster-ip-range": "fd00:10:96::/112,10.96.0.0/16"}},
            "begins with IPv6",
        ),
        (
            {"masters_api_server_flags": {"service-cluster-ip-range": ["10.96.0.0/16", "fd00:20::/112"]}},
            "DNS has its address",
        ),
        ({"flannel_backend": {"Type": "ipip"}}, "has no IPv6"),
        ({"flannel_backend": {"Type": "vxlan", "MTU": 1300}}, "Set it to 1330 or more"),
        ({"flannel_network": {"EnableIPv6": False}}, "Take EnableIPv6 out"),
        ({"cluster_pools": {"web": {"network": "198.51.100.0/24", "maximum": 2}}}, "pools get no IPv6"),
        ({"cluster_kube_proxy": False}, "no Service would work"),
        ({"addons_network_text": "kind: DaemonSet"}, "would have no effect"),
        ({"addons_extra": {"cni": {"text": "kind: DaemonSet", "network": True}}}, "addons_extra.cni.network"),
        ({"cluster_api_virtual_address": "192.0.2.5/24"}, "without a prefix"),
        ({"cluster_api_virtual_address": "192.0.2.12"}, "address of w1"),
        ({"cluster_api_virtual_address": "10.96.0.5"}, "lies in cluster_service_network"),
    ],
    ids=str,
)
def test_each_mistake_gets_one_error(settings, words):
    [error] = {
        f"{one.what}. {one.remedy}" for one in _inventory_checks.find_problems(inventory(**{**DUAL, **settings}))
    }
    assert words in error


def test_dual_stack_by_flags_is_refused_only_for_a_new_cluster():
    running = inventory(masters_controller_manager_flags={"cluster-cidr": "10.244.0.0/16,fd00:10:244::/56"})
    assert (list(_network_checks.find_problems(running)), len(_network_checks.find_warnings(running))) == ([], 1)
    [remedy] = {one.remedy for one in _network_checks.find_problems(dataclasses.replace(running, is_new=True))}
    assert "cluster_pod_network_ipv6" in remedy


@pytest.mark.parametrize(
    "settings", [{"node_address_ipv6": "2001:db8::12"}, {"cluster_api_virtual_router_id": 7}], ids=str
)
def test_setting_without_effect_is_refused(settings):
    assert [one.what.split()[0] for one in _network_checks.find_ineffective(inventory(**settings))] == [*settings]
    assert list(_network_checks.find_ineffective(inventory(**DUAL))) == []
