"""Supported combinations and upgrades of Kubernetes and etcd versions."""

from __future__ import annotations

import itertools

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._version import parse


def versions(*texts: str) -> list[_version.Version]:
    return [parse(text) for text in texts]


@pytest.mark.parametrize("text", ["1.37.1", "v1.37.1", "1.37.0-rc.1", "3.5.26", "0.0.0"])
def test_parse(text: str) -> None:
    assert str(parse(text)) == text.lstrip("v")


@pytest.mark.parametrize(
    "text",
    ["", "1.37", "1", "1.37.x", "1.37.1 ", "1.37.1\n", "vv1.37.1", "1.037.1", "latest", "1.37.1/../x", "1.3\u0667.1"],
)
def test_invalid_versions(text: str) -> None:
    with pytest.raises(_version.VersionError, match="is not a version"):
        parse(text)


def test_order_of_versions() -> None:
    order = [
        "1.9.9",
        "1.36.4",
        "1.37.0-alpha.2",
        "1.37.0-alpha.10",
        "1.37.0-rc.1",
        "1.37.0",
        "1.37.2",
        "1.37.10",
        "2.0.0",
    ]
    for low, high in itertools.combinations(versions(*order), 2):
        assert low < high
        assert low <= high
        assert not high < low
    assert sorted(versions(*reversed(order))) == versions(*order)


@pytest.mark.parametrize("minor_version", sorted(_version.DEFAULT_VERSIONS))
def test_each_release_is_complete_and_has_a_supported_etcd(minor_version: str) -> None:
    release = _version.DEFAULT_VERSIONS[minor_version]
    kubernetes = parse(release.kubernetes)
    assert kubernetes.minor_version == minor_version
    assert set(release.packages) == set(_version.PACKAGES)
    assert all(_version.PACKAGE.fullmatch(version) for version in release.packages.values())
    assert _version.check_etcd_version(kubernetes=kubernetes, etcd=parse(release.etcd)) == ""


@pytest.mark.parametrize(("older", "newer"), [("1.35", "1.36"), ("1.36", "1.37")])
def test_each_release_can_be_upgraded_to_the_next(older: str, newer: str) -> None:
    old, new = _version.DEFAULT_VERSIONS[older], _version.DEFAULT_VERSIONS[newer]
    assert _version.check_kubernetes_upgrade(current=parse(old.kubernetes), target=parse(new.kubernetes)) == ""
    assert _version.check_etcd_upgrade(current=parse(old.etcd), target=parse(new.etcd)) == ""
    # etcd is upgraded first, so the old API servers must support the new etcd.
    assert _version.check_etcd_version(kubernetes=parse(old.kubernetes), etcd=parse(new.etcd)) == ""


def test_package_versions_can_be_overridden() -> None:
    result = _version.resolve_package_versions(parse("1.36.9"), {"runc": "1.1.5"})
    assert result["kubernetes"] == "1.36.9"
    assert result["etcd"] == _version.DEFAULT_VERSIONS["1.36"].etcd
    assert result["runc"] == "1.1.5"


def test_unknown_release_names_the_known_ones() -> None:
    with pytest.raises(_version.VersionError, match=r"1\.99 is not known; known are 1\.35, 1\.36, 1\.37"):
        _version.get_default_versions(parse("1.99.0"))


@pytest.mark.parametrize(
    ("kubernetes", "etcd", "reason"),
    [
        pytest.param("1.37.1", "3.7.3", "", id="default"),
        pytest.param("1.36.4", "3.7.3", "", id="next etcd before the API servers"),
        pytest.param("1.35.4", "3.6.4", "", id="old but supported"),
        pytest.param("1.35.4", "3.5.32", "too old", id="lacks flags that the collection sets"),
        pytest.param("1.35.4", "3.5.0", "lose data", id="loses data, 3.5.0"),
        pytest.param("1.35.4", "3.5.2", "lose data", id="loses data, 3.5.2"),
        pytest.param("1.35.4", "3.4.30", "not known", id="unknown, older"),
        pytest.param("1.37.1", "3.99.0", "not known", id="unknown, newer"),
    ],
)
def test_etcd_problem(kubernetes: str, etcd: str, reason: str) -> None:
    result = _version.check_etcd_version(kubernetes=parse(kubernetes), etcd=parse(etcd))
    assert reason in result
    assert bool(result) == bool(reason)


