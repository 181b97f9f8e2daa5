# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Artifacts that each host needs, and what is missing on it."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import (
    Artifact,
    ArtifactError,
    ArtifactTarget,
    PinnedArtifact,
    Symlink,
)

CATALOGUE = _component_table.build_artifact_table()
VERSIONS = _version.DEFAULT.packages
MASTER = {
    "kubernetes/kube-apiserver",
    "kubernetes/kube-controller-manager",
    "kubernetes/kube-scheduler",
    "kubernetes/kubectl",
}
ETCD = {"etcd/etcd", "etcd/etcdctl", "etcd/etcdutl"}
NODE = {
    "kubernetes/kubelet",
    "kubernetes/kube-proxy",
    "flannel/flanneld",
    "flannel_cni/flannel",
    *(f"cni_plugins/{file}" for file in ("bridge", "firewall", "host-local", "loopback", "portmap")),
}
CONTAINERD = {"containerd/containerd", "containerd/containerd-shim-runc-v2", "containerd/ctr", "runc/runc"}
CRIO = {f"crio/{file}" for file in ("conmon", "crictl", "crio", "crun", "pinns")}
DOCKER = {
    *(f"docker/{file}" for file in ("containerd", "containerd-shim-runc-v2", "docker", "dockerd", "runc")),
    "cri_dockerd/cri-dockerd",
}
IMAGES = {"pause/pause.tar", "coredns/coredns.tar"}
METRICS_SERVER = {"metrics_server/metrics_server.tar"}
ETCD_FILE = Artifact(
    package="etcd",
    version="3.7.3",
    architecture="amd64",
    file="etcd",
    folder="/opt/quorate/etcd/3.7.3",
    mode="0755",
    url="",
    member="",
    checksum="",
    linked=False,
)
A, B = "a" * 64, "b" * 64


def target(*kinds: str, **changes: Any) -> ArtifactTarget:
    complete = ArtifactTarget(
        kinds=frozenset(kinds), versions=VERSIONS, architecture="amd64", destination="/opt/quorate", images=False
    )
    return dataclasses.replace(complete, **changes)


@pytest.mark.parametrize(
    ("kinds", "images", "expected"),
    [
        pytest.param(["etcd"], True, ETCD, id="external etcd gets no images"),
        pytest.param(["master", "node"], False, MASTER | NODE, id="master of an external etcd"),
        pytest.param(["etcd", "master", "node"], False, ETCD | MASTER | NODE, id="stacked master"),
        pytest.param(["worker", "node"], False, NODE, id="worker"),
        pytest.param(["worker", "node"], True, NODE | IMAGES, id="worker with images"),
        pytest.param(
            ["master", "node", "metrics_server"],
            True,
            MASTER | NODE | IMAGES | METRICS_SERVER,
            id="master with metrics-server",
        ),
        pytest.param(["node", "containerd"], False, NODE | CONTAINERD, id="worker with containerd"),
        pytest.param(["node", "crio"], False, NODE | CRIO, id="worker with CRI-O"),
        pytest.param(["node", "docker"], False, NODE | DOCKER, id="worker with Docker"),
        pytest.param([], True, set(), id="no kinds"),
    ],
)
def test_hosts_get_the_artifacts_of_their_kinds(kinds: list[str], images: bool, expected: set[str]) -> None:
    names = {
        f"{artifact.package}/{artifact.file}"
        for artifact in _plan.expand_catalogue(CATALOGUE, target(*kinds, images=images))
    }
    assert expected <= names
    assert not names & (ETCD | MASTER | NODE | CONTAINERD | CRIO | DOCKER | IMAGES | METRICS_SERVER) - expected


def test_static_containerd_has_the_same_paths_and_its_own_keys() -> None:
    package = {"containerd": CATALOGUE["containerd"]}
    usual, static = (
        _plan.expand_catalogue(package, target("containerd", *more)) for more in ([], ["static_containerd"])
    )
    assert [one.path for one in static] == [one.path for one in usual]
    assert [one.key for one in static] == [f"{one.key}.static" for one in usual]
    assert {"-static-" in one.url and "-static-" in one.checksum for one in static} == {True}
    assert set(_plan.expand_catalogue(package, target(kinds=None))) == {*usual, *static}
    assert _plan.expand_catalogue(package, target("crio", "static_containerd")) == ()


def test_without_kinds_all_artifacts_are_selected() -> None:
    artifacts = _plan.expand_catalogue(CATALOGUE, target(kinds=None, images=True, control_node=True))
    assert {f"{artifact.package}/{artifact.file}" for artifact in artifacts} == {
        f"{name}/{file}" for name, package in CATALOGUE.items() for file in package["files"]
    }


