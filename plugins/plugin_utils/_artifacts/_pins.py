# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which digest a file must have, and which files may be downloaded without one. It accesses neither files nor the network."""

from __future__ import annotations

import dataclasses
import posixpath
import re
import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, ArtifactError

_SHA256 = re.compile(r"[0-9a-f]{64}\Z")
_ALGORITHMS = {64: "sha256", 128: "sha512"}

OFFICIAL = "the list of official files in this collection"
OWN_BUILD = "For a build of your own, set official: false for its package in artifacts_extra."

MANIFEST = ("registry", "manifest")
"""Architecture and file in the key of an image's digest. With them its line has the form of all others, which each version of the collection reads."""


def algorithm(digest: str) -> str:
    """Algorithm of a digest, as hashlib names it."""
    return _ALGORITHMS[len(digest)]


@dataclasses.dataclass(frozen=True)
class Pin:
    """A digest that a file must have.

    Attributes:
        digest: SHA-256 or SHA-512 in lower case.
        source: where the digest comes from, for errors.
        remedy: what to do if the file has another digest.
    """

    digest: str
    source: str
    remedy: str

    def mismatch(self, name: str, *, found: str, where: str) -> str:
        """The error for a file with another digest."""
        kind = algorithm(self.digest).replace("sha", "SHA-")
        return f"{name}: {self.source} expects {kind} {self.digest}, but {where} has {found}. {self.remedy}"


def official_name(artifact: Artifact) -> str:
    """Key of the official file in the shipped list of digests: PACKAGE/VERSION/ARCHITECTURE/NAME."""
    return posixpath.join(posixpath.dirname(artifact.key), posixpath.basename(artifact.url))


def parse_release(text: str) -> tuple[str, str | None]:
    """Package and version of PACKAGE=VERSION. A package alone has no version."""
    package, sign, version = text.partition("=")
    return package.strip(), re.sub(r"\Av(?=\d)", "", version.strip()) if sign else None


def image_digests(lock: Mapping[str, str]) -> dict[tuple[str, str], str]:
    """The digests of images in a checksum file, by package and version."""
    entries = ((tuple(key.split("/")), digest) for key, digest in lock.items())
    return {(parts[0], parts[1]): f"sha256:{digest}" for parts, digest in entries if parts[2:] == MANIFEST}


def lock_pin(digest: str, lock_file: str) -> Pin:
    """A pin from a lock file."""
    remedy = f"If the new file is what you want, remove the entry from {lock_file} and run again; otherwise put the right file there."
    return Pin(digest, lock_file, remedy)


@dataclasses.dataclass(frozen=True)
class Origin:
    """Where a file is downloaded from.

    Attributes:
        url: URL of the file, or of the archive that contains it.
        member: path inside the archive; empty if the URL is that of the file itself.
        checksum: URL of the published checksum; empty if there is none.
        checksum_needed: whether a missing checksum is an error. Upstream publishes all checksums of the catalogue, but a mirror may lack them.
    """

    url: str
    member: str
    checksum: str
    checksum_needed: bool

    @property
    def is_plain_http(self) -> bool:
        return any(address.startswith("http://") for address in (self.url, self.checksum))


