"""What make new-version reads from Kubernetes, and what it tells a maintainer. tests/integration/new_version has its trial of the binaries."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from lab.process import LabError
from tests.new_version import __main__ as command
from tests.new_version import table

NEWEST, NEXT = _version.NEWEST.packages, _version.NEXT_MINOR["kubernetes"]
DEPENDENCIES = """
dependencies:
  - {name: "coredns-kube-up", version: 1.0.0}
  - {name: "coredns-kubeadm", version: 1.15.0}
  - {name: "etcd", version: 3.7.3}
  - {name: "registry.k8s.io/pause", version: 3.10}
"""


def test_versions_of_upstream() -> None:
    assert table.of_upstream(DEPENDENCIES) == {"etcd": "3.7.3", "coredns": "1.15.0", "pause": "3.10"}


def test_renamed_dependency_is_an_error() -> None:
    with pytest.raises(_version.VersionError, match="has no coredns-kubeadm"):
        table.of_upstream(DEPENDENCIES.replace("kubeadm", "other"))


def test_a_new_minor_version_takes_no_package_back() -> None:
    chosen = table.chosen(f"{NEXT}.0", {"etcd": "3.7.0", "coredns": "1.100.0"})
    assert chosen == {"kubernetes": f"{NEXT}.0", "etcd": NEWEST["etcd"], "coredns": "1.100.0"}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        pytest.param({}, [], id="defaults"),
        pytest.param(
            {"kubernetes": f"{_version.parse(NEWEST['kubernetes']).minor_version}.100"}, ["kubernetes gets"], id="patch"
        ),
        pytest.param(
            {"kubernetes": f"{NEXT}.0"},
            ["KUBERNETES", "kubernetes gets", "etcd gets", "coredns gets", "crio gets"],
            id="minor",
        ),
        pytest.param(
            {"etcd": f"{_version.NEXT_MINOR['etcd']}.0"}, ["etcd gets", "ETCD_SUPPORTED"], id="minor version of etcd"
        ),
        pytest.param(
            {"coredns": "1.100.0"}, ["coredns gets", "coredns:v1.100.0 to IMAGES"], id="image without a digest"
        ),
    ],
)
def test_edits(changes: dict[str, str], expected: list[str]) -> None:
    edits = table.edits({**{name: NEWEST[name] for name in ("kubernetes", "etcd", "coredns")}, **changes})
    assert [words in edit for words, edit in zip(expected, edits, strict=True)] == [True] * len(expected), edits


@pytest.mark.parametrize(
    ("build", "is_reachable", "added"), [(False, True, True), (False, False, False), (True, True, False)]
)
def test_checksums_are_added_or_left_for_later(
    monkeypatch: pytest.MonkeyPatch, build: bool, is_reachable: bool, added: bool
) -> None:
    calls: list[list[str]] = []
    monkeypatch.setattr(command._web, "is_available", lambda _url, **_options: is_reachable)
    monkeypatch.setattr(command.digests, "main", calls.append)
    left = command.add_checksums({"kubernetes": "1.38.0"}, build=build)
    assert (calls, len(left)) == (([["kubernetes=1.38.0"]], 0) if added else ([], 1))


def test_checksums_that_differ_stop_the_command(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(command._web, "is_available", lambda _url, **_options: True)
    monkeypatch.setattr(command.digests, "main", lambda _names: "they differ")
    with pytest.raises(LabError, match="they differ"):
        command.add_checksums({"kubernetes": "1.38.0"}, build=False)
