# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the artifacts of a host in their source or in the cache, and pins them."""

from __future__ import annotations

import dataclasses
import hashlib
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._download import is_image, shown
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError, Pinned
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _completeness, _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._cache import Cache, LockFile
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pins import Origin, Pin, Pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._run_memory import RunMemory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._web import Wanted, Web
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._standalone import ARTIFACTS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle._unpacked import Bundle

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

    def __init__(
        self,
        settings: Mapping[str, Any],
        *,
        check: bool,
        progress: Callable[[str], None],
        memory: RunMemory,
        inventory: str = "",
    ) -> None:
        self._settings = settings
        self._source = settings["source"]
        self._bundle = Bundle(settings["unpacked_bundle"]) if settings.get("unpacked_bundle") else None
        self._directory = (
            os.path.join(self._bundle.directory, ARTIFACTS)
            if self._bundle
            else os.path.expanduser(settings["directory"] or "")
        )
        self._mirror = (settings["mirror"] or "").rstrip("/")
        self._pull = settings["delivery"] == "pull"
        self._check = check
        self._web = Web(progress)
        self._progress = progress
        self._memory = memory
        self.cache = Cache(settings["cache"])
        self._lock_file = LockFile(settings["lock_file"] or "", self.cache)
        self._pins = Pins(
            official={},
            lock={},
            lock_file=self._lock_file.path,
            accepted=settings["accept_unpinned"],
            inventory=inventory,
        )

    def resolve(
        self, wanted: Sequence[Artifact], *, everything: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> list[Pinned]:
        """Find and verify the files. Files that the host already has are skipped, except with a local directory as the source.

        The result lacks the optional files that the source does not offer.

        Args:
            wanted: files that this host needs.
            everything: files that any host may need. An archive is unpacked only once for all of them.
            observed: digests of the files on the host, by path.
        """
        problems = (
            () if self._bundle else _plan.source_problems(self._settings, is_folder=os.path.isdir(self._directory))
        )
        if wrong := [f"{what}. {remedy}." for what, remedy in problems]:
            raise ArtifactError("\n".join(wrong))
        # A local directory may contain the user's own builds, so official digests do not apply.
        official = {} if self._source == "directory" else official_digests(self._settings["digests"])
        self._pins = dataclasses.replace(self._pins, lock=self._lock_file.read(), official=official)
        wanted = [artifact for artifact in wanted if not artifact.optional or self._is_offered(artifact, observed)]
        if self._source == "directory":
            pinned, wrong = self._resolve_directory(wanted, observed)
        else:
            pinned, wrong = self._resolve_web(wanted, everything, observed)
        if wrong:
            resolved = {entry.artifact for entry in pinned}
            raise Unresolved(
                [*wrong, *_plan.version_advice([one for one in wanted if one not in resolved], observed)], pinned
            )
        if not self._check:
            self._lock_file.add(
                {entry.artifact.key: entry.digest for entry in pinned if entry.artifact.key not in self._pins.lock}
            )
        return pinned

    def url(self, artifact: Artifact) -> str:
        """URL from which a host downloads the file itself."""
        return f"{self._mirror}/{artifact.key}"

    def _is_offered(self, artifact: Artifact, observed: Mapping[str, Any]) -> bool:
        """Whether an optional file can be had. If so, it is verified like any other."""
        if observed.get(artifact.path) == self._pins.digest(artifact):
            return True
        if self._source == "directory":
            return os.path.isfile(os.path.join(self._directory, artifact.key))
        origin = self._origin(artifact)
        if any(self._pins.download_errors({artifact: origin})):
            # A mirror needs a pin even for the default version. Otherwise the user has chosen a version, and gets the error.
            return self._source != "mirror"
        if not self._pull and self._is_cached(artifact):
            return True
        return self._memory.once(f"existence of {origin.url}", lambda: self._exists(artifact, origin))

    def _exists(self, artifact: Artifact, origin: Origin) -> bool:
        try:
            self._size(origin)
        except ArtifactError as error:
            self._progress(f"The run goes on without {artifact.file}, which is optional. {error}")
            return False
        return True

    def _size(self, origin: Origin) -> int:
        return self._memory.once(f"size of {origin.url}", lambda: self._web.size(origin.url))

    # --- local directory

    def _resolve_directory(
        self, wanted: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> tuple[list[Pinned], list[str]]:
        paths = {artifact: os.path.join(self._directory, artifact.key) for artifact in wanted}
        digests = self.cache.digests(path for path in paths.values() if os.path.isfile(path))
        pinned, wrong = [], []
        for artifact, path in paths.items():
            pin = self._pins.of_file(artifact)
            found = digests.get(path)
            if found is None and pin and observed.get(artifact.path) == pin.digest:
                pinned.append(Pinned(artifact, pin.digest, "", 0))
            elif self._bundle and (problem := self._bundle.problem(ARTIFACTS + artifact.key, found=found)):
                wrong.append(problem)
            elif found is None:
                wrong.append(
                    f"{artifact.key} is not in the directory {self._directory}. Put it there, or choose another artifacts_source."
                )
            elif pin and pin.digest != found:
                wrong.append(pin.mismatch(artifact.key, found=found, where=path))
            elif observed.get(artifact.path) != found and _is_cut(path):
                wrong.append(
                    f"{path} lacks its end. Put the whole file there, and remove its line from the checksum file if it has one."
                )
            else:
                pinned.append(Pinned(artifact, found, path, os.path.getsize(path)))
        return pinned, wrong

    # --- official releases and mirrors

    def _resolve_web(
        self, wanted: Sequence[Artifact], everything: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> tuple[list[Pinned], list[str]]:
        if cut := list(self._pins_of_cut_downloads(wanted)):
            return [], cut
        known = {artifact: self._pins.digest(artifact) for artifact in wanted}
        done = [
            Pinned(artifact, digest, "", 0)
            for artifact, digest in known.items()
            if digest and observed.get(artifact.path) == digest
        ]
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
        siblings = {
            url: [artifact for artifact in everything if artifact.member and artifact.url == url] for url in together
        }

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

    def _pins_of_cut_downloads(self, wanted: Sequence[Artifact]) -> Iterator[str]:
        """Errors for files that an earlier version of the collection cached and pinned, although their download had ended early."""
        for artifact in wanted:
            path, pin = self._cached(artifact), self._pins.of_file(artifact)
            if pin and os.path.isfile(path) and _is_cut(path) and self.cache.digests([path])[path] == pin.digest:
                yield (
                    f"{artifact.key}: {pin.source} pins the checksum of {path}, a download that lacks its end. Remove the line of this file from "
                    f"the checksum file, then run again with {artifact.package} in artifacts_accept_unpinned."
                )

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
        paths = {artifact: self._cached(artifact) for artifact in artifacts}
        with self.cache.locked(origin.url):
            if not all(map(self._is_cached, artifacts)):
                # A preview needs the content of the files that the control node reads itself.
                if self._check and artifacts[0].architecture != _plan.ANY:
                    return self._resolve_dry(artifacts, origin)
                with self._memory.sharing_failure(f"download {origin.url} for {self._lock_file.path}"):
                    self._download(origin, siblings or artifacts)
        digests = self.cache.digests(paths.values())
        return [Pinned(artifact, digests[path], path, os.path.getsize(path)) for artifact, path in paths.items()]

    def _known_without_download(self, artifact: Artifact, origin: Origin) -> list[Pinned]:
        digest = self._pins.digest(artifact)
        if not digest and (published := self._published(origin)):
            digest = published.digest
        return [Pinned(artifact, digest, "", 0)] if digest else []

    def _is_cached(self, artifact: Artifact) -> bool:
        """Whether the cache has the file with its pinned digest. Without a pin, its download has to be recorded as complete."""
        path = self._cached(artifact)
        if not os.path.isfile(path):
            return False
        found, pinned = self.cache.digests([path])[path], self._pins.digest(artifact)
        # Members of archives never lacked their end.
        return found == pinned if pinned else bool(self._origin(artifact).member) or self.cache.is_complete(found)

    def _resolve_dry(self, artifacts: Sequence[Artifact], origin: Origin) -> list[Pinned]:
        """Resolve files without a download, for check mode. Only check that the URL exists, and read published digests."""
        size = self._size(origin)
        size = 0 if origin.member else size
        entries = [Pinned(artifact, self._pins.digest(artifact), "", size) for artifact in artifacts]
        if origin.member or self._pins.of_download(artifacts[0], origin):
            return entries
        published = self._published(origin)
        for entry in entries:
            locked = self._pins.of_file(entry.artifact)
            if published and locked and published.digest != locked.digest:
                raise ArtifactError(locked.mismatch(entry.artifact.key, found=published.digest, where=published.source))
        return [
            dataclasses.replace(entry, digest=entry.digest or (published.digest if published else ""))
            for entry in entries
        ]

    def _published(self, origin: Origin) -> Pin | None:
        """The published SHA-256 of a file. None if there is none."""
        if not origin.checksum:
            return None
        digest = self._memory.once(
            f"digest of {origin.url} in {origin.checksum}", lambda: self._web.published_digest(origin)
        )
        remedy = "Nothing was kept. Run again. If the problem persists, do not use this source."
        return Pin(digest, shown(origin.checksum), remedy) if digest else None

    def _download(self, origin: Origin, artifacts: Sequence[Artifact]) -> None:
        first = artifacts[0]
        path, pin = self._cached(first), self._pins.of_download(first, origin) or self._published(origin)
        if origin.member:
            members = {one.member: Wanted(one.key, self._cached(one), [self._pins.of_file(one)]) for one in artifacts}
            url, pin = (
                self._web.top_layer(origin.url, architecture=first.architecture, pin=pin)
                if is_image(origin.url)
                else (origin.url, pin)
            )
            self._web.unpack(url, Wanted(first.key, f"{path}.archive", [pin]), members)
        else:
            self._web.store(origin.url, Wanted(first.key, path, [pin, self._pins.of_file(first)]))
            self.cache.record_complete(self.cache.digests([path])[path])


def _is_cut(path: str) -> bool:
    with open(path, "rb") as file:
        return _completeness.is_whole(file) is False


def official_digests(path: str | None) -> dict[str, str]:
    """Digests of official files, from the list in the collection."""
    if not path:
        return {}
    try:
        with open(path, encoding="utf-8") as file:
            return _pins.parse_official(file.read())
    except OSError as error:
        raise ArtifactError(
            f"The list of official files {path} cannot be read: {error.strerror}. Install the collection again."
        ) from error