@dataclasses.dataclass(frozen=True)
class Pins:
    """The digests that are known before a download.

    Attributes:
        official: digests of official files that the collection ships, by PACKAGE/VERSION/ARCHITECTURE/NAME.
        lock: SHA-256 of installed files, by key of the artifact.
        lock_file: path of the lock file; empty if there is none.
        accepted: what may be downloaded without a pin, each as PACKAGE=VERSION, or as PACKAGE for all its versions.
        inventory: the options that name the inventory of the run, for commands in errors.
    """

    official: Mapping[str, str]
    lock: Mapping[str, str]
    lock_file: str
    accepted: Collection[str]
    inventory: str = ""

    def of_official_file(self, artifact: Artifact) -> Pin | None:
        """The pin of the official file: the artifact itself, or the archive that contains it."""
        digest = self.official.get(official_name(artifact)) if artifact.official else None
        return Pin(digest, OFFICIAL, f"Do not use this file. {OWN_BUILD}") if digest else None

    def of_download(self, artifact: Artifact, origin: Origin) -> Pin | None:
        """The pin of the file at the URL."""
        # A mirror may serve the extracted file. The digest of the official archive does not apply to it.
        return self.of_official_file(artifact) if origin.member == artifact.member else None

    def of_file(self, artifact: Artifact) -> Pin | None:
        """The pin of the artifact itself in the lock file."""
        digest = self.lock.get(artifact.key)
        return lock_pin(digest, self.lock_file) if digest else None

    def digest(self, artifact: Artifact) -> str:
        """The SHA-256 that the artifact must have; empty if it is unknown before the download."""
        return self.lock.get(artifact.key) or self._official_sha256(artifact)

    def _official_sha256(self, artifact: Artifact) -> str:
        pin = None if artifact.member else self.of_official_file(artifact)
        return pin.digest if pin and algorithm(pin.digest) == "sha256" else ""

    def conflicts(self, artifacts: Iterable[Artifact]) -> Iterator[str]:
        """Errors for files whose digest in the lock file differs from that of the official file."""
        for artifact in artifacts:
            locked, official = self.lock.get(artifact.key, ""), self._official_sha256(artifact)
            if locked and official and locked != official:
                yield (
                    f"{artifact.key}: {self.lock_file} pins SHA-256 {locked}, but {OFFICIAL} has {official}. Remove the entry from "
                    f"{self.lock_file} to install the official file. {OWN_BUILD}"
                )

    def download_errors(self, origins: Mapping[Artifact, Origin]) -> Iterator[str]:
        """Errors for files that may not be downloaded. Files with the same reason share one message."""
        unpinned = [
            artifact
            for artifact, origin in origins.items()
            if not (self.of_file(artifact) or self.of_download(artifact, origin))
        ]
        plain = [artifact for artifact in unpinned if origins[artifact].is_plain_http]
        unknown = [artifact for artifact in unpinned if artifact not in plain and not self._is_accepted(artifact)]
        by_hand = f"add the SHA-256 of each file to {self.lock_file or 'a checksum file'}"
        if unknown:
            accepted = ", ".join(sorted({*self.accepted, *_releases(unknown)}))
            yield (
                f"Not downloaded, because their checksums are not known: {_listed(unknown)}. You can {by_hand}, or accept what is published "
                f"over HTTPS with artifacts_accept_unpinned: [{accepted}].{self._pin_advice(unknown)}"
            )
        if plain:
            yield (
                f"Not downloaded, because their checksums are not known and their source uses plain HTTP: {_listed(plain)}. Use a source with "
                f"HTTPS, or {by_hand}.{self._pin_advice(plain)}"
            )

    def additions(self, digests: Mapping[str, str], *, where: str) -> dict[str, str]:
        """Those digests that the lock file lacks. It must agree with the others."""
        for key, digest in digests.items():
            if self.lock.get(key, digest) != digest:
                raise ArtifactError(lock_pin(self.lock[key], self.lock_file).mismatch(key, found=digest, where=where))
        return {key: digest for key, digest in digests.items() if key not in self.lock}

    def _is_accepted(self, artifact: Artifact) -> bool:
        return not {(artifact.package, None), parse_release(*_releases([artifact]))}.isdisjoint(
            map(parse_release, self.accepted)
        )

    def _pin_advice(self, artifacts: Iterable[Artifact]) -> str:
        """The command on a line of its own. Empty if it cannot help, as with the archive of an image."""
        releases = _releases(artifact for artifact in artifacts if artifact.url.startswith("https://"))
        if not (releases and self.lock_file):
            return ""
        variable = shlex.quote(f"pin_versions={','.join(releases)}")
        command = f"ansible-playbook {self.inventory or '-i INVENTORY'} quorate.kubernetes.pin -e {variable}"
        return f" This command adds them from upstream, and verifies signatures:\n  {command}"


def _releases(artifacts: Iterable[Artifact]) -> list[str]:
    return sorted({f"{artifact.package}={artifact.version}" for artifact in artifacts})


def _listed(artifacts: Iterable[Artifact]) -> str:
    return ", ".join(artifact.key for artifact in artifacts)


# --- file formats ------------------------------------------------------------------------------------------------------


def parse_official(text: str) -> dict[str, str]:
    """Parse the list of digests that the collection ships. Lines that begin with # are comments."""
    lines = (line.partition("  ") for line in text.splitlines() if line and not line.startswith("#"))
    return {key: digest for digest, _space, key in lines}


def parse_lock(text: str, path: str) -> dict[str, str]:
    """Parse a lock file, which has the format of sha256sum. Returns the digests by key."""
    lock: dict[str, str] = {}
    for number, line in enumerate(text.splitlines(), 1):
        words = line.partition("#")[0].split()
        if not words:
            continue
        # A key in another spelling would pin nothing. sha256sum marks binary files with a star, and find starts paths with a dot.
        digest, key = words[0].lower(), words[-1].removeprefix("*").replace("\\", "/").removeprefix("./")
        if len(words) != 2 or not _SHA256.match(digest) or not key.isprintable() or lock.get(key, digest) != digest:
            raise ArtifactError(
                f"Line {number} of the checksum file {path} is not a SHA-256, two spaces and PACKAGE/VERSION/ARCHITECTURE/FILE, each file "
                "once. Restore the last good version of the file."
            )
        lock[key] = digest
    return lock


def lock_text(lock: Mapping[str, str]) -> str:
    """Format a lock file for C(sha256sum --check). It is sorted, so that its diffs are easy to read."""
    return "".join(f"{lock[key]}  {key}\n" for key in sorted(lock))


def published_digest(text: str, name: str) -> str | None:
    """SHA-256 of a file from a published checksum file, which has only the digest or the format of sha256sum; None if it is not in there."""
    for line in text.splitlines():
        words = line.split()
        if not words or not _SHA256.match(words[0].lower()):
            continue
        if len(words) == 1 or posixpath.basename(words[-1].lstrip("*")) == name:
            return words[0].lower()
    return None
