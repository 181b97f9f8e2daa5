# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which releases the playbook pin asks upstream for, and how it reports them.

It accesses neither files nor the network.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _version
from ....module_utils._artifacts import _download, _plan
from ....module_utils._artifacts._plan import Artifact, ArtifactError
from ..._state._records import _pins
from ..._state._records._pins import Pins
from . import _registry, _signatures

# The choices of pin_signatures.
AVAILABLE = "available"
REQUIRED = "required"
SKIP = "skip"

CHECKSUM_SOURCES = {
    "collection": "checksum is that of the collection",
    "upstream": "checksum from upstream",
    "github": "checksum from GitHub",
    "registry": "digest from the registry",
    "download": "no checksum is published, so the download over HTTPS is trusted",
}
"""What vouches for a download, the strongest first."""


# The states of a release's signature in the report.
VERIFIED = "verified"
UNSIGNED = "unsigned"
NO_TOOL = "no_tool"
SKIPPED = "skipped"


@dataclasses.dataclass(frozen=True)
class PackageRelease:
    """A version of a package.

    Attributes:
        downloads: its files, grouped by URL. An image has one, its manifest.
    """

    package: str
    version: str
    downloads: tuple[tuple[Artifact, ...], ...]

    def __str__(self) -> str:
        return f"{self.package} {self.version}"

    @property
    def signer(self) -> _signatures.Signer | None:
        """Who signs this release. None also for a user's own build, and for a file if only the image is signed."""
        signer = _signatures.SIGNERS.get(self.package)
        artifact = self.downloads[0][0]
        if not signer or not artifact.official:
            return None
        signs_images = not signer.files
        return signer if signs_images == _download.is_image(artifact.url) else None

    def decide_signature(self, policy: str, tools: Collection[str]) -> str:
        """Decide whether the signature is verified, given pin_signatures and the installed tools."""
        if not self.signer:
            return UNSIGNED
        if policy == SKIP:
            return SKIPPED
        if self.signer.tool not in tools:
            return NO_TOOL
        return VERIFIED

    def describe_signature(self, signature: str) -> str:
        if not self.signer:
            return "no signature is known"
        return {
            VERIFIED: f"signature of {self.signer.format_identity(self.version)} verified",
            NO_TOOL: f"signature NOT verified, because {self.signer.tool} is not installed",
            SKIPPED: "signature NOT verified, because pin_signatures is skip",
        }[signature]


def build_release(
    package: str, version: str, *, catalogue: Mapping[str, Any], architectures: Iterable[str]
) -> PackageRelease:
    """Collect the downloads of a version. There are none if the package has no URL."""
    if is_known_image(package, catalogue):
        download = (_build_manifest_artifact(package, version),)
        return PackageRelease(package, version, downloads=(download,))

    entry = {**catalogue[package], "version": version}
    downloads: dict[tuple[str, str], list[Artifact]] = {}
    for artifact in _list_artifacts({package: entry}, {}, architectures=architectures, kinds=None):
        if artifact.url:
            downloads.setdefault((artifact.url, artifact.architecture), []).append(artifact)
    return PackageRelease(package, version, downloads=tuple(tuple(artifacts) for artifacts in downloads.values()))


def parse_releases(
    names: Iterable[str], *, catalogue: Mapping[str, Any], versions: Mapping[str, str], architectures: Sequence[str]
) -> list[PackageRelease]:
    """Return the releases for PACKAGE=VERSION, or for PACKAGE in the version of the inventory.

    One exception reports all mistakes.
    """
    releases = {}
    problems = []
    for name in names:
        package, version = _pins.parse_release(name)
        if package not in catalogue:
            problems.append(f"{name!r} names no package. Write PACKAGE=VERSION with one of {', '.join(catalogue)}.")
        elif version is not None and not _is_complete_version(version, package):
            problems.append(
                f"{name!r} has no complete version. Write it as {package}={versions.get(package, '1.2.3')}."
            )
        else:
            version = version or _plan.get_version(package, catalogue[package], versions)
            releases[package, version] = build_release(
                package, version, catalogue=catalogue, architectures=architectures
            )
    problems += [
        f"{requested.package} has no address. Give it a url in artifacts_extra."
        for requested in releases.values()
        if not requested.downloads
    ]
    if problems:
        raise ArtifactError("\n".join(problems))
    return list(releases.values())


