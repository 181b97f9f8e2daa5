"""Which hosts are new, and which connections are tried for them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._connections._model import UNCHECKED_FILE
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections import _paths
from tests.observations import EXPECTS, NETWORK

ALL_PORTS = {"ports": [2379, 2380, 2382, 2383, 6443, 10250, 11250]}


def build_topology(workers=3, **network):
    members = ["e1", "e2"]
    nodes = ["m1", *(f"w{number:03}" for number in range(1, workers + 1))]
    kinds = {name: ["node"] for name in nodes} | {name: ["etcd", "etcd_events"] for name in members}
    kinds["m1"] = ["master", "node"]
    return {
        "hosts": {name: {"kinds": one, "address": f"{name}.test", "expects": EXPECTS} for name, one in kinds.items()},
        "etcd": members,
        "masters": ["m1"],
        "nodes": nodes,
        "api": {"port": 6443},
        "network": {**NETWORK, **network},
    }


@pytest.mark.parametrize(
    ("name", "components", "probe", "expected"),
    [
        pytest.param("w001", [], "absent", True, id="empty"),
        pytest.param("w001", ["kubelet"], "absent", False, id="of an earlier release, or checked"),
        pytest.param("w001", ["kubelet"], "filled", True, id="has not passed"),
        pytest.param("m1", ["kubelet"], "absent", True, id="worker becomes a master"),
        pytest.param("e1", ["etcd"], "absent", False, id="only gets the etcd for Events"),
    ],
)
def test_new_hosts(name, components, probe, expected):
    observation = {"components": dict.fromkeys(components), "probes": {UNCHECKED_FILE: probe}}
    assert _paths.is_new(build_topology(), name, observation) == expected


@pytest.mark.parametrize(
    ("source", "target", "store", "ports"),
    [
        ("e1", "e2", "kubernetes", [2379, 2380, 2382, 2383]),
        ("m1", "e1", "kubernetes", [2379, 2382]),
        ("e1", "m1", "kubernetes", []),
        ("w001", "e1", "kubernetes", []),
        ("w001", "e1", "etcd", [2379]),
        ("w001", "m1", "kubernetes", [6443]),
        ("m1", "w001", "kubernetes", [10250]),
        ("w002", "w001", "kubernetes", []),
    ],
)
def test_only_the_ports_of_the_manual_are_needed(source, target, store, ports):
    paths = _paths.plan_port_paths(build_topology(store=store), source, target, ALL_PORTS)
    assert [path.port for path in paths] == ports


@pytest.mark.parametrize(
    ("components", "endpoint", "virtual_address", "is_in_use", "ports"),
    [
        ([], False, "", True, [6443, 10250]),
        (["kubelet"], False, "", True, [6443]),
        ([], True, "", False, [6443, 10250]),
        ([], True, "192.0.2.10", True, [6443, 10250]),
        pytest.param([], True, "", True, [10250], id="external load balancer with clients"),
    ],
)
def test_temporary_listeners_disturb_nothing(components, endpoint, virtual_address, is_in_use, ports):
    topology = build_topology()
    topology["api"] |= {"has_own_endpoint": endpoint, "virtual_address": virtual_address}
    assert _paths.choose_temporary_ports(topology, "m1", {"components": components}, is_in_use=is_in_use) == ports


def test_moved_port_is_followed_and_one_without_a_listener_is_not_tried():
    topology = build_topology()
    topology["hosts"]["w001"]["expects"] = {"moved_metrics": {"kubelet": "https://ADDRESS:11250/metrics"}}
    assert [path.port for path in _paths.plan_port_paths(topology, "m1", "w001", ALL_PORTS)] == [11250]
    assert list(_paths.plan_port_paths(topology, "m1", "w001", {"ports": []})) == []


def test_host_cannot_send_its_peers_out_of_the_pod_network():
    topology = build_topology(pods=["10.244.0.0/16", "fd00:10::/52"])
    state = {"pod_addresses": ["192.0.2.1", "example.com", "10.244.1.1", "10.244.1.2", "fd00:10::1"]}
    assert [path.address for path in _paths.plan_pod_paths(topology, "m1", "w001", state)] == [
        "10.244.1.1",
        "fd00:10::1",
    ]


@pytest.mark.parametrize(
    ("workers", "new", "peers"),
    [
        (100, "w100", ["m1", "w001", "w002", "w098", "w099"]),
        (100, "m1", ["e1", "e2", "w001", "w002", "w003", "w004"]),
        (100, "e1", ["e2", "m1"]),
        (1, "w001", ["m1"]),
        (0, "m1", ["e1", "e2"]),
    ],
)
def test_peers_of_one_new_host(workers, new, peers):
    assert _paths.choose_peers(build_topology(workers), [new]) == {new: peers} | {peer: [new] for peer in peers}


@pytest.mark.parametrize("workers", [10, 500])
def test_pairs_grow_with_the_new_hosts(workers):
    topology = build_topology(workers)
    peers = _paths.choose_peers(topology, list(topology["hosts"]))
    assert set(peers) == set(topology["hosts"])
    assert sum(map(len, peers.values())) // 2 == 3 * workers + 3
