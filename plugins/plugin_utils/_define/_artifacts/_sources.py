# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the artifacts of a host in their source or in the cache, and pins them."""

from __future__ import annotations

import dataclasses
import hashlib
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ....module_utils._artifacts import _plan
from ....module_utils._artifacts._download import is_image, redact_url
from ....module_utils._artifacts._plan import Artifact, ArtifactError, PinnedArtifact
from ..._common._run_files import _vaulted
from ..._state._records import _pins
from ..._state._records._pins import DownloadOrigin, Pin, Pins
from . import _completeness
from ._bundle_contents import ARTIFACTS
from ._cache import ArtifactCache, ChecksumFile
from ._run_memory import RequestCache
from ._unpacked_bundle import UnpackedBundle
from ._web import DownloadTarget, WebClient

MAX_PARALLEL_DOWNLOADS = 4


class UnresolvedArtifactsError(ArtifactError):
    """Some files are missing in the source, or differ from their pinned digests.

    Attributes:
        found: the files without problems.
    """

    def __init__(self, problems: Sequence[str], found: Sequence[PinnedArtifact]) -> None:
        super().__init__("\n".join(problems))
        self.found = list(found)


class ArtifactResolver:
    """Finds and verifies the files of one host, and pins new ones.

    Args:
        settings: the options of the module artifacts.
        check: check mode. Nothing is pinned, and only files for the control node itself are downloaded.
        progress: gets a line for each download.
        memory: shares the results of requests with the other hosts of the run.
    """

    def __init__(
        self,
        settings: Mapping[str, Any],
        *,
        check: bool,
        progress: Callable[[str], None],
        memory: RequestCache,
    ) -> None:
        self._settings = settings
        self._source = settings["source"]
        self._bundle = UnpackedBundle(settings["unpacked_bundle"]) if settings.get("unpacked_bundle") else None
        if self._bundle:
            self._directory = os.path.join(self._bundle.directory, ARTIFACTS)
        else:
            self._directory = os.path.expanduser(settings["directory"] or "")
        self._mirror = (settings["mirror"] or "").rstrip("/")
        self._hosts_download = settings["delivery"] == "pull" and self._source != "directory"
        self._check_mode = check
        self._web = WebClient(progress)
        self._progress = progress
        self._requests = memory
        self.cache = ArtifactCache(settings["cache"])
        self._lock_file = ChecksumFile(settings["lock_file"] or "", self.cache)
        self._pins = Pins(
            official={},
            lock={},
            lock_file=self._lock_file.path,
            accepted=settings["accept_unpinned"],
        )

    def resolve(
        self, wanted: Sequence[Artifact], *, everything: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> list[PinnedArtifact]:
        """Find and verify the files.

        Files that the host already has are skipped, except with a local directory as the source.
        The result lacks the optional files that the source does not offer.

        Args:
            wanted: files that this host needs.
            everything: files that any host may need. An archive is unpacked only once for all of them.
            observed: digests of the files on the host, by path.
        """
        if not self._bundle:
            self._validate_settings()
        # A local directory may contain the user's own builds, so official digests do not apply.
        official = {} if self._source == "directory" else read_official_digests(self._settings["digests"])
        self._pins = dataclasses.replace(self._pins, lock=self._lock_file.read(), official=official)

        wanted = [artifact for artifact in wanted if not artifact.optional or self._is_offered(artifact, observed)]
        if self._source == "directory":
            pinned, problems = self._resolve_directory(wanted, observed)
        else:
            pinned, problems = self._resolve_web(wanted, everything, observed)
        if problems:
            resolved = {entry.artifact for entry in pinned}
            unresolved = [artifact for artifact in wanted if artifact not in resolved]
            raise UnresolvedArtifactsError(problems + _plan.suggest_installed_versions(unresolved, observed), pinned)

        if not self._check_mode:
            new_entries = [entry for entry in pinned if entry.artifact.key not in self._pins.lock]
            self._lock_file.add({entry.artifact.key: entry.digest for entry in new_entries})
        return pinned

    def get_mirror_url(self, artifact: Artifact) -> str:
        """Return the URL of a file on the mirror."""
        return f"{self._mirror}/{artifact.key}"

    def get_origin_for_host(self, artifact: Artifact) -> DownloadOrigin | None:
        """Return where a host downloads a file itself; None if the control node sends it."""
        if not self._hosts_download or artifact.architecture == _plan.ANY_ARCHITECTURE:
            return None
        origin = self._get_origin(artifact)
        return origin if _is_for_hosts(origin.url) else None

    def _validate_settings(self) -> None:
        problems = _plan.find_source_problems(self._settings, is_folder=os.path.isdir(self._directory))
        messages = [f"{problem}. {remedy}." for problem, remedy in problems]
        if messages:
            raise ArtifactError("\n".join(messages))

    def _is_offered(self, artifact: Artifact, observed: Mapping[str, Any]) -> bool:
        """Whether an optional file is available. If so, it is verified like any other."""
        if observed.get(artifact.path) == self._pins.get_expected_digest(artifact):
            return True
        if self._source == "directory":
            return os.path.isfile(os.path.join(self._directory, artifact.key))
        origin = self._get_origin(artifact)
        if any(self._pins.find_download_errors({artifact: origin})):
            # A mirror needs a pin even for the default version.
            # Otherwise the user has chosen a version, and gets the error.
            return self._source != "mirror"
        if self._is_cached(artifact):
            return True
        return self._requests.fetch_once(f"existence of {origin.url}", lambda: self._exists(artifact, origin))

    def _exists(self, artifact: Artifact, origin: DownloadOrigin) -> bool:
        try:
            self._fetch_size(origin)
        except ArtifactError as error:
            self._progress(f"The run goes on without {artifact.file}, which is optional. {error}")
            return False
        return True

    def _fetch_size(self, origin: DownloadOrigin) -> int:
        return self._requests.fetch_once(f"size of {origin.url}", lambda: self._web.fetch_size(origin.url))

    # --- local directory

    def _resolve_directory(
        self, wanted: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> tuple[list[PinnedArtifact], list[str]]:
        """Return the usable files of a local directory or a bundle, and an error message for each other file."""
        paths = {artifact: os.path.join(self._directory, artifact.key) for artifact in wanted}
        digests = self.cache.hash_files(path for path in paths.values() if os.path.isfile(path))
        pinned = []
        problems = []
        for artifact, path in paths.items():
            pin = self._pins.get_locked_pin(artifact)
            digest = digests.get(path)
            if digest is None and pin and observed.get(artifact.path) == pin.digest:
                pinned.append(PinnedArtifact(artifact, pin.digest, source="", size=0))
            elif self._bundle and (problem := self._bundle.find_problem(ARTIFACTS + artifact.key, found=digest)):
                problems.append(problem)
            elif digest is None:
                problems.append(
                    f"{artifact.key} is not in the directory {self._directory}. "
                    "Put it there, or choose another artifacts_source."
                )
            elif pin and pin.digest != digest:
                problems.append(pin.describe_mismatch(artifact.key, found=digest, where=path))
            elif observed.get(artifact.path) != digest and _is_truncated(path):
                problems.append(
                    f"{path} is truncated. Put the whole file there, and remove its line from the checksum file if "
                    "it has one."
                )
            else:
                pinned.append(PinnedArtifact(artifact, digest, path, os.path.getsize(path)))
        return pinned, problems

    # --- official releases and mirrors

    def _resolve_web(
        self, wanted: Sequence[Artifact], everything: Sequence[Artifact], observed: Mapping[str, Any]
    ) -> tuple[list[PinnedArtifact], list[str]]:
        """Return the usable files of upstream or a mirror, and the error messages for the others."""
        problems = list(self._find_truncated_downloads(wanted))
        if problems:
            return [], problems

        pinned = []
        origins: dict[Artifact, DownloadOrigin] = {}
        for artifact in wanted:
            digest = self._pins.get_expected_digest(artifact)
            if digest and observed.get(artifact.path) == digest:
                pinned.append(PinnedArtifact(artifact, digest, source="", size=0))
                continue
            try:
                origins[artifact] = self._get_origin(artifact)
            except ArtifactError as error:
                problems.append(str(error))
        pin_problems = [*self._pins.find_conflicts(wanted), *self._pins.find_download_errors(origins)]
        if pin_problems:
            return pinned, problems + pin_problems

        downloaded, download_problems = self._resolve_in_parallel(origins, everything)
        pinned += downloaded
        positions = {artifact: index for index, artifact in enumerate(wanted)}
        pinned.sort(key=lambda entry: positions[entry.artifact])
        return pinned, problems + download_problems

    def _resolve_in_parallel(
        self, origins: Mapping[Artifact, DownloadOrigin], everything: Sequence[Artifact]
    ) -> tuple[list[PinnedArtifact], list[str]]:
        artifacts_by_url: dict[str, list[Artifact]] = {}
        for artifact, origin in origins.items():
            artifacts_by_url.setdefault(origin.url, []).append(artifact)

        def try_url(url: str) -> tuple[list[PinnedArtifact], str]:
            archive_members = [artifact for artifact in everything if artifact.member and artifact.url == url]
            try:
                return self._resolve_url(artifacts_by_url[url], archive_members), ""
            except ArtifactError as error:
                return [], str(error)

        pinned = []
        problems = []
        with ThreadPoolExecutor(MAX_PARALLEL_DOWNLOADS) as executor:
            for entries, problem in executor.map(try_url, artifacts_by_url):
                pinned += entries
                if problem:
                    problems.append(problem)
        return pinned, problems

    def _find_truncated_downloads(self, wanted: Sequence[Artifact]) -> Iterator[str]:
        """Yield an error for each truncated download that formats 1 to 4 have cached and pinned."""
        for artifact in wanted:
            path = self._get_cache_path(artifact)
            pin = self._pins.get_locked_pin(artifact)
            if pin and os.path.isfile(path) and _is_truncated(path) and self.cache.hash_file(path) == pin.digest:
                yield (
                    f"{artifact.key}: {pin.source} pins the checksum of {path}, a download that is truncated. "
                    f"Remove the line of this file from the checksum file, then run again with {artifact.package} in "
                    "artifacts_accept_unpinned."
                )

    def _get_origin(self, artifact: Artifact) -> DownloadOrigin:
        if self._source == "mirror":
            return DownloadOrigin(
                self.get_mirror_url(artifact), "", self.get_mirror_url(artifact) + ".sha256", checksum_needed=False
            )
        if not artifact.url:
            raise ArtifactError(
                f"{artifact.key} has no official address. "
                "Set artifacts_source to mirror or directory, give the package a url in artifacts_extra, or, "
                "for container images, set artifacts_images to registry."
            )
        return DownloadOrigin(artifact.url, artifact.member, artifact.checksum, checksum_needed=True)

    def _get_cache_path(self, artifact: Artifact) -> str:
        # A cached file counts as official only if it was downloaded with the official digest.
        name = "official" if self._pins.get_official_pin(artifact) else "unlisted"
        if self._source == "mirror":
            name = "mirror-" + hashlib.sha256(self._mirror.encode()).hexdigest()[:12]
        return self.cache.path(name, artifact.key)

    def _resolve_url(self, artifacts: Sequence[Artifact], archive_members: Sequence[Artifact]) -> list[PinnedArtifact]:
        """Resolve all files that are downloaded from one URL."""
        origin = self._get_origin(artifacts[0])
        if self.get_origin_for_host(artifacts[0]):
            entries = self._resolve_without_download(artifacts, origin)
            if entries:
                return entries
        paths = {artifact: self._get_cache_path(artifact) for artifact in artifacts}
        with self.cache.locked(origin.url):
            if self._pins.is_first_use(artifacts[0], origin):
                pin = self._fetch_first_pin(artifacts[0], origin)
                if self._check_mode:
                    return self._resolve_in_check_mode(artifacts, origin)
                # A file in the cache may be from another URL, so it does not count.
                self._requests.fetch_once(
                    f"first use of {origin.url} for {paths[artifacts[0]]}",
                    lambda: self._download(origin, archive_members or artifacts, pin=pin),
                )
            elif not all(map(self._is_cached, artifacts)):
                # A preview needs the content of the files that the control node reads itself.
                if self._check_mode and artifacts[0].architecture != _plan.ANY_ARCHITECTURE:
                    return self._resolve_in_check_mode(artifacts, origin)
                with self._requests.share_failure(f"download {origin.url} for {self._lock_file.path}"):
                    self._download(origin, archive_members or artifacts)
        digests = self.cache.hash_files(paths.values())
        return [
            PinnedArtifact(artifact, digests[path], path, os.path.getsize(path)) for artifact, path in paths.items()
        ]

    def _resolve_without_download(self, artifacts: Sequence[Artifact], origin: DownloadOrigin) -> list[PinnedArtifact]:
        """Resolve files that the host downloads. Empty if the cache has them, or only a download shows a digest."""
        if all(self._pins.get_expected_digest(artifact) and self._is_cached(artifact) for artifact in artifacts):
            return []
        digests = {artifact: self._find_digest_without_download(artifact, origin) for artifact in artifacts}
        if not all(digests.values()):
            return []
        size = self._requests.fetch_once(f"probe of {origin.url}", lambda: self._web.probe_size(origin.url))
        size = 0 if origin.member else size
        return [PinnedArtifact(artifact, digest, source="", size=size) for artifact, digest in digests.items()]

    def _find_digest_without_download(self, artifact: Artifact, origin: DownloadOrigin) -> str:
        digest = self._pins.get_expected_digest(artifact)
        # The digest of an archive does not tell those of its members, and a SHA-512 does not tell the SHA-256.
        if digest or origin.member or self._pins.get_download_pin(artifact, origin):
            return digest
        if self._pins.is_first_use(artifact, origin):
            return self._fetch_first_pin(artifact, origin).digest
        published = self._fetch_published_pin(origin)
        return published.digest if published else ""

    def _fetch_first_pin(self, artifact: Artifact, origin: DownloadOrigin) -> Pin:
        return self._fetch_published_pin(origin) or self._fetch_github_pin(artifact)

    def _is_cached(self, artifact: Artifact) -> bool:
        """Whether the cache has the file with its pinned digest.

        Without a pin, its download has to be recorded as complete.
        """
        path = self._get_cache_path(artifact)
        if not os.path.isfile(path):
            return False
        digest = self.cache.hash_file(path)
        expected_digest = self._pins.get_expected_digest(artifact)
        if expected_digest:
            return digest == expected_digest
        # No version of the collection has cached a truncated member of an archive.
        return bool(self._get_origin(artifact).member) or self.cache.is_complete(digest)

    def _resolve_in_check_mode(self, artifacts: Sequence[Artifact], origin: DownloadOrigin) -> list[PinnedArtifact]:
        """Resolve files without a download, for check mode.

        Only check that the URL exists, and read published digests.
        """
        size = self._fetch_size(origin)
        size = 0 if origin.member else size
        entries = [
            PinnedArtifact(artifact, self._pins.get_expected_digest(artifact), "", size) for artifact in artifacts
        ]
        if origin.member or self._pins.get_download_pin(artifacts[0], origin):
            return entries
        published = self._fetch_published_pin(origin)
        if not published:
            return entries
        for entry in entries:
            locked = self._pins.get_locked_pin(entry.artifact)
            if locked and published.digest != locked.digest:
                raise ArtifactError(
                    locked.describe_mismatch(entry.artifact.key, found=published.digest, where=published.source)
                )
        return [dataclasses.replace(entry, digest=entry.digest or published.digest) for entry in entries]

    def _fetch_published_pin(self, origin: DownloadOrigin) -> Pin | None:
        """Return the published SHA-256 of a file. None if there is none."""
        if not origin.checksum:
            return None
        digest = self._requests.fetch_once(
            f"digest of {origin.url} in {origin.checksum}", lambda: self._web.fetch_published_digest(origin)
        )
        remedy = "Nothing was kept. Run again. If the problem persists, do not use this source."
        return Pin(digest, redact_url(origin.checksum), remedy) if digest else None

    def _fetch_github_pin(self, artifact: Artifact) -> Pin:
        """Return the SHA-256 that GitHub has recorded for a download. Without one, the user has to decide."""

        def fetch_digest() -> str:
            for url, digest in _pins.find_at_github(artifact, self._web.read):
                self._progress(f"artifacts: take the checksum of {artifact.key} from {url}")
                return digest
            raise ArtifactError("api.github.com has none for it.")

        try:
            digest = self._requests.fetch_once(f"digest of {artifact.url} at GitHub", fetch_digest)
        except ArtifactError as error:
            raise ArtifactError(
                f"{artifact.key} was not downloaded, because its checksum is not known: {error} "
                "GitHub limits the requests of an address in each hour. Run again later, or rely on HTTPS alone: "
                f"add {artifact.package}={artifact.version} to artifacts_accept_unpinned."
            ) from error
        return Pin(digest, "api.github.com", "Nothing was kept. If the problem persists, do not use this file.")

    def _download(self, origin: DownloadOrigin, artifacts: Sequence[Artifact], *, pin: Pin | None = None) -> None:
        """Download one URL into the cache: a single artifact, or an archive or image that contains several."""
        first = artifacts[0]
        self.cache.delete_old_versions(first)
        path = self._get_cache_path(first)
        pin = pin or self._pins.get_download_pin(first, origin) or self._fetch_published_pin(origin)
        if not origin.member:
            self._web.store(origin.url, DownloadTarget(first.key, path, pins=[pin, self._pins.get_locked_pin(first)]))
            self.cache.record_complete(self.cache.hash_file(path))
            return

        members = {}
        for artifact in artifacts:
            member_pin = self._pins.get_locked_pin(artifact)
            members[artifact.member] = DownloadTarget(artifact.key, self._get_cache_path(artifact), pins=[member_pin])
        url = origin.url
        if is_image(url):
            url, pin = self._web.find_top_layer(url, architecture=first.architecture, pin=pin)
        self._web.unpack(url, DownloadTarget(first.key, f"{path}.archive", pins=[pin]), members)


def _is_for_hosts(url: str) -> bool:
    """Whether a host can use a URL and may know it. A login, a query and a vaulted text may be secret."""
    return re.fullmatch(r"https?://[^@?]+", url) is not None and _vaulted.hide(url) == url


def _is_truncated(path: str) -> bool:
    with open(path, "rb") as file:
        return _completeness.is_complete(file) is False


def read_official_digests(path: str | None) -> dict[str, str]:
    """Read the digests of official files, from the list in the collection."""
    if not path:
        return {}
    try:
        with open(path, encoding="utf-8") as file:
            return _pins.parse_official(file.read())
    except OSError as error:
        raise ArtifactError(
            f"The list of official files {path} cannot be read: {error.strerror}. Install the collection again."
        ) from error