@pytest.mark.parametrize(("architecture", "machine"), [("amd64", "x86_64"), ("arm64", "aarch64")])
def test_catalogue_addresses(architecture: str, machine: str) -> None:
    for artifact in _plan.expand_catalogue(CATALOGUE, target(kinds=None, architecture=architecture)):
        assert artifact.url.startswith("https://")
        # An image has all architectures.
        is_image = "/manifests/" in artifact.url
        assert architecture in artifact.url or machine in artifact.url or is_image
        assert artifact.version in artifact.url
        assert "{" not in artifact.url + artifact.member + artifact.checksum
        assert bool(artifact.member) == (artifact.url.endswith(("gz", "tgz")) or is_image)


@pytest.mark.parametrize(("given", "architecture"), [("x86_64", "amd64"), ("aarch64", "arm64"), ("arm64", "arm64")])
def test_kernel_names_of_architectures(given: str, architecture: str) -> None:
    assert {
        artifact.architecture for artifact in _plan.expand_catalogue(CATALOGUE, target("etcd", architecture=given))
    } == {architecture}


def test_all_fields_of_an_artifact() -> None:
    package = {
        "url": "https://h/{version}/{architecture}.tgz",
        "member": "{package}/{file}",
        "checksum": "https://h/sums",
        "files": {"f": None},
    }
    (artifact,) = _plan.expand_catalogue({"p": package}, target(versions={"p": "1.2"}))
    assert artifact == Artifact(
        package="p",
        version="1.2",
        architecture="amd64",
        file="f",
        folder="/opt/quorate/p/1.2",
        mode="0755",
        url="https://h/1.2/amd64.tgz",
        member="p/f",
        checksum="https://h/sums",
        linked=False,
    )
    assert artifact.key == "p/1.2/amd64/f"
    assert artifact.path == "/opt/quorate/p/1.2/f"


def test_files_can_override_settings_of_their_package() -> None:
    package = {
        "version": 7,
        "url": "https://h/{file}",
        "files": {"f": {"url": "https://other/{file}", "mode": "0700", "link": True}},
    }
    (artifact,) = _plan.expand_catalogue({"p": package}, target())
    assert (artifact.url, artifact.mode, artifact.linked, artifact.version) == ("https://other/f", "0700", True, "7")


def test_images_are_not_executable() -> None:
    (artifact,) = _plan.expand_catalogue(
        {"p": {"version": "1", "image": True, "files": {"p.tar": {}}}}, target(images=True)
    )
    assert artifact.mode == "0644"


@pytest.mark.parametrize(
    ("packages", "changes", "message"),
    [
        pytest.param(
            {},
            {"architecture": "riscv64"},
            "riscv64, but there are artifacts for amd64 and arm64",
            id="unsupported architecture",
        ),
        pytest.param({}, {"architecture": ""}, "architecture is not known. Run host_facts", id="no architecture"),
        pytest.param({"p": {"files": {"f": {}}}}, {}, "package p has no version", id="no version"),
        pytest.param(
            {"p": {"version": "../1", "files": {"f": {}}}},
            {},
            "'../1', which cannot be a part",
            id="version with a path",
        ),
        pytest.param(
            {"p": {"version": "1", "files": {"a/b": {}}}}, {}, "'a/b', which cannot be a part", id="file with a slash"
        ),
        pytest.param(
            {"p": {"version": "1", "files": {"a\n": {}}}}, {}, "which cannot be a part", id="file with a newline"
        ),
        pytest.param(
            {"p": {"version": "1", "url": "h/{arch}", "files": {"f": {}}}},
            {},
            "unknown part {arch}. Known: package",
            id="unknown placeholder",
        ),
    ],
)
def test_invalid_definitions(packages: dict[str, Any], changes: dict[str, Any], message: str) -> None:
    with pytest.raises(ArtifactError) as error:
        _plan.expand_catalogue(packages, target(**changes))
    assert message in str(error.value)


def test_error_contains_all_problems() -> None:
    with pytest.raises(ArtifactError) as error:
        _plan.expand_catalogue({"p": {"files": {"f": {}}}, "q": {"files": {"f": {}}}}, target())
    assert "package p" in str(error.value)
    assert "package q" in str(error.value)


def pinned(digest: str = A, size: int = 24_600_000) -> PinnedArtifact:
    return PinnedArtifact(artifact=ETCD_FILE, digest=digest, source="/s", size=size)


@pytest.mark.parametrize(
    ("digest", "observed", "is_missing"),
    [
        pytest.param(A, {ETCD_FILE.path: A}, False, id="installed"),
        pytest.param(A, {}, True, id="absent"),
        pytest.param(A, {ETCD_FILE.path: B}, True, id="changed"),
        pytest.param(A, {ETCD_FILE.path: f"{A} 0644 root"}, True, id="not executable"),
        pytest.param("", {}, True, id="unknown digest"),
    ],
)
def test_missing(digest: str, observed: dict[str, str], is_missing: bool) -> None:
    assert bool(_plan.find_missing_files([pinned(digest)], observed)) == is_missing


