"""The versions and the images that a bundle has."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _bundle_needs
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _further_images
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _versions

OLD, NEW = (_component_table.versions(minor) for minor in ("1.36", "1.37"))


def found(package, *, named, recorded, further=(), pinned=()):
    topology = {
        "versions": _versions.choose(named=named, recorded=recorded),
        "upgrade_versions": _versions.choose(named=named, recorded=recorded, renewed=_version.PACKAGES),
        "recorded_versions": recorded,
        "named_versions": list(named),
    }
    return {versions[package] for versions in _bundle_needs.list_version_sets(topology, further, pinned=pinned)}


@pytest.mark.parametrize(
    ("package", "named", "recorded", "further", "expected"),
    [
        pytest.param("runc", {}, {}, [], {NEW["runc"]}, id="new cluster"),
        pytest.param("runc", {}, {"runc": "1.4.0"}, [], {"1.4.0", NEW["runc"]}, id="updated collection"),
        pytest.param("runc", {"runc": "1.4.1"}, {"runc": "1.4.0"}, [], {"1.4.0", "1.4.1"}, id="named"),
        pytest.param(
            "etcd", {"kubernetes": NEW["kubernetes"]}, OLD, [], {OLD["etcd"], NEW["etcd"]}, id="raised minor version"
        ),
        pytest.param("coredns", {}, OLD, [], {OLD["coredns"]}, id="no minor version unasked"),
        pytest.param("coredns", {}, OLD, [NEW["kubernetes"]], {OLD["coredns"], NEW["coredns"]}, id="further version"),
        pytest.param(
            "etcd",
            {"etcd": OLD["etcd"]},
            OLD,
            [NEW["kubernetes"]],
            {OLD["etcd"]},
            id="further version keeps what is named",
        ),
    ],
)
def test_versions(package, named, recorded, further, expected):
    assert found(package, named=named, recorded=recorded, further=further) == expected


def test_cluster_without_a_record_gets_the_versions_that_its_release_installed():
    given = {"named": {"kubernetes": "1.37.1"}, "recorded": {}}
    assert found("runc", **given, pinned=["runc/1.5.2/amd64/runc"]) == {"1.5.2", NEW["runc"]}
    assert found("runc", **given, pinned=["runc/1.3.4/amd64/runc"]) == {"1.3.4", NEW["runc"]}
    assert found("runc", **given, pinned=["etcd/3.7.3/amd64/etcd"]) == {NEW["runc"]}


def test_unknown_minor_version_is_refused():
    with pytest.raises(ArtifactError, match=r"bundle_versions: Kubernetes 1\.99"):
        found("runc", named={}, recorded={}, further=["1.99.0"])


@pytest.mark.parametrize(
    ("tagged", "expected"),
    [
        ("nginx:1", "docker.io/library/nginx:1"),
        ("shop/web:1", "docker.io/shop/web:1"),
        ("a.example/web:1", "a.example/web:1"),
    ],
)
def test_image_for_a_registry_has_its_full_name(tagged, expected):
    assert _bundle_needs.Image(tagged, tagged).directory == f"images/{expected}"


def test_each_image_has_its_own_package():
    assert len(_further_images.build_packages(["a/web:1", "b/web:1", "a/web:2", "a/web:1"])) == 3
