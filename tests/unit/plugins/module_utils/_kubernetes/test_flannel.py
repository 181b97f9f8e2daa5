"""Validation of flannel's network configuration, and changes that are unsafe while pods run."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _flannel

STORED = {"Network": "10.244.0.0/16", "Backend": {"Type": "vxlan", "VNI": 1}}


@pytest.mark.parametrize(
    ("wanted", "changes"),
    [
        pytest.param(STORED, [], id="same"),
        pytest.param(
            {**STORED, "Backend": {"Type": "vxlan", "VNI": 1, "DirectRouting": True}}, [], id="option of the backend"
        ),
        pytest.param(
            {**STORED, "Network": "10.0.0.0/16"}, ['Network from "10.244.0.0/16" to "10.0.0.0/16"'], id="network"
        ),
        pytest.param(
            {**STORED, "Backend": {"Type": "host-gw"}}, ['Backend.Type from "vxlan" to "host-gw"'], id="backend"
        ),
        pytest.param({**STORED, "EnableIPv6": True}, ["EnableIPv6 from false to true"], id="IPv6"),
        pytest.param({**STORED, "EnableIPv4": True, "EnableIPv6": False}, [], id="explicit defaults"),
        pytest.param({**STORED, "EnableNFTables": True}, [], id="setting that may differ between nodes"),
        pytest.param({**STORED, "SubnetLen": 24}, [], id="explicit default length"),
        pytest.param({**STORED, "SubnetLen": 26}, ["SubnetLen from 24 to 26"], id="subnet length"),
        pytest.param({**STORED, "IPv6SubnetLen": 80}, ["IPv6SubnetLen from null to 80"], id="IPv6 subnet length"),
        pytest.param(
            {**STORED, "SubnetMin": "10.244.1.0", "SubnetMax": "10.244.255.0"}, [], id="explicit default range"
        ),
        pytest.param(
            {**STORED, "SubnetMin": "10.244.16.0"}, ['SubnetMin from null to "10.244.16.0"'], id="start of the range"
        ),
        pytest.param(
            {**STORED, "SubnetMax": "10.244.16.0"}, ['SubnetMax from null to "10.244.16.0"'], id="end of the range"
        ),
        pytest.param({**STORED, "SubnetLen": 99}, ["SubnetLen from 24 to 99"], id="invalid subnet length"),
        pytest.param({"Network": "10.244.0.0/16"}, ['Backend.Type from "vxlan" to null'], id="no backend"),
    ],
)
def test_unsafe_changes(wanted: dict[str, Any], changes: list[str]) -> None:
    assert _flannel.find_unsafe_changes(wanted, STORED) == changes


@pytest.mark.parametrize(
    ("bounds", "changes"),
    [
        pytest.param({}, [], id="range removed"),
        pytest.param({"SubnetMin": "10.244.8.0", "SubnetMax": "10.244.64.0"}, [], id="larger range"),
        pytest.param(
            {"SubnetMin": "10.244.16.0", "SubnetMax": "10.244.31.0"},
            ['SubnetMax from "10.244.32.0" to "10.244.31.0"'],
            id="smaller end",
        ),
        pytest.param(
            {"SubnetMin": "10.244.17.0"}, ['SubnetMin from "10.244.16.0" to "10.244.17.0"'], id="larger start"
        ),
    ],
)
def test_range_may_only_be_extended(bounds: dict[str, Any], changes: list[str]) -> None:
    assert (
        _flannel.find_unsafe_changes(
            {**STORED, **bounds}, {**STORED, "SubnetMin": "10.244.16.0", "SubnetMax": "10.244.32.0"}
        )
        == changes
    )


@pytest.mark.parametrize(
    ("wanted", "changes"),
    [
        pytest.param(
            {**STORED, "SubnetLen": 26, "SubnetMin": "10.244.16.0", "IPv6SubnetLen": 80},
            [],
            id="subnet settings without effect",
        ),
        pytest.param(
            {**STORED, "Backend": {"Type": "host-gw"}}, ['Backend.Type from "vxlan" to "host-gw"'], id="backend"
        ),
    ],
)
def test_subnet_settings_do_not_matter_if_kubernetes_assigns_subnets(
    wanted: dict[str, Any], changes: list[str]
) -> None:
    assert _flannel.find_unsafe_changes(wanted, STORED, leases=False) == changes


def problems(backend: Any = None, *, leases: bool = True, pods: str = "10.244.0.0/16", **further: Any) -> list[str]:
    result = list(
        _flannel.check_config(
            backend={"Type": "vxlan"} if backend is None else backend, further=further, pods=pods, leases=leases
        )
    )
    assert all(what and remedy for what, remedy in result)
    return [what for what, _remedy in result]


@pytest.mark.parametrize(
    ("settings", "leases"),
    [
        pytest.param({}, True, id="default"),
        pytest.param({"backend": {"Type": "host-gw"}}, True, id="backend"),
        pytest.param({"backend": {}, "Backend": {"Type": "wireguard"}}, True, id="backend in the other variable"),
        pytest.param({"backend": {"Type": "my-vpc"}}, True, id="unknown backend"),
        pytest.param(
            {"EnableNFTables": True, "SubnetMin": None, "Etag": "x"}, True, id="other keys, null and an unknown key"
        ),
        pytest.param({"SubnetLen": 26, "SubnetMin": "10.244.0.64", "SubnetMax": "10.244.255.192"}, True, id="subnets"),
        pytest.param({"Network": "10.244.0.0/16"}, True, id="same network"),
        pytest.param({"SubnetLen": 31}, False, id="Kubernetes assigns subnets"),
        pytest.param({"pods": "no network"}, True, id="invalid pod network, reported by another check"),
    ],
)
def test_valid_settings(settings: dict[str, Any], leases: bool) -> None:
    assert problems(**settings, leases=leases) == []


@pytest.mark.parametrize(
    ("settings", "what"),
    [
        pytest.param(
            {"backend": {"VNI": 1}}, "with flannel_backend, the Type of flannel's Backend is null", id="no type"
        ),
        pytest.param(
            {"backend": {"Type": ""}}, 'with flannel_backend, the Type of flannel\'s Backend is ""', id="empty type"
        ),
        pytest.param(
            {"backend": {"Type": ["vxlan"]}},
            'with flannel_backend, the Type of flannel\'s Backend is ["vxlan"]',
            id="type as list",
        ),
        pytest.param(
            {"Backend": None}, "with flannel_network, the Type of flannel's Backend is null", id="backend removed"
        ),
        pytest.param(
            {"Backend": {"Type": None}},
            "with flannel_network, the Type of flannel's Backend is null",
            id="type removed",
        ),
        pytest.param(
            {"backend": {"Type": "hostgw"}}, '"hostgw" in flannel_backend is not a flannel backend', id="misspelt type"
        ),
        pytest.param(
            {"Network": "10.0.0.0/8"},
            'Network in flannel_network is "10.0.0.0/8", but cluster_pod_network is',
            id="other network",
        ),
        pytest.param(
            {"Network": None}, "Network in flannel_network is null, but cluster_pod_network is", id="network removed"
        ),
        pytest.param(
            {"SubnetLen": "24"},
            'SubnetLen in flannel_network is "24", but a whole number is needed',
            id="number as text",
        ),
        pytest.param(
            {"SubnetLen": True}, "SubnetLen in flannel_network is true, but a whole number", id="Boolean as number"
        ),
        pytest.param(
            {"EnableNFTables": "yes"},
            'EnableNFTables in flannel_network is "yes", but true or false',
            id="text as Boolean",
        ),
        pytest.param(
            {"SubnetMin": "10.244.1"}, 'SubnetMin in flannel_network is "10.244.1", but an IPv4 address', id="address"
        ),
        pytest.param(
            {"subnetLen": 26}, '"subnetLen" in flannel_network is not a key that flannel knows', id="misspelt key"
        ),
        pytest.param(
            {"SubnetLen": 17},
            "the subnets of nodes would be /17, but in cluster_pod_network 10.244.0.0/16",
            id="too few subnets",
        ),
        pytest.param({"SubnetLen": 31}, "the subnets of nodes would be /31", id="subnets too small"),
        pytest.param({"pods": "10.244.0.0/29"}, "the subnets of nodes would be /31", id="network too small"),
        pytest.param(
            {"SubnetMin": "10.244.1.7"},
            "SubnetMin 10.244.1.7 in flannel_network is not the beginning",
            id="inside a subnet",
        ),
        pytest.param(
            {"SubnetMax": "10.245.1.0"},
            "SubnetMax 10.245.1.0 in flannel_network is not the beginning",
            id="outside the network",
        ),
    ],
)
def test_invalid_settings(settings: dict[str, Any], what: str) -> None:
    result = problems(**settings)
    assert len(result) == 1, result
    assert result[0].startswith(what)


@pytest.mark.parametrize(
    ("flags", "what"),
    [
        pytest.param({}, "", id="default"),
        pytest.param({"v": 4, "etcd-endpoints": ["https://192.0.2.1:2379"]}, "", id="other flags"),
        pytest.param({"etcd-keyfile": "/srv/key"}, "", id="other key"),
        pytest.param(
            {"etcd-certfile": None}, "takes etcd-certfile away: flannel would ask etcd without TLS", id="certificate"
        ),
        pytest.param({"etcd-keyfile": None}, "takes etcd-keyfile away: flannel would ask etcd without TLS", id="key"),
        pytest.param(
            {"etcd-keyfile": ""}, "takes etcd-keyfile away: flannel would ask etcd without TLS", id="empty key"
        ),
        pytest.param({"etcd-cafile": None}, "takes etcd-cafile away: flannel would ask etcd without TLS", id="CA"),
        pytest.param(
            {"etcd-keyfile": None, "etcd-certfile": None},
            "takes etcd-certfile and etcd-keyfile away",
            id="certificate and key",
        ),
        pytest.param(dict.fromkeys(_flannel.TLS_FLAGS), "", id="all TLS flags removed"),
    ],
)
def test_removal_of_single_tls_flags_is_a_problem(flags: dict[str, Any], what: str) -> None:
    result = list(_flannel.check_flags(flags))
    assert [what in problem for problem, _remedy in result] == ([True] if what else [])
    assert all(remedy.endswith("out of flannel_flags") for _problem, remedy in result)


def test_error_contains_the_change_and_the_solution() -> None:
    _flannel.refuse_changes([], "/k")
    with pytest.raises(_flannel.FlannelError, match=r"/k would change Network from 1 to 2.*downtime.*force"):
        _flannel.refuse_changes(["Network from 1 to 2"], "/k")


def test_parse() -> None:
    assert _flannel.parse(None) is None
    assert _flannel.parse(b'{"Network": "10.244.0.0/16"}') == {"Network": "10.244.0.0/16"}
    assert _flannel.parse(b"[", ignore_damaged=True) is None
    for damaged in (b"", b"[]", b"{"):
        with pytest.raises(_flannel.FlannelError, match="not a JSON object"):
            _flannel.parse(damaged)


def test_output_is_sorted() -> None:
    assert _flannel.serialize({"b": 1, "a": {"c": True}}) == '{"a":{"c":true},"b":1}'