def find_unpinned_releases(
    pins: Pins,
    *,
    catalogue: Mapping[str, Any],
    versions: Mapping[str, str],
    architectures: Sequence[str],
    kinds: Collection[str],
    source: str,
) -> list[PackageRelease]:
    """Return the releases that hosts of these kinds need, and that have a file without a checksum in this source."""
    needed = _list_artifacts(catalogue, versions, architectures=architectures, kinds=frozenset(kinds))
    unpinned = [artifact for artifact in needed if _needs_pin(artifact, pins, catalogue=catalogue, source=source)]
    unique = dict.fromkeys((artifact.package, artifact.version) for artifact in unpinned)
    return [
        build_release(package, version, catalogue=catalogue, architectures=architectures) for package, version in unique
    ]


def _needs_pin(artifact: Artifact, pins: Pins, *, catalogue: Mapping[str, Any], source: str) -> bool:
    if is_known_image(artifact.package, catalogue):
        manifest = _build_manifest_artifact(artifact.package, artifact.version)
        return manifest.key not in pins.lock and not get_shipped_image_digest(artifact)
    # A mirror has the extracted files of an archive, and a directory may have other builds.
    serves_official_file = source == "official" or (source == "mirror" and not artifact.member)
    if serves_official_file and pins.get_official_pin(artifact):
        return False
    return bool(artifact.url) and not pins.get_locked_pin(artifact)


def is_known_image(package: str, catalogue: Mapping[str, Any]) -> bool:
    """Whether a package is an image whose registry the collection knows."""
    return (
        package in _version.IMAGES
        and bool(catalogue[package].get("image"))
        and not catalogue[package].get(_plan.USER_DEFINED)
    )


def get_shipped_image_digest(artifact: Artifact) -> str:
    """Return the digest that the collection ships for an image; empty if it has none."""
    image = _version.IMAGES.get(artifact.package)
    return image.digests.get(artifact.version, "").removeprefix("sha256:") if image else ""


def find_problems(releases: Iterable[PackageRelease], *, policy: str, tools: Collection[str]) -> Iterator[str]:
    """Yield the reasons to refuse releases that are known before the first request."""
    for requested in releases:
        signature = requested.decide_signature(policy, tools)
        if policy == REQUIRED and signature != VERIFIED:
            reason = requested.describe_signature(signature).removeprefix("signature NOT verified, because ")
            remedy = "Pin it with -e pin_signatures=available"
            if requested.signer:
                remedy = f"Install {requested.signer.tool} on the control node"
            yield f"{requested}: pin_signatures is required, but {reason}. {remedy}."
        url = _find_insecure_url(requested)
        if url:
            yield (
                f"{requested}: {_download.redact_url(url)} does not use HTTPS. "
                "Correct artifacts_extra, or add the checksums yourself."
            )


def _find_insecure_url(requested: PackageRelease) -> str | None:
    for artifacts in requested.downloads:
        for url in (artifacts[0].url, artifacts[0].checksum):
            if url and not url.startswith("https://"):
                return url
    return None


def _is_complete_version(version: str, package: str) -> bool:
    """Whether a version has as many numbers as the default one. For example, 1.37 is not a release of Kubernetes."""
    default = _version.DEFAULT.packages.get(package)
    if default is None:
        return bool(version)
    if not _version.PACKAGE.fullmatch(version):
        return False
    numbers = version.partition("-")[0].split(".")
    default_numbers = default.partition("-")[0].split(".")
    return len(numbers) >= len(default_numbers)


def _list_artifacts(
    catalogue: Mapping[str, Any],
    versions: Mapping[str, str],
    *,
    architectures: Iterable[str],
    kinds: frozenset[str] | None,
) -> list[Artifact]:
    artifacts: list[Artifact] = []
    for architecture in architectures:
        target = _plan.ArtifactTarget(kinds, versions, architecture, destination="/", images=True, control_node=True)
        artifacts.extend(_plan.expand_catalogue(catalogue, target))
    return list(dict.fromkeys(artifacts))


def _build_manifest_artifact(package: str, version: str) -> Artifact:
    """Describe the manifest of an image as an artifact, so that it can be pinned like a file."""
    url = _registry.build_manifest_url(_version.IMAGES[package], version)
    architecture, file = _pins.MANIFEST
    return Artifact(
        package, version, architecture, file, folder="", mode="", url=url, member="", checksum="", linked=False
    )
