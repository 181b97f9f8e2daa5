# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Expected digests of artifacts: the list of the collection, the lock file, and accepted packages."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping, Sequence
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import (
    Artifact,
    ArtifactError,
    ArtifactTarget,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _pin_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records._pins import DownloadOrigin, Pins

ROLE = Path(__file__).parents[6] / "roles/artifacts"
CATALOGUE = _component_table.build_artifact_table()
OFFICIAL = _pins.parse_official((ROLE / "files/digests.txt").read_text(encoding="utf-8"))
A, B, LONG = "a" * 64, "b" * 64, "c" * 128


def make_artifact(package: str, *, url: str, member: str = "", official: bool = True) -> Artifact:
    """The file `tool` of a package."""
    return Artifact(
        package=package,
        version="1",
        architecture="amd64",
        file="tool",
        folder="/opt",
        mode="0755",
        url=url,
        member=member,
        checksum="",
        linked=False,
        official=official,
    )


PLAIN = make_artifact("plain", url="https://up/tool-amd64")
PACKED = make_artifact("packed", url="https://up/tool.tgz", member="bin/tool")
OWN = dataclasses.replace(PLAIN, official=False)


def pins(
    *, official: Mapping[str, str] | None = None, lock: Mapping[str, str] | None = None, accepted: Sequence[str] = ()
) -> Pins:
    return Pins(official=official or {}, lock=lock or {}, lock_file="/i/lock", accepted=accepted)


def upstream(artifact: Artifact, scheme: str = "https") -> DownloadOrigin:
    url = artifact.url.replace("https", scheme)
    return DownloadOrigin(url=url, member=artifact.member, checksum=url + ".sha256", checksum_needed=True)


MIRROR = DownloadOrigin(
    url="https://mirror/tool", member="", checksum="https://mirror/tool.sha256", checksum_needed=False
)
KNOWN = {"plain/1/amd64/tool-amd64": A, "packed/1/amd64/tool.tgz": LONG}
UNKNOWN, INSECURE = "because their checksums are not known: ", "their source uses plain HTTP: "


@pytest.mark.parametrize(
    ("artifact", "origin", "known", "error"),
    [
        pytest.param(PLAIN, upstream(PLAIN), pins(official=KNOWN), "", id="official file"),
        pytest.param(PACKED, upstream(PACKED), pins(official=KNOWN), "", id="official archive"),
        pytest.param(PLAIN, upstream(PLAIN, "http"), pins(official=KNOWN), "", id="official file by plain HTTP"),
        pytest.param(PLAIN, upstream(PLAIN), pins(), UNKNOWN, id="not in the list"),
        pytest.param(OWN, upstream(OWN), pins(official=KNOWN), UNKNOWN, id="own build"),
        pytest.param(PLAIN, upstream(PLAIN), pins(lock={PLAIN.key: A}), "", id="in the checksum file"),
        pytest.param(
            PLAIN, upstream(PLAIN, "http"), pins(lock={PLAIN.key: A}), "", id="in the checksum file, by plain HTTP"
        ),
        pytest.param(PLAIN, upstream(PLAIN), pins(accepted=["plain"]), "", id="accepted"),
        pytest.param(PLAIN, upstream(PLAIN), pins(accepted=["plain=1"]), "", id="its version accepted"),
        pytest.param(PLAIN, upstream(PLAIN), pins(accepted=["plain=v1"]), "", id="its version accepted, with a v"),
        pytest.param(
            PLAIN,
            upstream(PLAIN),
            pins(accepted=["plain=2", "plain=1.0", "packed=1"]),
            UNKNOWN,
            id="other versions accepted",
        ),
        pytest.param(PLAIN, upstream(PLAIN), pins(accepted=["plain="]), UNKNOWN, id="an empty version accepted"),
        pytest.param(PLAIN, upstream(PLAIN), pins(accepted=["packed"]), UNKNOWN, id="only another package accepted"),
        pytest.param(PLAIN, upstream(PLAIN, "http"), pins(accepted=["plain"]), INSECURE, id="accepted, but plain HTTP"),
        pytest.param(PLAIN, upstream(PLAIN, "http"), pins(), INSECURE, id="plain HTTP"),
        pytest.param(
            PLAIN,
            dataclasses.replace(upstream(PLAIN), checksum="http://up/sums"),
            pins(accepted=["plain"]),
            INSECURE,
            id="accepted, but the checksum file uses plain HTTP",
        ),
        pytest.param(PLAIN, MIRROR, pins(official=KNOWN), "", id="official file on a mirror"),
        pytest.param(
            PACKED, MIRROR, pins(official=KNOWN), UNKNOWN, id="mirror with a file extracted from an official archive"
        ),
    ],
)
def test_download_errors(artifact: Artifact, origin: DownloadOrigin, known: Pins, error: str) -> None:
    errors = list(known.find_download_errors({artifact: origin}))
    assert bool(errors) == bool(error)
    assert error in "".join(errors)


def test_one_error_names_all_files_and_the_solutions() -> None:
    [error] = pins(accepted=["other"]).find_download_errors({PLAIN: upstream(PLAIN), PACKED: upstream(PACKED)})
    assert ": plain/1/amd64/tool, packed/1/amd64/tool. " in error
    assert "  ansible-playbook quorate.kubernetes.pin -e pin_versions=packed=1,plain=1" in error.splitlines()
    for solution in ("SHA-256 of each file to /i/lock", "artifacts_accept_unpinned: [other, packed=1, plain=1]"):
        assert solution in error


@pytest.mark.parametrize(
    ("artifact", "known"),
    [
        pytest.param(dataclasses.replace(PLAIN, url=""), pins(), id="only on a mirror"),
        pytest.param(PLAIN, dataclasses.replace(pins(), lock_file=""), id="no checksum file"),
    ],
)
def test_error_has_no_command_that_cannot_help(artifact: Artifact, known: Pins) -> None:
    [error] = known.find_download_errors({artifact: MIRROR})
    assert "ansible-playbook" not in error


@pytest.mark.parametrize(
    ("artifact", "known", "digest", "conflict"),
    [
        pytest.param(PLAIN, pins(official=KNOWN), A, False, id="official file"),
        pytest.param(PACKED, pins(official=KNOWN), "", False, id="file in an official archive"),
        pytest.param(
            PACKED,
            pins(official=KNOWN, lock={PACKED.key: B}),
            B,
            False,
            id="file in an official archive, in the checksum file",
        ),
        pytest.param(PLAIN, pins(official=KNOWN, lock={PLAIN.key: A}), A, False, id="both agree"),
        pytest.param(PLAIN, pins(official=KNOWN, lock={PLAIN.key: B}), B, True, id="both differ"),
        pytest.param(OWN, pins(official=KNOWN, lock={OWN.key: B}), B, False, id="own build"),
        pytest.param(PLAIN, pins(official={"plain/1/amd64/tool-amd64": LONG}), "", False, id="SHA-512 only"),
    ],
)
def test_digest_before_a_download(artifact: Artifact, known: Pins, digest: str, conflict: bool) -> None:
    assert known.get_expected_digest(artifact) == digest
    conflicts = list(known.find_conflicts([artifact]))
    assert bool(conflicts) == conflict
    assert all(
        part in text
        for text in conflicts
        for part in (artifact.key, A, B, "Remove the entry from /i/lock", "official: false")
    )


def test_mismatch_names_both_digests_and_the_solution() -> None:
    text = _pins.make_lock_pin(A, "/i/lock").describe_mismatch("p/1/amd64/f", found=B, where="/srv/p")
    assert text.startswith(f"p/1/amd64/f: /i/lock expects SHA-256 {A}, but /srv/p has {B}. ")
    assert "remove the entry from /i/lock" in text


# --- digests of the collection -----------------------------------------------------------------------------------------


def test_official_digests_are_valid_sorted_and_unique() -> None:
    assert [name for name, digest in OFFICIAL.items() if not re.fullmatch("[0-9a-f]{64}([0-9a-f]{64})?", digest)] == []
    assert list(OFFICIAL) == sorted(OFFICIAL)
    # The tag of an image is one file for all architectures.
    files = {re.sub(r"/\w+/(v[\d.]+)$", r"/\1", name) for name in OFFICIAL}
    assert len(set(OFFICIAL.values())) == len(files), "two files with one digest"


# A tag is no evidence: flannel 0.28.6 was released without its files. Each entry names a public record of their use.
# A release with security fixes does not wait for such a record. Its entry names the file of its sources that shows them.
EVIDENCE_WITHOUT_DIGEST = {
    ("containerd", "2.4.4"): "releases/v2.4.4.toml",
    ("etcd", "3.6.18"): "server/go.mod",
    ("etcd", "3.7.5"): "server/go.mod",
    ("kubernetes", "1.36.8"): "go.mod",
    ("runc", "1.5.4"): "CHANGELOG.md",
    # It has the SHA-256 of the archive for amd64. Upstream uploads the archives of all architectures in one step.
    ("flannel", "0.28.10"): (
        "https://github.com/kubeos/kubeos-network/blob/05c3e6446313a6c5fbb4d17ea5007754a236db27/debian/fetch-upstream.sh"
    ),
    # It has the SHA-256 of the binary for Windows, which upstream uploads in one step with those for Linux.
    ("flannel_cni", "1.9.1-flannel1"): (
        "https://github.com/rancher/rke2/blob/7b41d4bbd8077d5e689f47c0aef168fae9adb088/Dockerfile.windows"
    ),
    # The tests of this project install the archives for amd64 and arm64 of the releases on this page.
    ("crio", "1.35.10"): (
        "https://github.com/spnngl/speculaire/blob/a805790cb1d5836e8aa6c790044c1b93a6bfc6dc/REFERENCES.md"
    ),
    # These nodes run upstream's RPM. Its workflow in cri-o/packaging builds that only after it has published all archives.
    ("crio", "1.36.8"): (
        "https://github.com/marin-orejas/rhel-data-platform/blob/0de602708f587e5acb63fca436eed8b8c019b56f/checks/26-cluster.sh"
    ),
    # It lists the images of the release, which upstream publishes together with the binaries.
    ("kubernetes", "1.38.0"): (
        "https://github.com/kubernetes/k8s.io/blob/ccaa83d6b84f27ec13ffd758b11cc3ffb7e53c88/registry.k8s.io/images/k8s-staging-kubernetes/images.yaml"
    ),
    # Only its tag is known, which the manual says. CRI-O has no digests, so a user has to pin it anyway.
    ("crio", "1.38.0"): "internal/version/version.go",
    # A test with the official binaries for amd64.
    ("crio", "1.37.3"): (
        "https://github.com/luogangyi/rootpv/blob/44caa78bd6276f1b03f1464533c20c4c0971869b/tests/e2e/results/cri-o-runc-2026-11-16.md"
    ),
}
DEFAULTS = sorted({default for release in _version.DEFAULT_VERSIONS.values() for default in release.packages.items()})


@pytest.mark.parametrize(("package", "version"), DEFAULTS)
def test_default_has_evidence_that_its_files_exist(package: str, version: str) -> None:
    release = _pin_plan.build_release(package, version, catalogue=CATALOGUE, architectures=_plan.ARCHITECTURES)
    known = pins(official=OFFICIAL)
    downloads = [artifacts[0] for artifacts in release.downloads]
    without_digest = [
        artifact.url
        for artifact in downloads
        if not (known.get_official_pin(artifact) or _pin_plan.get_shipped_image_digest(artifact))
    ]
    assert downloads
    assert not without_digest or (package, version) in EVIDENCE_WITHOUT_DIGEST, "run: make digests"


def test_evidence_is_only_for_defaults() -> None:
    assert set(EVIDENCE_WITHOUT_DIGEST) <= set(DEFAULTS)


@pytest.mark.parametrize("release", _version.DEFAULT_VERSIONS.values(), ids=_version.DEFAULT_VERSIONS)
@pytest.mark.parametrize("architecture", _plan.ARCHITECTURES)
def test_defaults_need_no_consent(release: _version.DefaultVersions, architecture: str) -> None:
    target = ArtifactTarget(
        kinds=None, versions=release.packages, architecture=architecture, destination="/opt", images=False
    )
    origins = {
        artifact: _pins.DownloadOrigin(artifact.url, artifact.member, artifact.checksum, checksum_needed=True)
        for artifact in _plan.expand_catalogue(CATALOGUE, target)
        if artifact.package != "crio"
    }
    assert list(pins(official=OFFICIAL).find_download_errors(origins)) == []


# --- file formats ------------------------------------------------------------------------------------------------------


def test_comments_are_ignored() -> None:
    assert _pins.parse_official(f"# {A}  x\n#\n{A}  p/1/amd64/f\n{LONG}  q/1/amd64/f\n") == {
        "p/1/amd64/f": A,
        "q/1/amd64/f": LONG,
    }


def test_lock_file_is_sorted_and_can_be_read() -> None:
    text = _pins.format_lock({"b/1/amd64/f": A, "a/1/amd64/f": B})
    assert text == f"{B}  a/1/amd64/f\n{A}  b/1/amd64/f\n"
    assert _pins.parse_lock(text, "x") == {"a/1/amd64/f": B, "b/1/amd64/f": A}


@pytest.mark.parametrize(
    "text",
    [
        pytest.param("nonsense", id="no digest"),
        pytest.param(f"{A}", id="no file"),
        pytest.param(f"{A[:60]}  p/1/amd64/f", id="short digest"),
        pytest.param(f"{A}  p/1/amd64/f\n{B}  p/1/amd64/f", id="duplicate file"),
        pytest.param("<<<<<<< HEAD", id="unfinished merge"),
    ],
)
def test_damaged_lock_file_is_an_error(text: str) -> None:
    with pytest.raises(ArtifactError, match=r"of the checksum file /i/lock .* Restore the last good version"):
        _pins.parse_lock(text, "/i/lock")


def test_empty_lock_file() -> None:
    assert _pins.parse_lock("\n", "x") == {}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param(f"{A}", A, id="digest only"),
        pytest.param(f"{A.upper()}\n", A, id="upper case"),
        pytest.param(f"{B}  other\n{A}  f.tgz\n", A, id="one of several"),
        pytest.param(f"{A} *./f.tgz\n", A, id="binary mode, in a directory"),
        pytest.param(f"{B}  other.f.tgz\n", None, id="not listed"),
        pytest.param("not a digest  f.tgz", None, id="no digest"),
        pytest.param("", None, id="empty"),
    ],
)
def test_published_digest(text: str, expected: str | None) -> None:
    assert _pins.parse_published_digest(text, "f.tgz") == expected
