"""Which new clusters would send the traffic of pods across the Internet in plain text. No address is contacted."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _public_addresses
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight._model import PreflightFacts
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

PUBLIC = ["5.9.0.1", "5.9.0.2"]
VXLAN = {"Backend": {"Type": "vxlan"}}


def check(addresses, *, settings=None, components=(), **facts):
    hosts = {f"n{number}": {"node_address": address} for number, address in enumerate(addresses, start=1)}
    topology = fact({"masters": ["n1"], "workers": list(hosts)}, hosts=hosts, **(settings or {}))
    observations = {"n1": {"components": {name: {} for name in components}}}
    given = PreflightFacts(topology, observations, **{"flannel_network": VXLAN, **facts})
    return [finding.what for finding in _public_addresses.check(given)]


@pytest.mark.parametrize(
    ("addresses", "options", "named"),
    [
        pytest.param(PUBLIC, {}, "n1, n2", id="vxlan"),
        pytest.param(PUBLIC, {"flannel_network": {"Backend": {"Type": "host-gw"}}}, "n1, n2", id="host-gw"),
        pytest.param(["10.0.0.1", "5.9.0.2"], {}, "n2", id="one of two"),
        pytest.param(
            ["10.0.0.1"],
            {"settings": {"cluster_pools": {"web": {"network": "5.9.1.0/24", "maximum": 5}}}},
            "the pool web",
            id="pool",
        ),
    ],
)
def test_new_cluster_is_refused(addresses, options, named):
    [text] = check(addresses, **options)
    assert f"addresses of {named}." in text


@pytest.mark.parametrize(
    ("addresses", "options"),
    [
        pytest.param(PUBLIC[:1], {}, id="single node"),
        pytest.param(["10.0.0.1", "172.16.0.1", "192.168.0.1", "100.64.0.1"], {}, id="private"),
        pytest.param(["192.0.2.1", "198.51.100.1", "203.0.113.1"], {}, id="examples"),
        pytest.param(PUBLIC, {"flannel_network": {"Backend": {"Type": "wireguard"}}}, id="WireGuard"),
        pytest.param(PUBLIC, {"trusts_network": True}, id="trusted"),
        pytest.param(PUBLIC, {"settings": {"cluster_network": "none"}}, id="own CNI"),
        pytest.param(PUBLIC, {"restores": True}, id="restore"),
        pytest.param(PUBLIC, {"flannel_network": {}}, id="adoption"),
        pytest.param(PUBLIC, {"components": ["kubelet"]}, id="running"),
        pytest.param(PUBLIC, {"witness_components": {"n1": ["kube-apiserver"]}}, id="running outside of the limit"),
    ],
)
def test_other_cluster_is_accepted(addresses, options):
    assert check(addresses, **options) == []
