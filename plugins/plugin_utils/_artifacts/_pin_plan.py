# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which releases the playbook pin asks upstream for, and how it reports them. It accesses neither files nor the network."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins, _registry, _signatures
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pins import Pins

AVAILABLE, REQUIRED, SKIP = "available", "required", "skip"
"""Which signatures are verified."""

CHECKSUMS = {
    "collection": "checksum is that of the collection",
    "upstream": "checksum from upstream",
    "github": "checksum from GitHub",
    "registry": "digest from the registry",
    "download": "no checksum is published, so the download over HTTPS is trusted",
}
"""What vouches for a download, the strongest first."""

VERIFIED, UNSIGNED, NO_TOOL, SKIPPED = "verified", "unsigned", "no_tool", "skipped"


@dataclasses.dataclass(frozen=True)
class Release:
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
        """None also for a build of the user, and for a file of a project that signs only its image."""
        signer, first = _signatures.SIGNERS.get(self.package), self.downloads[0][0]
        return signer if signer and first.official and bool(signer.files) != _download.is_image(first.url) else None

    def signature(self, policy: str, tools: Collection[str]) -> str:
        """What becomes of its signatures."""
        if not self.signer:
            return UNSIGNED
        return SKIPPED if policy == SKIP else VERIFIED if self.signer.tool in tools else NO_TOOL

    def about_signature(self, signature: str) -> str:
        if not self.signer:
            return "no signature is known"
        return {
            VERIFIED: f"signature of {self.signer.name(self.version)} verified",
            NO_TOOL: f"signature NOT verified, because {self.signer.tool} is not installed",
            SKIPPED: "signature NOT verified, because pin_signatures is skip",
        }[signature]


def release(package: str, version: str, *, catalogue: Mapping[str, Any], architectures: Iterable[str]) -> Release:
    """The downloads of a version. Without any, the package has no address."""
    if is_known_image(package, catalogue):
        return Release(package, version, ((_manifest(package, version),),))
    downloads: dict[tuple[str, str], list[Artifact]] = {}
    for artifact in _files(
        {package: {**catalogue[package], "version": version}}, {}, architectures=architectures, kinds=None
    ):
        if artifact.url:
            downloads.setdefault((artifact.url, artifact.architecture), []).append(artifact)
    return Release(package, version, tuple(map(tuple, downloads.values())))


def named(
    names: Iterable[str], *, catalogue: Mapping[str, Any], versions: Mapping[str, str], architectures: Sequence[str]
) -> list[Release]:
    """The releases for PACKAGE=VERSION, or for PACKAGE in the version of the inventory. One exception reports all mistakes."""
    found, wrong = {}, []
    for name in names:
        package, version = _pins.parse_release(name)
        if package not in catalogue:
            wrong.append(f"{name!r} names no package. Write PACKAGE=VERSION with one of {', '.join(catalogue)}.")
        elif version is not None and not _is_version(version, of=package):
            wrong.append(f"{name!r} has no complete version. Write it as {package}={versions.get(package, '1.2.3')}.")
        else:
            version = version or _plan.version_of(package, catalogue[package], versions)
            found[package, version] = release(package, version, catalogue=catalogue, architectures=architectures)
    wrong += [
        f"{one.package} has no address. Give it a url in artifacts_extra."
        for one in found.values()
        if not one.downloads
    ]
    if wrong:
        raise ArtifactError("\n".join(wrong))
    return list(found.values())


def missing(
    pins: Pins,
    *,
    catalogue: Mapping[str, Any],
    versions: Mapping[str, str],
    architectures: Sequence[str],
    kinds: Collection[str],
    source: str,
) -> list[Release]:
    """The releases that hosts of these kinds need, and that have a file without a checksum in this source."""

    def is_known(artifact: Artifact) -> bool:
        if is_known_image(artifact.package, catalogue):
            return _manifest(artifact.package, artifact.version).key in pins.lock or bool(shipped_image(artifact))
        # A mirror has the files of an archive, and a directory may have other builds.
        is_listed = pins.of_official_file(artifact) and (
            source == "official" or (source == "mirror" and not artifact.member)
        )
        return bool(is_listed or pins.of_file(artifact) or not artifact.url)

    needed = _files(catalogue, versions, architectures=architectures, kinds=frozenset(kinds))
    unknown = dict.fromkeys((artifact.package, artifact.version) for artifact in needed if not is_known(artifact))
    return [release(*pair, catalogue=catalogue, architectures=architectures) for pair in unknown]


def is_known_image(package: str, catalogue: Mapping[str, Any]) -> bool:
    """Whether a package is an image whose registry the collection knows."""
    return (
        package in _version.IMAGES
        and bool(catalogue[package].get("image"))
        and not catalogue[package].get(_plan.OF_USER)
    )


def shipped_image(artifact: Artifact) -> str:
    """The digest of an image that the collection has; empty if it has none."""
    image = _version.IMAGES.get(artifact.package)
    return image.digests.get(artifact.version, "").removeprefix("sha256:") if image else ""


def refusals(releases: Iterable[Release], *, policy: str, tools: Collection[str]) -> Iterator[str]:
    """What is wrong before the first request."""
    for one in releases:
        signature = one.signature(policy, tools)
        if policy == REQUIRED and signature != VERIFIED:
            remedy = (
                f"Install {one.signer.tool} on the control node"
                if one.signer
                else "Pin it with -e pin_signatures=available"
            )
            yield f"{one}: pin_signatures is required, but {one.about_signature(signature).removeprefix('signature NOT verified, because ')}. {remedy}."
        addresses = [url for first, *_others in one.downloads for url in (first.url, first.checksum) if url]
        if plain := [url for url in addresses if not url.startswith("https://")]:
            yield f"{one}: {_download.shown(plain[0])} does not use HTTPS. Correct artifacts_extra, or add the checksums yourself."


def _is_version(version: str, *, of: str) -> bool:
    """A minor version, such as 1.37, is no release of a package whose releases have three numbers."""
    default = _version.NEWEST.packages.get(of)
    if default is None:
        return bool(version)
    return bool(_version.PACKAGE.fullmatch(version)) and version.partition("-")[0].count(".") >= default.partition("-")[
        0
    ].count(".")


def _files(
    catalogue: Mapping[str, Any],
    versions: Mapping[str, str],
    *,
    architectures: Iterable[str],
    kinds: frozenset[str] | None,
) -> list[Artifact]:
    targets = (
        _plan.Target(kinds, versions, one, destination="/", images=True, control_node=True) for one in architectures
    )
    return list(dict.fromkeys(artifact for target in targets for artifact in _plan.expand(catalogue, target)))


def _manifest(package: str, version: str) -> Artifact:
    url = _registry.manifest_url(_version.IMAGES[package], version)
    return Artifact(
        package, version, *_pins.MANIFEST, folder="", mode="", url=url, member="", checksum="", linked=False
    )
