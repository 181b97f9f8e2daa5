"""The next minor version of Kubernetes or etcd, which a user can try."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._preflight import _upgrade
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions import _version_checks

from ..test_topology import fact, inventory

KUBERNETES, ETCD = _version.NEXT_MINOR["kubernetes"], _version.NEXT_MINOR["etcd"]
LATER = f"1.{int(KUBERNETES.partition('.')[2]) + 1}"
BOTH = {"cluster_version": f"{KUBERNETES}.0-rc.0", "cluster_versions": {"etcd": f"{ETCD}.0"}}
OF_KUBERNETES, OF_ETCD = f"kubernetes={KUBERNETES}", f"etcd={ETCD}"


@pytest.mark.parametrize(
    ("settings", "accepted", "missing", "warned"),
    [
        pytest.param({}, [], [], [], id="defaults"),
        pytest.param({}, [OF_KUBERNETES, "kubernetes=1.30"], [], [], id="entries that are not needed"),
        pytest.param(BOTH, [], [OF_KUBERNETES, OF_ETCD], [], id="not accepted"),
        pytest.param(BOTH, [OF_KUBERNETES], [OF_ETCD], ["Kubernetes"], id="only Kubernetes"),
        pytest.param(BOTH, [OF_ETCD, f"kubernetes={LATER}"], [OF_KUBERNETES], ["etcd"], id="another minor version"),
        pytest.param(BOTH, [OF_ETCD, OF_KUBERNETES], [], ["Kubernetes", "etcd"], id="both"),
    ],
)
def test_accepting_one_version_accepts_no_other(
    settings: dict[str, Any], accepted: list[str], missing: list[str], warned: list[str]
) -> None:
    cluster = inventory(**settings, cluster_accept_unsupported=accepted)
    remedies = [problem.remedy.rpartition(", ")[2] for problem in _version_checks.find_problems(cluster)]
    assert remedies == [f"add {entry} to cluster_accept_unsupported" for entry in missing]
    assert [warning.split()[0] for warning in _version_checks.find_warnings(cluster)] == warned


def test_later_minor_versions_cannot_be_accepted() -> None:
    cluster = inventory(cluster_version=f"{LATER}.0", cluster_accept_unsupported=[OF_KUBERNETES, f"kubernetes={LATER}"])
    (problem,) = _version_checks.find_problems(cluster)
    assert f"Kubernetes {LATER} is not known" in problem.what


def test_other_packages_have_the_newest_defaults() -> None:
    versions = fact(cluster_version=f"{KUBERNETES}.0", cluster_accept_unsupported=[OF_KUBERNETES])["versions"]
    assert versions == {**_version.NEWEST.packages, "kubernetes": f"{KUBERNETES}.0"}


@pytest.mark.parametrize("minor", _version.DEFAULT_VERSIONS)
def test_only_the_newest_release_can_be_upgraded_to_it(minor: str) -> None:
    release = _version.DEFAULT_VERSIONS[minor]
    running = {"m1": {"kube-apiserver": release.kubernetes, "etcd": release.etcd}}
    found = _upgrade.check_version_rules(running, kubernetes=f"{KUBERNETES}.0-rc.0", etcd=f"{ETCD}.0")
    assert (found == []) is (release == _version.NEWEST)
    assert all("skips a minor version" in line for line in found)


@pytest.mark.parametrize(
    ("entry", "addons", "is_refused"),
    [
        pytest.param({"version": "2", "files": {"traefik": {}}}, ["ingress"], True, id="own package, and its add-on"),
        pytest.param(
            {"version": "2", "files": {"traefik": {}}}, ["storage"], False, id="own package, and another add-on"
        ),
        pytest.param({"url": "https://example.com/traefik.tar"}, ["ingress"], False, id="another address"),
    ],
)
def test_package_with_the_name_of_an_addon(entry: dict[str, Any], addons: list[str], is_refused: bool) -> None:
    found = {
        one.what
        for one in _version_checks.check_package_names(inventory(artifacts_extra={"traefik": entry}), addons=addons)
    }
    assert (
        list(found) == ["artifacts_extra has its own package traefik, but addons_ingress needs this name"] * is_refused
    )
