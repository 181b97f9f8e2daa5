"""Which version each package gets, and what the record keeps."""

from __future__ import annotations

import itertools
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions

LOW, HIGH = (dict(_version.DEFAULT_VERSIONS[minor].packages) for minor in ("1.36", "1.37"))
ALL = _version.PACKAGES


def patch(version, number):
    return f"{version.rpartition('.')[0]}.{number}"


RUNNING = {"kubernetes": patch(LOW["kubernetes"], 0), "etcd": "3.6.11", "runc": "1.0.0", "crio": patch(LOW["crio"], 0)}
AHEAD = {"kubernetes": patch(LOW["kubernetes"], 99), "runc": "9.0.0"}
NEXT, BACK = ({"kubernetes": one["kubernetes"]} for one in (HIGH, LOW))


@pytest.mark.parametrize(
    ("named", "recorded", "renewed", "expected"),
    [
        pytest.param({}, {}, (), HIGH, id="new cluster"),
        pytest.param(BACK, {}, (), LOW, id="new cluster of a named version"),
        pytest.param({}, RUNNING, (), {**LOW, **RUNNING}, id="kept, and a package that is turned on gets its default"),
        pytest.param({"runc": "0.9.0"}, RUNNING, (), {**LOW, **RUNNING, "runc": "0.9.0"}, id="the inventory wins"),
        pytest.param({}, RUNNING, ALL, LOW, id="upgrade stays within the minor version"),
        pytest.param({"etcd": "3.6.11"}, RUNNING, ALL, {**LOW, "etcd": "3.6.11"}, id="a pin holds"),
        pytest.param({}, RUNNING, ["runc"], {**LOW, **RUNNING, "runc": LOW["runc"]}, id="one package"),
        pytest.param({}, AHEAD, ALL, {**LOW, **AHEAD}, id="upgrade does not go back"),
        pytest.param(NEXT, RUNNING, ALL, HIGH, id="next minor version"),
        pytest.param(
            NEXT, RUNNING, ["kubernetes"], {**HIGH, "etcd": "3.6.11", "runc": "1.0.0"}, id="only CRI-O has to follow"
        ),
        pytest.param(BACK, {**HIGH, "runc": "9.0.0"}, (), {**LOW, "runc": "9.0.0"}, id="an upgrade is given up"),
        pytest.param({}, {"later": "1.0.0"}, ALL, HIGH, id="package of a later collection"),
        pytest.param(
            {},
            {"kubernetes": "1.99.0"},
            ALL,
            {"kubernetes": "1.99.0"},
            id="unknown minor version is left to the checks",
        ),
    ],
)
def test_choose(named, recorded, renewed, expected):
    assert _versions.choose(named=named, recorded=recorded, renewed=renewed) == expected


BEFORE = {"kubernetes": "1.36.1", "etcd": "3.6.11", "coredns": "1.14.0", "runc": "1.0.0"}


@pytest.mark.parametrize(
    ("kubernetes", "masters", "members", "expected"),
    [
        pytest.param("1.37.0", [True, True], [True], set(BEFORE), id="all hosts"),
        pytest.param("1.36.2", [True, False], [True], set(BEFORE), id="a master is away"),
        pytest.param("1.37.0", [True, False], [True], {"runc"}, id="one master decides no minor version"),
        pytest.param("1.36.2", [False, False], [False], set(), id="a trial on workers"),
        pytest.param("1.36.2", [False, False], [True], {"etcd"}, id="members alone"),
        pytest.param("1.37.0", [True, True], [False], set(BEFORE) - {"etcd"}, id="masters alone"),
    ],
)
def test_lines_that_a_run_changes(kubernetes, masters, members, expected):
    chosen = {"kubernetes": kubernetes, "etcd": "3.7.0", "coredns": "1.15.0", "runc": "1.1.0", "docker": "29.0.0"}
    after = _versions.update_record({**BEFORE, "later": "1.0"}, chosen, masters=masters, members=members)
    assert after == {**BEFORE, "later": "1.0", **{package: chosen[package] for package in (*expected, "docker")}}


@pytest.mark.parametrize(
    ("said", "named", "expected"),
    [
        pytest.param([], "", _versions.LEGACY_DEFAULTS["1.37"], id="nobody answers"),
        pytest.param([], "1.35.9", _versions.LEGACY_DEFAULTS["1.35"], id="only the inventory"),
        pytest.param(
            [("kubernetes", "1.36.10"), ("kubernetes", "1.36.9"), ("runc", "1.3.4")],
            "1.37.1",
            {**_versions.LEGACY_DEFAULTS["1.36"], "kubernetes": "1.36.10", "runc": "1.3.4"},
            id="the newest that a host has",
        ),
        pytest.param(
            [("runc", "../1.0"), ("etcd", "3.6"), ("own", "1.0.0")],
            "",
            _versions.LEGACY_DEFAULTS["1.37"],
            id="nonsense",
        ),
    ],
)
def test_cluster_without_a_record(said, named, expected):
    assert _versions.infer_from_hosts(said, kubernetes=named) == expected


def test_former_defaults_can_still_be_installed():
    digests = (Path(__file__).parents[6] / "roles/artifacts/files/digests.txt").read_text(encoding="utf-8")
    former = {one for versions in _versions.LEGACY_DEFAULTS.values() for one in versions.items()}
    with_digest = {(package, version) for package, version in former if f" {package}/{version}/" in digests}
    images = {(package, version) for package, image in _version.IMAGES.items() for version in image.digests}
    # No release had digests of these.
    assert {package for package, _former in former - with_digest - images} <= {"crio", "flannel", "flannel_cni"}


def test_order():
    versions = [
        "1.9.0",
        "1.9.1-beta.2",
        "1.9.1-rc.2",
        "1.9.1-rc.10",
        "1.9.1",
        "1.9.1-flannel2",
        "1.9.1-flannel10",
        "1.10",
        "1.10.1",
    ]
    assert [
        pair
        for pair in itertools.pairwise(versions)
        if _versions.make_sort_key(pair[0]) >= _versions.make_sort_key(pair[1])
    ] == []


def test_record_is_read_as_it_was_written():
    assert _versions.parse(_versions.render({**HIGH, "later": "1.0"})) == {**HIGH, "later": "1.0"}


@pytest.mark.parametrize("text", ["runc", "runc latest", "kubernetes 1.37", "runc 1.5.2\nrunc 1.5.3", "<<<<<<< HEAD"])
def test_damaged_record(text):
    with pytest.raises(_record.RecordError, match=_versions.FILE):
        _versions.parse(text)


def test_used_packages_follow_the_kinds():
    assert _versions.list_used_packages([["etcd"]]) == ["etcd"]
    found = set(
        _versions.list_used_packages([["node", "worker", "crio", "own_network"], ["node", "docker", "own_network"]])
    )
    assert found == {"kubernetes", "coredns", "pause", "cni_plugins", "crio", "docker", "cri_dockerd", "cri_tools"}
