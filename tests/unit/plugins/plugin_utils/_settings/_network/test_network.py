"""Which components and defaults follow from the choices about the network."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from tests.unit.plugins.plugin_utils._settings.test_topology import fact, inventory

NEW, OLD = _initial_defaults.InitialDefaults(nftables=True, policies=True), _initial_defaults.InitialDefaults()
OPTIONAL = {"flanneld", "kube-proxy", "kube-network-policies", "etcd-load-balancer", "api-virtual-address"}
FORMER = {"flanneld", "kube-proxy"}
OWN = {"cluster_network": "none", "cluster_kube_proxy": False}


@pytest.mark.parametrize(
    ("scale", "settings", "expected"),
    [
        (OLD, {}, FORMER | {"etcd-load-balancer"}),
        (OLD, {"cluster_network_policy": "enforce"}, FORMER | {"kube-network-policies", "etcd-load-balancer"}),
        (NEW, {"cluster_api_virtual_address": "192.0.2.5"}, OPTIONAL),
        (NEW, {"cluster_network_policy": "none", "cluster_etcd_preference": "none"}, FORMER),
        (
            NEW,
            {"node_ignores_network_policy": True, "masters_api_server_flags": {"etcd-servers": "https://etcd:2379"}},
            FORMER,
        ),
        (NEW, OWN, {"etcd-load-balancer"}),
        (NEW, {**OWN, "groups": {"masters": ["m1", "m2"], "workers": ["w1"], "etcd": ["e1", "e2", "e3"]}}, set()),
    ],
)
def test_components_of_a_master(scale, settings, expected):
    found = _topology.build_topology(dataclasses.replace(inventory(**settings), scale=scale))
    assert OPTIONAL.intersection(_component_table.list_host_components(found["hosts"]["m1"]["kinds"])) == expected
    assert found["network"]["proxy_mode"] == ("nftables" if scale is NEW else "iptables")


def test_replaced_programs_are_not_downloaded():
    def files(topology):
        target = _plan.ArtifactTarget(
            frozenset(topology["hosts"]["w1"]["kinds"]), topology["versions"], "amd64", "/opt", images=False
        )
        return {one.file for one in _plan.expand_catalogue(_component_table.build_artifact_table(), target)}

    assert files(fact()) - files(fact(**OWN)) == {"flannel", "flanneld", "kube-proxy"}


@pytest.mark.parametrize(
    ("endpoint", "url"), [("", "https://192.0.2.5:6443"), ("api.example.com:6443", "https://api.example.com:6443")]
)
def test_virtual_address_is_in_the_certificates(endpoint, url):
    api = fact(cluster_api_virtual_address="192.0.2.5", cluster_api_endpoint=endpoint)["api"]
    assert (api["endpoint"], api["virtual_router_id"]) == (url, 5)
    assert "192.0.2.5" in api["addresses"]


@pytest.mark.parametrize(
    ("entry", "is_cni"),
    [
        ({"chart": "cilium"}, True),
        ({"chart": "charts/cilium/"}, True),
        ({"chart": "oci://quay.io/cilium/charts/cilium"}, True),
        ({"chart": "tigera-operator-v3.30.1.tgz"}, True),
        ({"files": ["a.yml"], "network": "yes"}, True),
        ({"files": ["cilium"]}, False),
        ({"chart": "oci://quay.io/cilium/charts/tetragon"}, False),
        ({"chart": "cilium-policies"}, False),
        ({"chart": "cilium", "network": "no"}, False),
        ({"chart": "cilium", "enabled": False}, False),
    ],
)
def test_add_on_that_is_the_cni(entry, is_cni):
    assert fact(**OWN, addons_extra={"x": entry})["network"]["addons"] == (["x"] if is_cni else [])


def test_chart_beside_flannel_is_an_ordinary_add_on():
    assert fact(addons_extra={"x": {"chart": "cilium"}})["network"]["addons"] == []
