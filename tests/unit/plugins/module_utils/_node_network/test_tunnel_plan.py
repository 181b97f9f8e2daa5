"""Cases that tests/integration/network cannot make with a real flanneld: WireGuard, Nodes as the store, and differences that no start would end."""

from __future__ import annotations

import ipaddress

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._netlink import (
    Address,
    Link,
    Neighbour,
    Route,
    Vxlan,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _tunnel_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._model import (
    Announcements,
    Endpoint,
    FlannelConfig,
    NodeSubnets,
)

UPLINK = Link(2, "eth0", mtu=1500)
VXLAN = Link(3, "flannel.1", "vxlan", mtu=1450, mac="m1", vxlan=Vxlan(1, 8472, "192.0.2.1", 2))
WIREGUARD = Link(3, "flannel-wg", "wireguard", mtu=1420)
OWN, OTHER = Endpoint("10.244.1.0/24", "192.0.2.1", "m1"), Endpoint("10.244.2.0/24", "192.0.2.2", "m2")


def losses(backend, mtu, *links, own=OWN, others=(), flags=None, **entries):
    subnets = NodeSubnets.parse(
        f"FLANNEL_NETWORK=10.244.0.0/16\nFLANNEL_SUBNET=10.244.1.1/24\nFLANNEL_MTU={mtu}\n".encode()
    )
    addresses = [
        Address(2, ipaddress.ip_interface("192.0.2.1/24")),
        Address(3, ipaddress.ip_interface("10.244.1.0/32")),
    ]
    kernel = _tunnel_plan.KernelNetwork({link.name: link for link in (UPLINK, *links)}, addresses, **entries)
    announced = Announcements([own] if own else [], others)
    found = _tunnel_plan.find_drift(
        FlannelConfig(backend), subnets, kernel, flags={"iface": "192.0.2.1", **(flags or {})}, announced=announced
    )
    return [one.text for one in found]


@pytest.mark.parametrize(
    ("mtu", "links", "routes", "expected"),
    [
        (1420, [WIREGUARD], [Route("10.244.0.0/16", "", 3)], []),
        (1420, [WIREGUARD], [], ["routes of the interface flannel-wg are missing"]),
        (1420, [], [], ["the interface flannel-wg is missing"]),
        (
            1450,
            [WIREGUARD._replace(up=False)],
            [],
            ["the MTU of new pods is 1450, more than 1420", "the interface flannel-wg is down"],
        ),
    ],
)
def test_wireguard(mtu, links, routes, expected):
    assert losses("wireguard", mtu, *links, routes=routes) == expected


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        pytest.param({}, [], id="only node"),
        pytest.param(
            {"others": [OTHER]},
            ["routes of the interface flannel.1 are missing"],
            id="flanneld has created the tunnel again",
        ),
        pytest.param(
            {"own": None}, ["flanneld no longer announces the node to the others"], id="Node without annotations"
        ),
        pytest.param({"forwarding": [Neighbour(3, "192.0.2.9", "former")]}, [], id="entry of a former MAC address"),
        pytest.param({"others": [Endpoint(OTHER.subnet, OWN.host, "m0")]}, [], id="former Node of this host"),
        pytest.param({"others": [OTHER, Endpoint("10.244.3.0/24", "192.0.2.3", OTHER.mac)]}, [], id="clones"),
        pytest.param(
            {"own": Endpoint(OWN.subnet, "203.0.113.1", "m1"), "flags": {"public-ip": "203.0.113.1"}}, [], id="NAT"
        ),
    ],
)
def test_vxlan(given, expected):
    assert losses("vxlan", 1450, VXLAN, **given) == expected


def test_what_no_start_would_change_is_no_loss():
    assert losses("host-gw", 1500, others=[Endpoint(OTHER.subnet, "198.51.100.2")]) == []


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, [Endpoint(OWN.subnet, OWN.host, "0a:00:00:00:00:01")]),
        ({"backend-type": "host-gw"}, []),
        ({"public-ip": "none"}, []),
        ({"public-ip": "224.0.0.1"}, []),
        ({"backend-data": '{"VtepMAC":"00:00:00:00:00:00"}'}, []),
        ({"kube-subnet-manager": None}, []),
    ],
)
def test_ends_of_node(changes, expected):
    notes = {
        "kube-subnet-manager": "true",
        "backend-type": "vxlan",
        "public-ip": OWN.host,
        "backend-data": '{"VNI":1,"VtepMAC":"0A:00:00:00:00:01"}',
    }
    node = {
        "metadata": {"annotations": {f"p/{key}": value for key, value in {**notes, **changes}.items()}},
        "spec": {"podCIDRs": [OWN.subnet, "fd00::/64"]},
    }
    assert _model.parse_node_endpoints(node, prefix="p/", backend="vxlan", versions=[4]) == expected


def test_flags():
    arguments = ["--iface=eth1", "-iface", "eth0", "--ip-masq", "--etcd-prefix", "/a", "--public-ipv6="]
    found = _model.parse_flags(
        arguments, {"FLANNELD_IP_MASQ": "false", "FLANNELD_PUBLIC_IP": "192.0.2.1", "PATH": "/bin"}
    )
    assert found == {
        "iface": "eth1",
        "ip-masq": "true",
        "etcd-prefix": "/a",
        "public-ipv6": "",
        "public-ip": "192.0.2.1",
    }


@pytest.mark.parametrize(("mtu", "effect"), [(1500, _effects.LOST_PACKETS), (1400, _effects.HARMLESS)])
def test_only_a_larger_mtu_loses_packets(mtu, effect):
    assert _tunnel_plan.describe_mtu_difference("new pods", mtu, 1450).effect == effect
