# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds artifacts in their source, downloads and verifies them, and stores them in the cache."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import os
import posixpath
import tarfile
import urllib.error
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible.module_utils.urls import open_url

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError, Pinned
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _cache, _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._cache import BLOCK, Cache, LockFile
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pins import Origin, Pin, Pins

PARALLEL = 4


class Unresolved(ArtifactError):
    """Some files are missing in the source, or differ from their pinned digests.

    Attributes:
        found: the files without problems.
    """

    def __init__(self, problems: Sequence[str], found: Sequence[Pinned]) -> None:
        super().__init__("\n".join(problems))
        self.found = list(found)


class Resolver:
    """Finds and verifies the files of one host, and pins new ones."""

    def __init__(self, settings: Mapping[str, Any], *, check: bool, progress: Callable[[str], None]) -> None:
        self._settings = settings
        self._source = settings["source"]
        self._directory = os.path.expanduser(settings["directory"] or "")
        self._mirror = (settings["mirror"] or "").rstrip("/")
        self._pull = settings["delivery"] == "pull"
        self._check = check
        self._progress = progress
        self.cache = Cache(settings["cache"])
        self._lock_file = LockFile(settings["lock_file"] or "", self.cache)
        self._pins = Pins(official={}, lock={}, lock_file=self._lock_file.path, accepted=settings["accept_unpinned"])

    def resolve(self, wanted: Sequence[Artifact], *, everything: Sequence[Artifact], observed: Mapping[str, Any]) -> list[Pinned]:
        """Find and verify the files. Files that the host already has are skipped, except with a local directory as the source.

        Args:
            wanted: files that this host needs.
            everything: files that any host may need. An archive is unpacked only once for all of them.
            observed: digests of the files on the host, by path.
        """
        problems = _plan.source_problems(self._settings, is_folder=os.path.isdir(self._directory))
        if wrong := [f"{what}. {remedy}." for what, remedy in problems]:
            raise ArtifactError("\n".join(wrong))
        # A local directory may contain the user's own builds, so official digests do not apply.
        official = {} if self._source == "directory" else _official_digests(self._settings["digests"])
        self._pins = dataclasses.replace(self._pins, lock=self._lock_file.read(), official=official)
        if self._source == "directory":
            pinned, wrong = self._resolve_directory(wanted, observed)
        else:
            pinned, wrong = self._resolve_web(wanted, everything, observed)
        if wrong:
            raise Unresolved(wrong, pinned)
        if not self._check:
            self._lock_file.add({entry.artifact.key: entry.digest for entry in pinned if entry.artifact.key not in self._pins.lock})
        return pinned

    def url(self, artifact: Artifact) -> str:
        """URL from which a host downloads the file itself."""
        return f"{self._mirror}/{artifact.key}"

    # --- local directory

    def _resolve_directory(self, wanted: Sequence[Artifact], observed: Mapping[str, Any]) -> tuple[list[Pinned], list[str]]:
        paths = {artifact: os.path.join(self._directory, artifact.key) for artifact in wanted}
        digests = self.cache.digests(path for path in paths.values() if os.path.isfile(path))
        pinned, wrong = [], []
        for artifact, path in paths.items():
            pin = self._pins.of_file(artifact)
            found = digests.get(path)
            if found is None and pin and observed.get(artifact.path) == pin.digest:
                pinned.append(Pinned(artifact, pin.digest, "", 0))
            elif found is None:
                wrong.append(f"{artifact.key} is not in the folder {self._directory}. Put it there, or choose another artifacts_source.")
            elif pin and pin.digest != found:
                wrong.append(pin.mismatch(artifact.key, found=found, where=path))
            else:
                pinned.append(Pinned(artifact, found, path, os.path.getsize(path)))
        return pinned, wrong

    # --- official releases and mirrors

    def _resolve_web(
        self, wanted: Sequence[Artifact], everything: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> tuple[list[Pinned], list[str]]:
        known = {artifact: self._pins.digest(artifact) for artifact in wanted}
        done = [Pinned(artifact, digest, "", 0) for artifact, digest in known.items() if digest and observed.get(artifact.path) == digest]
        rest = [artifact for artifact in wanted if artifact not in {entry.artifact for entry in done}]
        origins: dict[Artifact, Origin] = {}
        wrong: list[str] = []
        for artifact in rest:
            try:
                origins[artifact] = self._origin(artifact)
            except ArtifactError as error:
                wrong.append(str(error))
        if problems := [*self._pins.conflicts(wanted), *self._pins.download_errors(origins)]:
            return done, wrong + problems
        together: dict[str, list[Artifact]] = {}
        for artifact, origin in origins.items():
            together.setdefault(origin.url, []).append(artifact)
        siblings = {url: [artifact for artifact in everything if artifact.member and artifact.url == url] for url in together}

        def one(url: str) -> tuple[list[Pinned], str]:
            try:
                return self._resolve_url(together[url], siblings[url]), ""
            except ArtifactError as error:
                return [], str(error)

        with ThreadPoolExecutor(PARALLEL) as threads:
            for found, problem in threads.map(one, together):
                done += found
                wrong += [problem] if problem else []
        order = {artifact: number for number, artifact in enumerate(wanted)}
        return sorted(done, key=lambda entry: order[entry.artifact]), wrong

    def _origin(self, artifact: Artifact) -> Origin:
        if self._source == "mirror":
            return Origin(self.url(artifact), "", self.url(artifact) + ".sha256", checksum_needed=False)
        if not artifact.url:
            raise ArtifactError(
                f"{artifact.key} has no official address. Set artifacts_source to mirror or directory, give the package a url in "
                "artifacts_extra, or, for container images, set artifacts_images to registry."
            )
        return Origin(artifact.url, artifact.member, artifact.checksum, checksum_needed=True)

    def _cached(self, artifact: Artifact) -> str:
        # A cached file counts as official only if it was downloaded with the official digest.
        name = "official" if self._pins.of_official_file(artifact) else "unlisted"
        if self._source == "mirror":
            name = "mirror-" + hashlib.sha256(self._mirror.encode()).hexdigest()[:12]
        return self.cache.path(name, artifact.key)

    def _resolve_url(self, artifacts: Sequence[Artifact], siblings: Sequence[Artifact]) -> list[Pinned]:
        """Resolve all files that are downloaded from one URL."""
        origin = self._origin(artifacts[0])
        if self._pull and (known := self._known_without_download(artifacts[0], origin)):
            return known
        with self.cache.locked(origin.url):
            fresh = [artifact for artifact in artifacts if not self._is_cached(artifact)]
            if fresh and self._check:
                return self._resolve_dry(artifacts, origin)
            if fresh:
                self._download(origin, siblings or artifacts)
        paths = {artifact: self._cached(artifact) for artifact in artifacts}
        digests = self.cache.digests(paths.values())
        return [Pinned(artifact, digests[path], path, os.path.getsize(path)) for artifact, path in paths.items()]

    def _known_without_download(self, artifact: Artifact, origin: Origin) -> list[Pinned]:
        digest = self._pins.digest(artifact)
        if not digest and (published := self._published(origin)):
            digest = published.digest
        return [Pinned(artifact, digest, "", 0)] if digest else []

    def _is_cached(self, artifact: Artifact) -> bool:
        """Whether the cache has the file with its pinned digest."""
        path = self._cached(artifact)
        return os.path.isfile(path) and self._pins.digest(artifact) in ("", self.cache.digests([path])[path])

    def _resolve_dry(self, artifacts: Sequence[Artifact], origin: Origin) -> list[Pinned]:
        """Resolve files without a download, for check mode. Only check that the URL exists, and read published digests."""
        with _answer(origin.url, method="HEAD") as answer:
            size = 0 if origin.member else int(answer.headers.get("Content-Length") or 0)
        entries = [Pinned(artifact, self._pins.digest(artifact), "", size) for artifact in artifacts]
        if origin.member or self._pins.of_download(artifacts[0], origin):
            return entries
        published = self._published(origin)
        for entry in entries:
            locked = self._pins.of_file(entry.artifact)
            if published and locked and published.digest != locked.digest:
                raise ArtifactError(locked.mismatch(entry.artifact.key, found=published.digest, where=published.source))
        return [dataclasses.replace(entry, digest=entry.digest or (published.digest if published else "")) for entry in entries]

    def _published(self, origin: Origin) -> Pin | None:
        """The published SHA-256 of a file. None if there is none."""
        if not origin.checksum:
            return None
        try:
            with _answer(origin.checksum) as answer:
                text = answer.read(BLOCK).decode("utf-8", "replace")
        except ArtifactError as error:
            if not origin.checksum_needed and isinstance(error.__cause__, urllib.error.HTTPError):
                return None
            raise
        digest = _pins.published_digest(text, posixpath.basename(origin.url))
        if digest is None:
            raise ArtifactError(
                f"{origin.checksum} has no SHA-256 for {posixpath.basename(origin.url)}. Check the content of that URL, then run again."
            )
        return Pin(digest, origin.checksum, "Nothing was kept. Run again. If the problem persists, do not use this source.")

    def _download(self, origin: Origin, artifacts: Sequence[Artifact]) -> None:
        self._progress(f"artifacts: download {origin.url}")
        first = artifacts[0]
        target = self._cached(first) + (".archive" if origin.member else "")
        pins = [self._pins.of_download(first, origin) or self._published(origin), None if origin.member else self._pins.of_file(first)]
        with _answer(origin.url) as answer:
            _store_verified(_blocks(answer, origin.url), target, name=first.key, where=origin.url, pins=pins)
        if origin.member:
            try:
                self._unpack(target, origin.url, artifacts)
            finally:
                os.unlink(target)

    def _unpack(self, archive: str, url: str, artifacts: Iterable[Artifact]) -> None:
        wanted = {posixpath.normpath(artifact.member): artifact for artifact in artifacts}
        try:
            with tarfile.open(archive) as content:
                for member in content:
                    artifact = wanted.pop(posixpath.normpath(member.name), None)
                    stream = content.extractfile(member) if artifact else None
                    if artifact and stream:
                        blocks = iter(functools.partial(stream.read, BLOCK), b"")
                        _store_verified(blocks, self._cached(artifact), name=artifact.key, where=url, pins=[self._pins.of_file(artifact)])
        except (tarfile.TarError, EOFError) as error:
            raise ArtifactError(f"{url} is not a readable archive: {error}. Nothing was kept; run again.") from error
        if wanted:
            raise ArtifactError(
                f"{url} has no {', '.join(wanted)}. Check whether the archive of this version has other paths, and set them in artifacts_extra."
            )


def _store_verified(blocks: Iterable[bytes], path: str, *, name: str, where: str, pins: Iterable[Pin | None]) -> None:
    """Write a file to the cache. It gets its final name only if it has all pinned digests."""
    expected = [pin for pin in pins if pin]
    hashes = {kind: hashlib.new(kind) for kind in {_pins.algorithm(pin.digest) for pin in expected}}
    with _cache.temporary(path) as file:
        for block in blocks:
            for made in hashes.values():
                made.update(block)
            file.write(block)
        for pin in expected:
            found = hashes[_pins.algorithm(pin.digest)].hexdigest()
            if found != pin.digest:
                raise ArtifactError(pin.mismatch(name, found=found, where=where))


def _official_digests(path: str | None) -> dict[str, str]:
    """Digests of official files, from the list in the collection."""
    if not path:
        return {}
    try:
        with open(path, encoding="utf-8") as file:
            return _pins.parse_official(file.read())
    except OSError as error:
        raise ArtifactError(f"The list of official files {path} cannot be read: {error.strerror}. Install the collection again.") from error


def _blocks(answer: Any, url: str) -> Iterator[bytes]:
    while True:
        try:
            block = answer.read(BLOCK)
        except Exception as error:  # the exceptions of open_url have no common base class
            raise ArtifactError(f"Downloading {url} was interrupted: {error}. Nothing was kept. Run again.") from error
        if not block:
            return
        yield block


def is_available(url: str, *, timeout: float) -> bool:
    """Whether the URL can be reached and has a file."""
    try:
        with _answer(url, method="HEAD", timeout=timeout):
            return True
    except ArtifactError:
        return False


@contextlib.contextmanager
def _answer(url: str, method: str = "GET", *, timeout: float = 30) -> Iterator[Any]:
    try:
        answer = open_url(url, method=method, timeout=timeout)
    except urllib.error.HTTPError as error:
        raise ArtifactError(
            f"{url} is not available: HTTP {error.code} {error.reason}. Nothing was installed. Check that the version exists and that the source has it."
        ) from error
    except Exception as error:  # the exceptions of open_url have no common base class
        raise ArtifactError(
            f"{url} cannot be reached from the control node: {error}. Check its network and proxy, or set artifacts_source to mirror or "
            "directory. Nothing was installed."
        ) from error
    with answer:
        if url.startswith("https://") and answer.geturl().startswith("http://"):
            raise ArtifactError(f"{url} redirects to {answer.geturl()}, which is plain HTTP. Nothing was read. Choose another source.")
        yield answer
