"""Updates of the list of official digests, with fake downloads."""

from __future__ import annotations

import json
from collections.abc import Mapping

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins
from tests.gate import digests

A, B, C = "a" * 64, "b" * 64, "c" * 64
RUNC = "https://github.com/opencontainers/runc/releases/download/v1.3.4/runc.sha256sum"
RUNC_RELEASE = "https://api.github.com/repos/opencontainers/runc/releases/tags/v1.3.4"
FLANNEL_RELEASE = "https://api.github.com/repos/flannel-io/flannel/releases/tags/v0.28.4"
KOPS = "https://raw.githubusercontent.com/kubernetes/kops/master/pkg/assets/assetdata/k8s-1.37.yaml"


def assets(**named: str) -> str:
    """A release as GitHub describes it, by architecture."""
    names = {"runc": "runc.{}", "flannel": "flannel-v0.28.4-linux-{}.tar.gz"}
    result = [[*word.split("_"), digest] for word, digest in named.items()]
    return json.dumps(
        {
            "assets": [
                {"name": names[package].format(arch), "digest": f"sha256:{digest}"} for package, arch, digest in result
            ]
        }
    )


def add(
    package: str, version: str, *, web: Mapping[str, str], known: Mapping[str, str] | None = None
) -> dict[str, str]:
    return digests.additions(
        digests.official_files([(package, version)]), known or {}, lambda url: web.get(url, "").encode()
    )


def test_two_sources_with_the_same_digests() -> None:
    web = {
        RUNC: f"-----BEGIN PGP SIGNED MESSAGE-----\n\n{A}  runc.amd64\n{B}  runc.arm64\n",
        RUNC_RELEASE: assets(runc_amd64=A, runc_arm64=B),
    }
    assert add("runc", "1.3.4", web=web) == {"runc/1.3.4/amd64/runc.amd64": A, "runc/1.3.4/arm64/runc.arm64": B}


def test_one_source_is_enough() -> None:
    result = add("flannel", "0.28.4", web={FLANNEL_RELEASE: assets(flannel_amd64=A, flannel_arm64=B)})
    assert result == {
        "flannel/0.28.4/amd64/flannel-v0.28.4-linux-amd64.tar.gz": A,
        "flannel/0.28.4/arm64/flannel-v0.28.4-linux-arm64.tar.gz": B,
    }


def test_kubernetes_is_compared_with_kops() -> None:
    names = [
        f"v1.37.1/bin/linux/{arch}/{file}"
        for arch in ("amd64", "arm64")
        for file in ("kubelet", "kubectl", "kube-proxy")
    ]
    names += [
        f"v1.37.1/bin/linux/{arch}/kube-{file}"
        for arch in ("amd64", "arm64")
        for file in ("apiserver", "scheduler", "controller-manager")
    ]
    web = {f"https://dl.k8s.io/{name}.sha256": A for name in names}
    web[KOPS] = "files:\n" + "".join(
        f"- name: {name}\n  sha256: {B if name.endswith('arm64/kubelet') else A}\n" for name in names
    )
    with pytest.raises(digests.DigestError) as error:
        add("kubernetes", "1.37.1", web=web)
    [mismatch, last] = str(error.value).splitlines()
    assert (
        mismatch
        == f"kubernetes/1.37.1/arm64/kubelet: https://dl.k8s.io/v1.37.1/bin/linux/arm64/kubelet.sha256 has {A}, {KOPS} has {B}"
    )
    assert last == "Nothing was written."


@pytest.mark.parametrize(
    ("web", "known", "message"),
    [
        pytest.param({}, {}, "runc/1.3.4/amd64/runc.amd64: no digest is published", id="no published digest"),
        pytest.param(
            {RUNC: f"{A}  runc.amd64\n{B}  runc.arm64\n"},
            {"runc/1.3.4/arm64/runc.arm64": C},
            f"runc/1.3.4/arm64/runc.arm64: {RUNC} has {B}, the list has {C}",
            id="published digest changed",
        ),
    ],
)
def test_missing_or_changed_digest_is_an_error(web: dict[str, str], known: dict[str, str], message: str) -> None:
    with pytest.raises(digests.DigestError) as error:
        add("runc", "1.3.4", web=web, known=known)
    assert message in str(error.value).splitlines()


def test_update_keeps_comments_and_order() -> None:
    text = f"# One\n# Two\n{B}  b/1/amd64/f\n"
    assert digests.updated(text, {"a/1/amd64/f": A}) == f"# One\n# Two\n{A}  a/1/amd64/f\n{B}  b/1/amd64/f\n"
    shipped = digests.LIST.read_text(encoding="utf-8")
    assert digests.updated(shipped, {}) == shipped


def test_default_versions_include_all_installed_packages() -> None:
    wanted = set(digests.default_versions())
    assert {("kubernetes", release.kubernetes) for release in _version.DEFAULT_VERSIONS.values()} <= wanted
    names = {_pins.get_official_key(artifact) for artifact in digests.official_files(sorted(wanted))}
    assert "flannel_cni/1.9.1-flannel1/arm64/flannel-arm64" in names
    assert "coredns/1.15.0/amd64/coredns_1.15.0_linux_amd64.tgz" in names, "the lab downloads it"
    assert not [name for name in names if name.startswith("pause")]


def test_unknown_package_is_an_error() -> None:
    with pytest.raises(digests.DigestError, match=r"podman is no package\. Choose one of kubernetes, etcd"):
        list(digests.official_files([("podman", "1")]))


def test_definitions_are_compared_with_the_file_itself() -> None:
    web = {"https://raw.githubusercontent.com/metallb/metallb/v0.16.1/config/manifests/metallb-native.yaml": "other"}
    with pytest.raises(digests.DigestError, match=f"the list has {A}"):
        add("metallb_definitions", "0.16.1", web=web, known={"metallb_definitions/0.16.1/any/metallb-native.yaml": A})
