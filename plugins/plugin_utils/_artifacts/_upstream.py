# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the checksums of a release at upstream, and verifies its signatures. For the playbook pin and make digests."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import posixpath
import re
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._download import is_image, shown
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pin_plan, _pins, _signatures, _web
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pins import Pin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._web import Wanted

GITHUB = re.compile(r"https://github\.com/(?P<repository>[^/]+/[^/]+)/releases/download/(?P<tag>[^/]+)/(?P<name>[^/]+)")
DO_NOT_USE = "Run again. If the problem persists, do not use this file."


@dataclasses.dataclass(frozen=True)
class Examined:
    """What upstream has for a release.

    Attributes:
        downloads: SHA-256 of each download, by its name in the list of official files.
        files: SHA-256 of each file as it is installed, by its name in the checksum file.
        checksum: the weakest source of its checksums, as a key of C(CHECKSUMS).
    """

    downloads: Mapping[str, str]
    files: Mapping[str, str]
    checksum: str


def in_checksum_file(artifact: Artifact, read: Callable[[str], bytes]) -> Iterator[tuple[str, str]]:
    """The URL of upstream's checksum file and the SHA-256 of the download, if it is in there."""
    text = read(artifact.checksum).decode("utf-8", "replace") if artifact.checksum else ""
    if digest := _pins.published_digest(text, posixpath.basename(artifact.url)):
        yield artifact.checksum, digest


def at_github(artifact: Artifact, read: Callable[[str], bytes]) -> Iterator[tuple[str, str]]:
    """The URL of the release in the API of GitHub, and the SHA-256 that GitHub has computed at the upload, if it has one."""
    if not (found := GITHUB.fullmatch(artifact.url)):
        return
    url = f"https://api.github.com/repos/{found['repository']}/releases/tags/{found['tag']}"
    try:
        digests = [
            asset.get("digest") or ""
            for asset in json.loads(read(url) or "{}").get("assets", [])
            if asset["name"] == found["name"]
        ]
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise ArtifactError(f"{url} describes no release.") from error
    yield from ((url, digest) for digest in re.findall(r"\bsha256:([0-9a-f]{64})\b", str(digests)))


class Upstream:
    """The servers of upstream.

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
        self._keys, self._progress, self._scratch = keys, progress, scratch
        self._web = _web.Web(progress)
        self._answers: dict[str, bytes] = {}

    def read(self, url: str) -> bytes:
        """The content of a small file; empty if the server lacks it."""
        if url not in self._answers:
            self._answers[url] = self._web.read(url)
        return self._answers[url]

    def examine(self, release: _pin_plan.Release, *, verify: bool) -> Examined:
        """Find the checksums of all files. With `verify`, each download must have the signature of its signer."""
        downloads, files, sources = {}, {}, set()
        for artifacts in release.downloads:
            with tempfile.TemporaryDirectory(dir=self._scratch) as directory:
                examine = self._image if is_image(artifacts[0].url) else self._file
                source, digest, of_members = examine(
                    artifacts, Path(directory, "download"), release.signer if verify else None
                )
            sources.add(source)
            downloads[_pins.official_name(artifacts[0])] = digest
            files.update({artifact.key: of_members.get(artifact.member, digest) for artifact in artifacts})
        return Examined(downloads, files, checksum=max(sources, key=list(_pin_plan.CHECKSUMS).index))

    def _file(
        self, artifacts: Sequence[Artifact], path: Path, signer: _signatures.Signer | None
    ) -> tuple[str, str, dict[str, str]]:
        first = artifacts[0]
        source, published = self._published(first)
        shipped = self._pins.of_official_file(first)
        if published and not (signer or first.member or (shipped and shipped.digest != published.digest)):
            return "collection" if shipped else source, published.digest, {}
        self._web.store(first.url, Wanted(first.key, str(path), [shipped, published]))
        if signer:
            self._progress(f"artifacts: verify the signature with {signer.tool}")
            _signatures.verify_file(signer, first, path, read=self.read, keys=self._keys)
        return "collection" if shipped else source, _sha256(path), _members(artifacts, path)

    def _image(
        self, artifacts: Sequence[Artifact], path: Path, signer: _signatures.Signer | None
    ) -> tuple[str, str, dict[str, str]]:
        first = artifacts[0]
        if not (manifest := self.read(first.url)):
            raise _lacks(first, first.url)
        if not re.search(rb'\A\s*\{.*"schemaVersion"', manifest, re.DOTALL):
            raise ArtifactError(f"{shown(first.url)} is no manifest of an image. Check the proxy of the control node.")
        digest, listed = hashlib.sha256(manifest).hexdigest(), self._pins.of_official_file(first)
        shipped = listed.digest if listed else _pin_plan.shipped_image(first)
        if shipped not in ("", digest):
            raise ArtifactError(
                Pin(shipped, "this collection", DO_NOT_USE).mismatch(first.key, found=digest, where=shown(first.url))
            )
        if signer:
            repository = shown(first.url).removeprefix("https://").replace("/v2/", "/", 1).rpartition("/manifests/")[0]
            self._progress(f"artifacts: verify the signature of {repository} with {signer.tool}")
            _signatures.verify_image(signer, f"{repository}@sha256:{digest}", version=first.version)
        if first.member:
            url, pin = self._web.top_layer(
                first.url, architecture=first.architecture, pin=Pin(digest, shown(first.url), DO_NOT_USE)
            )
            self._web.store(url, Wanted(first.key, str(path), [pin]))
        return "collection" if shipped else "registry", digest, _members(artifacts, path)

    def _published(self, artifact: Artifact) -> tuple[str, Pin | None]:
        if artifact.checksum:
            for url, digest in in_checksum_file(artifact, self.read):
                return "upstream", Pin(digest, shown(url), DO_NOT_USE)
            raise _lacks(artifact, artifact.checksum)
        try:
            for url, digest in at_github(artifact, self.read):
                return "github", Pin(digest, url, DO_NOT_USE)
        except ArtifactError as error:
            # GitHub limits anonymous requests to its API. Its digest has the same origin as the file, so a run can do without it.
            self._progress(f"artifacts: no checksum from GitHub: {str(error).partition('. ')[0]}")
        return "download", None


def _lacks(artifact: Artifact, url: str) -> ArtifactError:
    return ArtifactError(
        f"{shown(url)} is missing, or lacks {posixpath.basename(artifact.url)}. Check that upstream has released {artifact.package} "
        f"{artifact.version}, and for which architectures."
    )


def _members(artifacts: Sequence[Artifact], archive: Path) -> dict[str, str]:
    """SHA-256 of the files in an archive, by their paths in it."""
    wanted = {
        one.member: Wanted(one.key, f"{archive}.{number}", []) for number, one in enumerate(artifacts) if one.member
    }
    if wanted:
        _web.unpack_archive(str(archive), wanted, where=shown(artifacts[0].url))
    return {member: _sha256(Path(file.path)) for member, file in wanted.items()}


def _sha256(path: Path) -> str:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()
