"""Tests of the modules etcd_access and flannel_network with real etcd members."""

from __future__ import annotations

import json
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _store

from .harness import NEWER, OLDER, Cluster

ACCESS: dict[str, Any] = {
    "roles": [{"name": "flannel", "permissions": [{"prefix": "/coreos.com/network/"}]}],
    "users": [
        {"name": "root", "roles": ["root"]},
        {"name": "kube-apiserver", "roles": ["root"]},
        {"name": "flannel", "roles": ["flannel"]},
    ],
    "enabled": True,
}
CONFIG: dict[str, Any] = {"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan"}}


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_flannel_is_limited_to_its_prefix(cluster: Cluster, version: str) -> None:
    cluster.bootstrap("m1", version=version)
    cluster.etcdctl("put", "/registry/secrets/x", "hidden")
    predicted = cluster.module("etcd_access", check=True, **ACCESS)
    assert predicted["changed"]
    assert "hidden" in cluster.etcdctl("get", "/registry/secrets/x", certificate="flannel"), (
        "check mode changed something"
    )
    applied = cluster.module("etcd_access", **ACCESS)
    assert applied["plan"] == predicted["plan"]
    assert not cluster.module("etcd_access", **ACCESS)["changed"]

    assert "permission denied" in cluster.etcdctl("get", "/registry/secrets/x", certificate="flannel", check=False)
    assert "permission denied" in cluster.etcdctl("get", "", "--prefix", certificate="flannel", check=False)
    assert "OK" in cluster.etcdctl("put", "/coreos.com/network/subnets/10.244.1.0-24", "x", certificate="flannel")
    assert "hidden" in cluster.etcdctl("get", "/registry/secrets/x", certificate="kube-apiserver")
    # A node reads the store with the certificate of its flanneld. The first endpoint has no client port.
    cluster.module("flannel_network", config=CONFIG)
    files = {"etcd-cafile": "ca.crt", "etcd-certfile": "flannel.crt", "etcd-keyfile": "flannel.key"}
    flags = {name: str(cluster.authority.folder / file) for name, file in files.items()}
    flags["etcd-endpoints"] = f"{cluster.host('m1').peer_url},{cluster.host('m1').client_url}"
    assert _store.EtcdStore(flags).read_config() == _model.FlannelConfig("vxlan", {"type": "vxlan"})
    with pytest.raises(_host.HostError, match="refused"):
        _store.EtcdGrpcClient(
            [cluster.host("m1").client_url],
            ca=flags["etcd-cafile"],
            certificate=flags["etcd-certfile"],
            key=flags["etcd-keyfile"],
        ).read("/registry/secrets/x")

    removed: dict[str, Any] = {"users": [{"name": "flannel", "state": "absent"}]}
    assert cluster.module("etcd_access", **removed)["plan"] == ["Delete the user flannel."]
    assert not cluster.module("etcd_access", **removed)["changed"]
    assert "permission denied" in cluster.etcdctl(
        "get", "/coreos.com/network/", "--prefix", certificate="flannel", check=False
    )

    # The quorum checks also work while access control is enabled.
    info = cluster.module("etcd_info")
    assert info["members"][0]["healthy"]
    assert cluster.module("etcd_quorum", action="restart", name="m1", downtime=1)["allowed"]
    assert cluster.module("etcd_access", enabled=False)["changed"]
    assert "hidden" in cluster.etcdctl("get", "/registry/secrets/x", certificate="flannel")


def test_access_control_is_not_enabled_without_a_certificate_for_root(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    flannel = str(cluster.authority.folder / "flannel")
    failed = cluster.module("etcd_access", certificate=f"{flannel}.crt", key=f"{flannel}.key", **ACCESS)
    assert "authenticates as the user flannel" in failed["msg"]
    assert json.loads(cluster.etcdctl("auth", "status", "-w", "json")).get("enabled", False) is False


def test_flannel_network(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    assert cluster.module("flannel_network", check=True, config=CONFIG)["changed"]
    assert cluster.etcdctl("get", "", "--prefix") == ""
    assert cluster.module("flannel_network", config=CONFIG)["changed"]
    stored = cluster.etcdctl("get", "/coreos.com/network/config", "--print-value-only")
    assert json.loads(stored) == CONFIG
    assert not cluster.module("flannel_network", config=CONFIG)["changed"]

    other: dict[str, Any] = {**CONFIG, "Backend": {"Type": "host-gw"}}
    refused = cluster.module("flannel_network", config=other)
    assert 'Backend.Type from "vxlan" to "host-gw"' in refused["msg"]
    assert cluster.module("flannel_network", config={**CONFIG, "Backend": {"Type": "vxlan", "MTU": 1400}})["changed"]
    assert cluster.module("flannel_network", config=other, force=True)["changed"]
    assert json.loads(cluster.etcdctl("get", "/coreos.com/network/config", "--print-value-only")) == other


def test_flannel_network_reserves_subnets_for_new_dual_stack_nodes(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    config, prefix = {**CONFIG, "EnableIPv6": True, "IPv6Network": "fd00:10:244::/56"}, "/coreos.com/network/subnets/"
    cluster.etcdctl("put", f"{prefix}10.244.2.0-24&fd00:10:244:3::-64", json.dumps({"PublicIP": "192.0.2.1"}))
    nodes = [f"192.0.2.{number}" for number in range(1, 151)]
    predicted = cluster.module("flannel_network", check=True, config=config, new_nodes=nodes)
    assert len(predicted["plan"]) == 149
    assert cluster.module("flannel_network", config=config, new_nodes=nodes)["plan"] == predicted["plan"]
    assert not cluster.module("flannel_network", config=config, new_nodes=nodes)["changed"]
    pairs = [
        key.removeprefix(prefix).split("&") for key in cluster.etcdctl("get", prefix, "--prefix", "--keys-only").split()
    ]
    assert ["10.244.1.0-24", "fd00:10:244:1::-64"] in pairs
    assert len(pairs) == len({ipv4 for ipv4, _ipv6 in pairs}) == len({ipv6 for _ipv4, ipv6 in pairs}) == 150
    more = [f"198.51.100.{number}" for number in range(1, 111)]
    assert "has no free subnet" in cluster.module("flannel_network", config=config, new_nodes=more)["msg"]
