"""Validation of names, addresses, networks, labels and taints, and suggestions for misspelt names."""

from __future__ import annotations

from typing import Optional

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _names


@pytest.mark.parametrize(
    ("name", "node"),
    [
        *((name, name) for name in ("m1", "m1.example.com", "0", "a-b", "a" * 49)),
        ("K8S_Master_01", "k8s-master-01"),
        ("m1_.Example.com.", "m1.example.com"),
        ("192.0.2.1", "ip-192-0-2-1"),
        ("ec2-203-0-113-200.eu-central-1.compute.amazonaws.com", "ec2-203-0-113-200"),
        ("a" * 50, "a" * 40 + "-160b4e43"),
    ],
)
def test_valid_host_names_and_their_nodes(name: str, node: str) -> None:
    assert (_names.check_host_name(name), _names.to_node_name(name), _names.to_node_name(node)) == ("", node, node)


@pytest.mark.parametrize(
    ("name", "reason"),
    [
        pytest.param("", "is not a valid host name", id="empty"),
        pytest.param("localhost", "means the control node", id="the control node"),
        pytest.param("127.0.0.1", "means the control node", id="the address of the control node"),
        pytest.param("-m1", "is not a valid host name", id="dash first"),
        pytest.param("m..1", "is not a valid host name", id="two dots"),
        pytest.param("../m1", "is not a valid host name", id="path"),
        pytest.param("..", "is not a valid host name", id="parent"),
        pytest.param("m1\n", "is not a valid host name", id="newline last"),
        pytest.param("m1\nm2", "is not a valid host name", id="newline"),
        pytest.param("m1;reboot", "is not a valid host name", id="shell, semicolon"),
        pytest.param("$(reboot)", "is not a valid host name", id="shell, substitution"),
        pytest.param("m1 m2", "is not a valid host name", id="space"),
        pytest.param("m\u00fc", "is not a valid host name", id="not ASCII"),
        pytest.param("m\u0661", "is not a valid host name", id="digit outside ASCII"),
    ],
)
def test_invalid_host_names(name: str, reason: str) -> None:
    assert _names.check_host_name(name).startswith(reason)


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        pytest.param("192.0.2.1", "", id="valid"),
        pytest.param("", "is not an IPv4 address", id="empty"),
        pytest.param("m1", "is not an IPv4 address", id="name"),
        pytest.param("192.0.2.256", "is not an IPv4 address", id="out of range"),
        pytest.param("192.0.2.01", "is not an IPv4 address", id="leading zero"),
        pytest.param("192.0.2.1/24", "is not an IPv4 address", id="network"),
        pytest.param("2001:db8::1", "is not an IPv4 address", id="IPv6"),
        pytest.param(3221225985, "is not an IPv4 address", id="number"),
        pytest.param("127.0.0.1", "cannot be reached", id="loopback"),
        pytest.param("0.0.0.0", "cannot be reached", id="unspecified"),  # noqa: S104 - a value, no listener
        pytest.param("224.0.0.1", "cannot be reached", id="multicast"),
        pytest.param("255.255.255.255", "cannot be reached", id="broadcast"),
    ],
)
def test_address_problem(text: object, reason: str) -> None:
    result = _names.check_host_address(text)
    assert result.startswith(reason)
    assert bool(result) == bool(reason)


@pytest.mark.parametrize(
    ("text", "parsed"),
    [
        pytest.param("kube.example.com:6443", ("kube.example.com", 6443), id="name"),
        pytest.param("192.0.2.1:443", ("192.0.2.1", 443), id="address"),
        pytest.param("kube.example.com", None, id="no port"),
        pytest.param("https://kube.example.com:6443", None, id="scheme"),
        pytest.param("kube.example.com:0", None, id="port 0"),
        pytest.param("kube.example.com:65536", None, id="port too high"),
        pytest.param("kube example:1", None, id="space"),
        pytest.param("a;b:1", None, id="shell"),
    ],
)
def test_endpoint(text: str, parsed: Optional[tuple[str, int]]) -> None:
    assert _names.parse_endpoint(text) == parsed


@pytest.mark.parametrize(
    ("text", "valid"),
    [
        pytest.param("10.0.0.0/8", True, id="valid"),
        pytest.param("10.0.0.1/8", False, id="host bits"),
        pytest.param("10.0.0.0", False, id="no prefix"),
        pytest.param("fd00::/64", False, id="IPv6"),
        pytest.param("pods", False, id="word"),
    ],
)
def test_network(text: str, valid: bool) -> None:
    assert (_names.parse_ipv4_network(text) is not None) is valid


@pytest.mark.parametrize(
    ("path", "valid"),
    [
        pytest.param("/opt/quorate", True, id="valid"),
        pytest.param("/", False, id="root"),
        pytest.param("opt", False, id="relative"),
        pytest.param("/opt/../etc", False, id="parent"),
        pytest.param("/opt/.x", False, id="hidden"),
        pytest.param("/opt/", False, id="slash last"),
        pytest.param("/opt/a b", False, id="space"),
        pytest.param("/opt\n", False, id="newline"),
    ],
)
def test_is_path(path: str, valid: bool) -> None:
    assert _names.is_path(path) is valid


@pytest.mark.parametrize(
    ("taint", "valid"),
    [
        pytest.param("gpu=yes:NoSchedule", True, id="value"),
        pytest.param("example.com/gpu:NoExecute", True, id="no value"),
        pytest.param("gpu", False, id="no effect"),
        pytest.param("gpu:Never", False, id="unknown effect"),
        pytest.param("a b:NoSchedule", False, id="space"),
        pytest.param("gpu=-x:NoSchedule", False, id="value"),
    ],
)
def test_taint(taint: str, valid: bool) -> None:
    assert (_names.check_taint(taint) == "") is valid


@pytest.mark.parametrize(
    ("key", "value", "valid"),
    [
        pytest.param("disk", "ssd", True, id="valid"),
        pytest.param("example.com/disk", "", True, id="prefix, empty value"),
        pytest.param("/disk", "ssd", False, id="empty prefix"),
        pytest.param("Example.com/disk", "ssd", False, id="upper case prefix"),
        pytest.param("disk", "a b", False, id="space in value"),
        pytest.param("d" * 64, "ssd", False, id="long key"),
    ],
)
def test_label(key: str, value: str, valid: bool) -> None:
    assert (_names.check_label_key(key) + _names.check_label_value(value) == "") is valid


@pytest.mark.parametrize(
    ("one", "other", "steps"),
    [
        pytest.param("etcd", "etcd", 0, id="same"),
        pytest.param("ectd", "etcd", 1, id="swapped"),
        pytest.param("worker", "workers", 1, id="added"),
        pytest.param("maasters", "masters", 1, id="dropped"),
        pytest.param("nasters", "masters", 1, id="replaced"),
        pytest.param("", "abc", 3, id="empty"),
    ],
)
def test_distance(one: str, other: str, steps: int) -> None:
    assert {_names.count_edits(*pair) for pair in ((one, other), (other, one))} == {steps}


@pytest.mark.parametrize(
    ("name", "closest"),
    [
        pytest.param("master", "masters", id="singular"),
        pytest.param("wrokers", "workers", id="swapped"),
        pytest.param("ectd", "etcd", id="short"),
        pytest.param("etc", "etcd", id="short, a letter missing"),
        pytest.param("web", "", id="no similar name"),
        pytest.param("workers_gpu", "", id="longer name that starts with a group name"),
    ],
)
def test_closest(name: str, closest: str) -> None:
    assert _names.find_closest_name(name, ("masters", "workers", "etcd")) == closest
