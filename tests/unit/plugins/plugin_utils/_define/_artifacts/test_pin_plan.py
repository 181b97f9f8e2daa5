"""Which releases the playbook pin asks for, and which it refuses."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.filter.artifact_packages import artifact_packages
from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _pin_plan, _signatures
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins

A = "a" * 64
VERSIONS = {**_version.DEFAULT.packages, "etcd": "3.7.9", "runc": "1.5.9", "pause": "3.99"}
EXTRA = {
    "tool": {"version": "7", "url": "https://example.com/{version}", "files": {"tool": {}}},
    "local": {"version": "1", "files": {"a": {}}},
}


def named(*names, **extra):
    return _pin_plan.parse_releases(
        names, catalogue=artifact_packages({**EXTRA, **extra}), versions=VERSIONS, architectures=["amd64"]
    )


def test_names() -> None:
    found = named(
        "kubernetes=v1.36.9", "kubernetes=1.38.0-rc.0", "runc", " runc = 1.5.9", "pause=3.11", "tool", "tool=edge"
    )
    assert list(map(str, found)) == [
        "kubernetes 1.36.9",
        "kubernetes 1.38.0-rc.0",
        "runc 1.5.9",
        "pause 3.11",
        "tool 7",
        "tool edge",
    ]


@pytest.mark.parametrize(
    ("name", "message"),
    [
        ("1.37.4", "names no package"),
        ("kubelet=1.37.4", "names no package"),
        ("kubernetes=", "no complete version"),
        ("kubernetes=1.37", "no complete version"),
        ("kubernetes=latest", "no complete version"),
        ("coredns=1.2.3/../../x", "no complete version"),
        ("tool=../x", "cannot be a part of a path"),
        ("local", "has no address"),
    ],
)
def test_wrong_name(name, message) -> None:
    with pytest.raises(ArtifactError, match=message):
        named("runc", name)


LISTED = {"runc/1.5.9/amd64/runc.amd64": A, "etcd/3.7.9/amd64/etcd-v3.7.9-linux-amd64.tar.gz": A}


@pytest.mark.parametrize(
    ("known", "source", "kinds", "wanted"),
    [
        pytest.param({}, "official", "etcd containerd node", "etcd runc pause", id="nothing is known"),
        pytest.param({}, "official", "etcd", "etcd", id="only what hosts need"),
        pytest.param({"official": LISTED}, "official", "etcd containerd", "", id="in the collection"),
        pytest.param({"official": LISTED}, "mirror", "etcd containerd", "etcd", id="a mirror has no archives"),
        pytest.param(
            {"official": LISTED}, "directory", "etcd containerd", "etcd runc", id="a directory may have other builds"
        ),
        pytest.param(
            {"lock": {"runc/1.5.9/amd64/runc": A, "pause/3.99/registry/manifest": A}},
            "official",
            "containerd node",
            "",
            id="pinned",
        ),
        pytest.param(
            {"lock": {"runc/1.5.9/arm64/runc": A, "etcd/3.7.9/amd64/etcd": A}},
            "official",
            "etcd containerd",
            "etcd runc",
            id="in part",
        ),
    ],
)
def test_missing(known, source, kinds, wanted) -> None:
    pins = _pins.Pins(**{"official": {}, "lock": {}, **known}, lock_file="", accepted=())
    catalogue = {name: artifact_packages({})[name] for name in ("etcd", "runc", "coredns", "pause")}
    found = _pin_plan.find_unpinned_releases(
        pins, catalogue=catalogue, versions=VERSIONS, architectures=["amd64"], kinds=kinds.split(), source=source
    )
    assert [one.package for one in found] == wanted.split()


@pytest.mark.parametrize(
    ("name", "extra", "policy", "signature", "refusal"),
    [
        ("runc", {}, "required", "verified", ""),
        ("runc", {}, "skip", "skipped", ""),
        ("runc", {"official": False}, "available", "unsigned", ""),
        (
            "runc",
            {"checksum": "http://user:secret@example.com/sums"},
            "available",
            "verified",
            ": http://example.com/sums does not use HTTPS",
        ),
        ("kubernetes", {}, "available", "no_tool", ""),
        ("kubernetes", {}, "required", "no_tool", "but cosign is not installed. Install cosign"),
        ("pause", {}, "available", "no_tool", ""),
        ("kube_network_policies", {"url": "https://example.com/netpol.tgz"}, "available", "unsigned", ""),
        ("etcd", {}, "available", "unsigned", ""),
        ("etcd", {}, "required", "unsigned", "but no signature is known"),
    ],
)
def test_signatures_with_only_gpgv(name, extra, policy, signature, refusal) -> None:
    [release] = named(name, **{name: extra})
    assert release.decide_signature(policy, ["gpgv"]) == signature
    found = "".join(_pin_plan.find_problems([release], policy=policy, tools=["gpgv"]))
    assert refusal in found if refusal else not found


def test_each_signer_applies_to_its_package() -> None:
    assert {one.package: one.signer for one in named(*_signatures.SIGNERS)} == _signatures.SIGNERS


def test_only_manifests_are_digests_of_images() -> None:
    lock = {"pause/3.99/registry/manifest": A, "pause/3.98/amd64/pause.tar": A, "other": A}
    assert _pins.select_image_digests(lock) == {("pause", "3.99"): f"sha256:{A}"}


def test_package_of_the_user_may_have_the_name_of_an_addon() -> None:
    found = named("traefik", "traefik=2.0.1", traefik=EXTRA["tool"])
    assert [(one.key, one.url, one.mode) for release in found for (one,) in release.downloads] == [
        (f"traefik/{version}/amd64/tool", f"https://example.com/{version}", "0755") for version in ("7", "2.0.1")
    ]
