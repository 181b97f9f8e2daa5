# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the checksums of a release at upstream, and verifies its signatures.

For the playbook pin, make digests and make check-downloads.
"""

from __future__ import annotations

import dataclasses
import hashlib
import posixpath
import re
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils._artifacts._download import is_image, redact_url
from ....module_utils._artifacts._plan import Artifact, ArtifactError
from ..._state._records import _pins
from ..._state._records._pins import Pin
from . import _pin_plan, _signatures, _web
from ._web import DownloadTarget

MISMATCH_REMEDY = "Run again. If the problem persists, do not use this file."


@dataclasses.dataclass(frozen=True)
class ReleaseChecksums:
    """What upstream has for a release.

    Attributes:
        downloads: SHA-256 of each download, by its name in the list of official files.
        files: SHA-256 of each file as it is installed, by its name in the checksum file.
        checksum: the weakest source of its checksums, as a key of C(CHECKSUM_SOURCES).
    """

    downloads: Mapping[str, str]
    files: Mapping[str, str]
    checksum: str


@dataclasses.dataclass(frozen=True)
class _DownloadChecksums:
    """The SHA-256 of one download and of its archive members. C(source) is a key of C(CHECKSUM_SOURCES)."""

    source: str
    digest: str
    members: Mapping[str, str]


def find_in_checksum_file(artifact: Artifact, read: Callable[[str], bytes]) -> Iterator[tuple[str, str]]:
    """Yield the URL of upstream's checksum file and the SHA-256 of the download, if it is in there."""
    text = read(artifact.checksum).decode("utf-8", "replace") if artifact.checksum else ""
    digest = _pins.parse_published_digest(text, posixpath.basename(artifact.url))
    if digest:
        yield artifact.checksum, digest