LINK = Symlink("/usr/local/bin/etcd", ETCD_FILE.path)


@pytest.mark.parametrize(
    ("state", "is_missing"),
    [
        pytest.param(None, True, id="absent"),
        pytest.param(f"link:{ETCD_FILE.path}", False, id="up to date"),
        pytest.param("link:/opt/quorate/etcd/3.6.16/etcd", True, id="link to another version"),
        pytest.param("link:/opt/quorate2/etcd", False, id="link to elsewhere"),
        pytest.param("other", False, id="file of a user"),
    ],
)
def test_missing_links(state: str | None, is_missing: bool) -> None:
    observed = {LINK.path: state} if state else {}
    assert bool(_plan.find_missing_links([LINK], observed, "/opt/quorate")) == is_missing


def test_only_linked_artifacts_get_a_link() -> None:
    linked = dataclasses.replace(ETCD_FILE, linked=True, file="etcdctl")
    assert _plan.list_links([ETCD_FILE, linked], "/usr/local/bin") == (
        Symlink("/usr/local/bin/etcdctl", "/opt/quorate/etcd/3.7.3/etcdctl"),
    )
    assert _plan.list_links([linked], "") == ()


def test_plugins_of_cni_get_a_link_where_addons_look() -> None:
    plugin = dataclasses.replace(ETCD_FILE, package="cni_plugins", file="bridge", linked=True)
    assert _plan.list_links([plugin], "/usr/local/bin") == (Symlink("/opt/cni/bin/bridge", plugin.path),)


@pytest.mark.parametrize(
    ("entry", "observed", "line"),
    [
        pytest.param(pinned(), {}, "+ /opt/quorate/etcd/3.7.3/etcd (sha256 aaaaaaaaaaaa..., 25 MB)", id="new file"),
        pytest.param(
            pinned(),
            {ETCD_FILE.path: B},
            "~ /opt/quorate/etcd/3.7.3/etcd (sha256 aaaaaaaaaaaa..., 25 MB)",
            id="changed file",
        ),
        pytest.param(pinned(size=0), {}, "+ /opt/quorate/etcd/3.7.3/etcd (sha256 aaaaaaaaaaaa...)", id="unknown size"),
        pytest.param(
            pinned("", 1),
            {},
            "+ /opt/quorate/etcd/3.7.3/etcd (sha256 not known before the download, 1 MB)",
            id="unknown digest",
        ),
    ],
)
def test_plan_of_a_file(entry: PinnedArtifact, observed: dict[str, str], line: str) -> None:
    assert _plan.describe_changes([entry], [], observed) == [line]


def test_plan_of_a_link() -> None:
    assert _plan.describe_changes([], [LINK], {}) == [f"+ {LINK.path} -> {LINK.target}"]
    assert _plan.describe_changes([], [LINK], {LINK.path: "link:/opt/quorate/x"}) == [f"~ {LINK.path} -> {LINK.target}"]


@pytest.mark.parametrize(("free", "short"), [(100_000_000, True), (163_999_999, True), (164_000_000, False)])
def test_shortage_of_space(free: int, short: bool) -> None:
    problem = _plan.describe_space_shortage(path="/opt", free=free, needed=100_000_000)
    assert bool(problem) == short
    assert problem is None or "/opt has 1" in problem


@pytest.mark.parametrize(
    ("settings", "is_folder", "expected"),
    [
        pytest.param({"source": "official"}, False, [], id="official"),
        pytest.param({"source": "directory", "directory": "/srv"}, True, [], id="folder"),
        pytest.param(
            {"source": "directory", "directory": "/srv"},
            False,
            ['artifacts_directory "/srv" is not a directory'],
            id="no directory",
        ),
        pytest.param(
            {"source": "directory"}, True, ["artifacts_directory (not set) is not a directory"], id="directory not set"
        ),
        pytest.param({"source": "mirror", "mirror": "https://a"}, False, [], id="mirror"),
        pytest.param(
            {"source": "mirror", "mirror": "a.example.com"},
            False,
            ['artifacts_mirror "a.example.com" is not a URL'],
            id="no URL",
        ),
    ],
)
def test_source_problems(settings: dict[str, Any], is_folder: bool, expected: list[str]) -> None:
    problems = list(_plan.find_source_problems({"mirror": "", "directory": None, **settings}, is_folder=is_folder))
    assert len(problems) == len(expected), problems
    assert all(problem.startswith(start) and solution for (problem, solution), start in zip(problems, expected))