@pytest.mark.parametrize(
    ("current", "target", "problem", "advice"),
    [
        pytest.param("3.6.11", "3.7.3", "", "", id="3.6 to 3.7"),
        pytest.param("3.6.16", "3.7.3", "", "", id="3.6 to 3.7, later"),
        pytest.param("3.6.10", "3.7.3", "upgrade to 3.6.11", "3.6.11", id="3.6 to 3.7, below the minimum version"),
        pytest.param("3.5.32", "3.6.16", "", "", id="3.5 to 3.6"),
        pytest.param("3.5.31", "3.6.16", "", "3.5.32", id="3.5 to 3.6, below the recommended version"),
        pytest.param("3.5.26", "3.6.16", "", "3.5.32", id="3.5 to 3.6, minimum version"),
        pytest.param("3.5.25", "3.6.16", "upgrade to 3.5.32", "3.5.32", id="3.5 to 3.6, below the minimum version"),
        pytest.param("3.5.32", "3.7.3", "skips a minor version; upgrade to 3.6", "", id="3.5 to 3.7"),
        pytest.param("3.7.3", "3.6.16", "", "", id="minor downgrade"),
        pytest.param("3.7.3", "3.6.11", "", "", id="minor downgrade to the minimum version"),
        pytest.param(
            "3.7.3",
            "3.6.10",
            "3.6.11 is the first 3.6 that works with 3.7",
            "",
            id="minor downgrade below the minimum version",
        ),
        pytest.param("3.6.16", "3.5.32", "cannot be downgraded", "", id="minor downgrade that etcd does not support"),
        pytest.param("3.6.16", "3.6.11", "", "", id="patch downgrade"),
        pytest.param("3.6.11", "3.6.16", "", "", id="patch upgrade"),
        pytest.param("3.6.16", "3.6.16", "", "", id="same"),
        pytest.param("3.5.32", "3.5.1", "lose data", "", id="version that can lose data"),
        pytest.param("3.7.3", "3.8.0", "not known", "", id="unknown"),
    ],
)
def test_etcd_upgrade(current: str, target: str, problem: str, advice: str) -> None:
    found_problem = _version.check_etcd_upgrade(current=parse(current), target=parse(target))
    found_advice = _version.advise_etcd_upgrade(current=parse(current), target=parse(target))
    assert problem in found_problem
    assert bool(found_problem) == bool(problem)
    assert advice in found_advice
    assert bool(found_advice) == bool(advice)


@pytest.mark.parametrize(
    ("current", "target", "reason"),
    [
        pytest.param("1.36.4", "1.37.1", "", id="next minor version"),
        pytest.param("1.37.0", "1.37.1", "", id="patch upgrade"),
        pytest.param("1.37.1", "1.37.0", "", id="patch downgrade"),
        pytest.param("1.37.1", "1.37.1", "", id="same"),
        pytest.param("1.35.4", "1.37.1", "skips a minor version; upgrade to 1.36", id="two minor versions"),
        pytest.param("1.37.1", "1.36.4", "cannot be downgraded", id="minor downgrade"),
        pytest.param("1.37.1", "1.99.0", "not known", id="unknown"),
    ],
)
def test_upgrade_problem(current: str, target: str, reason: str) -> None:
    result = _version.check_kubernetes_upgrade(current=parse(current), target=parse(target))
    assert reason in result
    assert bool(result) == bool(reason)


@pytest.mark.parametrize(
    ("running", "valid"),
    [
        pytest.param((), True, id="none"),
        pytest.param(("1.36.4", "1.37.1", "1.36.4"), True, id="one minor version apart"),
        pytest.param(("1.35.4", "1.37.1", "1.36.4"), False, id="two minor versions apart"),
    ],
)
def test_api_servers(running: tuple[str, ...], valid: bool) -> None:
    assert (_version.check_api_server_skew(versions(*running)) == "") is valid


@pytest.mark.parametrize(
    ("kubelet", "servers", "reason"),
    [
        pytest.param("1.37.1", ("1.37.0",), "", id="newer patch"),
        pytest.param("1.34.0", ("1.37.0",), "", id="three minor versions older"),
        pytest.param("1.33.0", ("1.37.0",), "more than 3 minor versions older", id="four minor versions older"),
        pytest.param("1.37.0", ("1.37.0", "1.36.4"), "newer than API server 1.36.4", id="newer than one API server"),
        pytest.param("1.33.0", ("1.36.0", "1.37.0"), "older than API server 1.37.0", id="too old for one API server"),
    ],
)
def test_kubelet(kubelet: str, servers: tuple[str, ...], reason: str) -> None:
    result = _version.check_kubelet_skew(kubelet=parse(kubelet), api_servers=versions(*servers))
    assert reason in result
    assert bool(result) == bool(reason)


@pytest.mark.parametrize(
    ("proxy", "kubelet", "server", "valid"),
    [
        pytest.param("1.37.0", "1.37.0", "1.37.0", True, id="same"),
        pytest.param("1.37.0", "1.34.0", "1.37.0", True, id="three newer than its kubelet"),
        pytest.param("1.34.0", "1.37.0", "1.37.0", True, id="three older"),
        pytest.param("1.37.0", "1.33.0", "1.37.0", False, id="four newer than its kubelet"),
        pytest.param("1.37.0", "1.36.0", "1.36.0", False, id="newer than the API server"),
    ],
)
def test_proxy(proxy: str, kubelet: str, server: str, valid: bool) -> None:
    assert (
        _version.check_proxy_skew(proxy=parse(proxy), kubelet=parse(kubelet), api_servers=versions(server)) == ""
    ) is valid


@pytest.mark.parametrize(
    ("version", "servers", "valid"),
    [
        pytest.param("1.37.0", ("1.37.1",), True, id="same minor"),
        pytest.param("1.36.0", ("1.37.1", "1.36.4"), True, id="one minor version older"),
        pytest.param("1.35.0", ("1.37.1",), False, id="two minor versions older"),
        pytest.param("1.37.0", ("1.37.1", "1.36.4"), False, id="newer than one API server"),
    ],
)
def test_controller(version: str, servers: tuple[str, ...], valid: bool) -> None:
    result = _version.check_controller_skew("kube-scheduler", version=parse(version), api_servers=versions(*servers))
    assert (result == "") is valid
    assert valid or result.startswith("kube-scheduler 1.")


def test_major_versions_are_not_compared() -> None:
    with pytest.raises(_version.VersionError, match="major version differs"):
        parse("2.0.0").minors_ahead_of(parse("1.37.0"))