class UpstreamClient:
    """Asks the servers of upstream projects for checksums and signatures.

    Args:
        official: the digests that the collection ships. A download must have them too.
        keys: the directory of the OpenPGP keys.
        progress: gets a line for each download and each signature.
        scratch: where a download is while it is examined. By default the temporary directory of the system.
    """

    def __init__(
        self, official: Mapping[str, str], *, keys: Path, progress: Callable[[str], None], scratch: Path | None = None
    ) -> None:
        self._pins = _pins.Pins(official=official, lock={}, lock_file="", accepted=())
        self._keys = keys
        self._progress = progress
        self._scratch = scratch
        self._web = _web.WebClient(progress)
        self._responses: dict[str, bytes] = {}

    def read(self, url: str) -> bytes:
        """Return the content of a small file; empty if the server lacks it."""
        if url not in self._responses:
            self._responses[url] = self._web.read(url)
        return self._responses[url]

    def examine(
        self, release: _pin_plan.PackageRelease, *, verify: bool, download_all: bool = False
    ) -> ReleaseChecksums:
        """Find the checksums of all files.

        Args:
            release: the version of a package.
            verify: whether each download must have the signature of its signer.
            download_all: whether to download a file even if its published checksum is all that is needed.
        """
        downloads = {}
        files = {}
        sources = set()
        for artifacts in release.downloads:
            signer = release.signer if verify else None
            with tempfile.TemporaryDirectory(dir=self._scratch) as directory:
                path = Path(directory, "download")
                if is_image(artifacts[0].url):
                    checksums = self._examine_image(artifacts, path, signer)
                else:
                    checksums = self._examine_file(artifacts, path, signer, must_download=download_all)
            sources.add(checksums.source)
            downloads[_pins.get_official_key(artifacts[0])] = checksums.digest
            for artifact in artifacts:
                files[artifact.key] = checksums.members.get(artifact.member, checksums.digest)
        strongest_first = list(_pin_plan.CHECKSUM_SOURCES)
        weakest_source = max(sources, key=strongest_first.index)
        return ReleaseChecksums(downloads, files, checksum=weakest_source)

    def _examine_file(
        self, artifacts: Sequence[Artifact], path: Path, signer: _signatures.Signer | None, *, must_download: bool
    ) -> _DownloadChecksums:
        first = artifacts[0]
        source, published = self._fetch_published_pin(first)
        shipped = self._pins.get_official_pin(first)
        if shipped:
            source = "collection"
        digests_disagree = shipped and published and shipped.digest != published.digest
        needs_content = must_download or signer or first.member or digests_disagree
        if published and not needs_content:
            return _DownloadChecksums(source, published.digest, members={})
        self._web.store(first.url, DownloadTarget(first.key, str(path), [shipped, published]))
        if signer:
            self._progress(f"artifacts: verify the signature with {signer.tool}")
            _signatures.verify_file(signer, first, path, read=self.read, keys=self._keys)
        return _DownloadChecksums(source, _hash_file(path), _hash_members(artifacts, path))

    def _examine_image(
        self, artifacts: Sequence[Artifact], path: Path, signer: _signatures.Signer | None
    ) -> _DownloadChecksums:
        first = artifacts[0]
        redacted_url = redact_url(first.url)
        manifest = self.read(first.url)
        if not manifest:
            raise _build_missing_error(first, first.url)
        if not re.search(rb'\A\s*\{.*"schemaVersion"', manifest, re.DOTALL):
            raise ArtifactError(f"{redacted_url} is not an image manifest. Check the proxy of the control node.")

        digest = hashlib.sha256(manifest).hexdigest()
        official_pin = self._pins.get_official_pin(first)
        shipped_digest = official_pin.digest if official_pin else _pin_plan.get_shipped_image_digest(first)
        if shipped_digest and shipped_digest != digest:
            shipped_pin = Pin(shipped_digest, "this collection", MISMATCH_REMEDY)
            raise ArtifactError(shipped_pin.describe_mismatch(first.key, found=digest, where=redacted_url))

        if signer:
            repository = redacted_url.removeprefix("https://").replace("/v2/", "/", 1).rpartition("/manifests/")[0]
            self._progress(f"artifacts: verify the signature of {repository} with {signer.tool}")
            _signatures.verify_image(signer, f"{repository}@sha256:{digest}", version=first.version)
        if first.member:
            manifest_pin = Pin(digest, redacted_url, MISMATCH_REMEDY)
            layer_url, layer_pin = self._web.find_top_layer(
                first.url, architecture=first.architecture, pin=manifest_pin
            )
            self._web.store(layer_url, DownloadTarget(first.key, str(path), [layer_pin]))
        source = "collection" if shipped_digest else "registry"
        return _DownloadChecksums(source, digest, _hash_members(artifacts, path))

    def _fetch_published_pin(self, artifact: Artifact) -> tuple[str, Pin | None]:
        """Return who publishes the checksum of a download, as a key of C(CHECKSUM_SOURCES), and the checksum."""
        if artifact.checksum:
            for url, digest in find_in_checksum_file(artifact, self.read):
                return "upstream", Pin(digest, redact_url(url), MISMATCH_REMEDY)
            raise _build_missing_error(artifact, artifact.checksum)
        try:
            for url, digest in _pins.find_at_github(artifact, self.read):
                return "github", Pin(digest, url, MISMATCH_REMEDY)
        except ArtifactError as error:
            # GitHub limits anonymous requests to its API.
            # Its digest has the same origin as the file, so a run can do without it.
            self._progress(f"artifacts: no checksum from GitHub: {str(error).partition('. ')[0]}")
        return "download", None


def _build_missing_error(artifact: Artifact, url: str) -> ArtifactError:
    return ArtifactError(
        f"{redact_url(url)} is missing, or lacks {posixpath.basename(artifact.url)}. "
        f"Check that upstream has released {artifact.package} {artifact.version}, and for which architectures."
    )


def _hash_members(artifacts: Sequence[Artifact], archive: Path) -> dict[str, str]:
    """Return the SHA-256 of the files in an archive, by their paths in it."""
    wanted = {
        artifact.member: DownloadTarget(artifact.key, f"{archive}.{number}", [])
        for number, artifact in enumerate(artifacts)
        if artifact.member
    }
    if wanted:
        _web.unpack_archive(str(archive), wanted, where=redact_url(artifacts[0].url))
    return {member: _hash_file(Path(file.path)) for member, file in wanted.items()}


def _hash_file(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
