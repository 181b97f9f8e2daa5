# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which digest a file must have, and what may be downloaded without one.

A pin is such an expected digest. The lock file is the cluster's checksum file, C(artifacts_lock_file).
This file accesses neither files nor the network.
"""

from __future__ import annotations

import dataclasses
import json
import posixpath
import re
import shlex
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping

from ....module_utils._artifacts._plan import Artifact, ArtifactError
from ..._common import _command

_SHA256 = re.compile(r"[0-9a-f]{64}\Z")
GITHUB_RELEASE_URL = re.compile(
    r"https://github\.com/(?P<repository>[^/]+/[^/]+)/releases/download/(?P<tag>[^/]+)/(?P<name>[^/]+)"
)
_ALGORITHMS = {64: "sha256", 128: "sha512"}

OFFICIAL_LIST = "the list of official files in this collection"
OWN_BUILD_ADVICE = "For a build of your own, set official: false for its package in artifacts_extra."

PINNED_AT_FIRST_USE = (
    "https://dl.k8s.io/v1.36.8/",
    "https://dl.k8s.io/v1.38.0/",
    "https://github.com/containerd/containerd/releases/download/v2.4.4/",
    "https://github.com/etcd-io/etcd/releases/download/v3.6.18/",
    "https://github.com/etcd-io/etcd/releases/download/v3.7.5/",
    "https://github.com/flannel-io/flannel/releases/download/v0.28.10/",
    "https://github.com/flannel-io/flannel/releases/download/v0.28.11/",
    "https://github.com/flannel-io/cni-plugin/releases/download/v1.9.1-flannel1/",
    "https://github.com/opencontainers/runc/releases/download/v1.5.4/",
)
"""Default releases that the list of official files lacks. A run takes their digests from upstream, as pin does.

Former defaults stay, because clusters keep their versions. Remove a release here once make digests has added it.
"""

MANIFEST = ("registry", "manifest")
"""Architecture and file in the key of an image's digest.

With them its line has the form of all others, which each version of the collection reads.
"""


def get_algorithm(digest: str) -> str:
    """Return the algorithm of a digest, as hashlib names it."""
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

    def describe_mismatch(self, name: str, *, found: str, where: str) -> str:
        """Return the error for a file with another digest."""
        kind = get_algorithm(self.digest).replace("sha", "SHA-")
        return f"{name}: {self.source} expects {kind} {self.digest}, but {where} has {found}. {self.remedy}"


def get_official_key(artifact: Artifact) -> str:
    """Return the key of the official file in the shipped list of digests: PACKAGE/VERSION/ARCHITECTURE/NAME."""
    return posixpath.join(posixpath.dirname(artifact.key), posixpath.basename(artifact.url))


def parse_release(text: str) -> tuple[str, str | None]:
    """Split PACKAGE=VERSION, and drop a leading C(v) of the version. A package alone has the version None.

    The separators of pip, Go, images and the record of versions count too.
    """
    package, *rest = re.split(r" *(?:==|[=@: ]) *", text.strip(), maxsplit=1)
    if not rest:
        return package, None
    return package, re.sub(r"\Av(?=\d)", "", rest[0])


def select_image_digests(lock: Mapping[str, str]) -> dict[tuple[str, str], str]:
    """Return the digests of images in a checksum file, by package and version."""
    digests = {}
    for key, digest in lock.items():
        parts = key.split("/")
        if tuple(parts[2:]) == MANIFEST:
            package, version = parts[:2]
            digests[package, version] = f"sha256:{digest}"
    return digests


def make_lock_pin(digest: str, lock_file: str) -> Pin:
    """Make the pin for an entry of a lock file."""
    remedy = (
        f"If the new file is what you want, remove the entry from {lock_file} and run again; otherwise put the right "
        "file there."
    )
    return Pin(digest, lock_file, remedy)


@dataclasses.dataclass(frozen=True)
class DownloadOrigin:
    """Where a file is downloaded from.

    Attributes:
        url: URL of the file, or of the archive that contains it.
        member: path inside the archive; empty if the URL is that of the file itself.
        checksum: URL of the published checksum; empty if there is none.
        checksum_needed: whether a missing checksum is an error. Upstream publishes all checksums of the catalogue, but
            a mirror may lack them.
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
    """

    official: Mapping[str, str]
    lock: Mapping[str, str]
    lock_file: str
    accepted: Collection[str]

    def get_official_pin(self, artifact: Artifact) -> Pin | None:
        """Return the pin of the official file: the artifact itself, or the archive that contains it."""
        digest = self.official.get(get_official_key(artifact)) if artifact.official else None
        return Pin(digest, OFFICIAL_LIST, f"Do not use this file. {OWN_BUILD_ADVICE}") if digest else None

    def get_download_pin(self, artifact: Artifact, origin: DownloadOrigin) -> Pin | None:
        """Return the pin of the file at the URL."""
        # A mirror may serve the extracted file. The digest of the official archive does not apply to it.
        return self.get_official_pin(artifact) if origin.member == artifact.member else None

    def get_locked_pin(self, artifact: Artifact) -> Pin | None:
        """Return the pin of the artifact itself in the lock file."""
        digest = self.lock.get(artifact.key)
        return make_lock_pin(digest, self.lock_file) if digest else None

    def get_expected_digest(self, artifact: Artifact) -> str:
        """Return the SHA-256 that the artifact must have; empty if it is unknown before the download."""
        return self.lock.get(artifact.key) or self._get_official_sha256(artifact)

    def _get_official_sha256(self, artifact: Artifact) -> str:
        pin = None if artifact.member else self.get_official_pin(artifact)
        return pin.digest if pin and get_algorithm(pin.digest) == "sha256" else ""

    def find_conflicts(self, artifacts: Iterable[Artifact]) -> Iterator[str]:
        """Yield errors for files whose digest in the lock file differs from that of the official file."""
        for artifact in artifacts:
            locked = self.lock.get(artifact.key, "")
            official = self._get_official_sha256(artifact)
            if locked and official and locked != official:
                yield (
                    f"{artifact.key}: {self.lock_file} pins SHA-256 {locked}, but {OFFICIAL_LIST} has {official}. "
                    f"Remove the entry from {self.lock_file} to install the official file. {OWN_BUILD_ADVICE}"
                )

    def is_first_use(self, artifact: Artifact, origin: DownloadOrigin) -> bool:
        """Whether this is the first use of a default release that nothing pins, and that the user has not accepted."""
        # Without a lock file, each run would be the first.
        if not self.lock_file or origin.is_plain_http or not origin.url.startswith(PINNED_AT_FIRST_USE):
            return False
        return not (self.get_locked_pin(artifact) or self.get_official_pin(artifact) or self._is_accepted(artifact))

    def find_download_errors(self, origins: Mapping[Artifact, DownloadOrigin]) -> Iterator[str]:
        """Yield errors for files that may not be downloaded. Files with the same reason share one message."""
        unpinned = [
            artifact
            for artifact, origin in origins.items()
            if not (self.get_locked_pin(artifact) or self.get_download_pin(artifact, origin))
            and not self.is_first_use(artifact, origin)
        ]
        insecure = [artifact for artifact in unpinned if origins[artifact].is_plain_http]
        not_accepted = [
            artifact for artifact in unpinned if artifact not in insecure and not self._is_accepted(artifact)
        ]
        by_hand = f"add the SHA-256 of each file to {self.lock_file or 'a checksum file'}"
        if not_accepted:
            accepted = ", ".join(sorted({*self.accepted, *_format_releases(not_accepted)}))
            yield (
                f"Not downloaded, because their checksums are not known: {_join_keys(not_accepted)}. "
                f"You can {by_hand}, or accept what is published over HTTPS with artifacts_accept_unpinned: "
                f"[{accepted}].{self._suggest_pin_command(not_accepted)}"
            )
        if insecure:
            yield (
                "Not downloaded, because their checksums are not known and their source uses plain HTTP: "
                f"{_join_keys(insecure)}. Use a source with HTTPS, or {by_hand}.{self._suggest_pin_command(insecure)}"
            )

    def select_new_digests(self, digests: Mapping[str, str], *, where: str) -> dict[str, str]:
        """Return the digests that the lock file lacks. Raise an error if it contradicts one of the others."""
        for key, digest in digests.items():
            if self.lock.get(key, digest) != digest:
                pin = make_lock_pin(self.lock[key], self.lock_file)
                raise ArtifactError(pin.describe_mismatch(key, found=digest, where=where))
        return {key: digest for key, digest in digests.items() if key not in self.lock}

    def _is_accepted(self, artifact: Artifact) -> bool:
        accepted = [parse_release(entry) for entry in self.accepted]
        any_version = (artifact.package, None)
        this_version = parse_release(f"{artifact.package}={artifact.version}")
        return any_version in accepted or this_version in accepted

    def _suggest_pin_command(self, artifacts: Iterable[Artifact]) -> str:
        """Suggest the playbook pin. Empty if it cannot help, as with the archive of an image."""
        releases = _format_releases(artifact for artifact in artifacts if artifact.url.startswith("https://"))
        if not (releases and self.lock_file):
            return ""
        variable = shlex.quote(f"pin_versions={','.join(releases)}")
        command = _command.format_playbook("pin", "-e", variable)
        return f" This command adds them from upstream, and verifies signatures:\n  {command}"


def _format_releases(artifacts: Iterable[Artifact]) -> list[str]:
    return sorted({f"{artifact.package}={artifact.version}" for artifact in artifacts})


def _join_keys(artifacts: Iterable[Artifact]) -> str:
    return ", ".join(artifact.key for artifact in artifacts)


# --- file formats -----------------------------------------------------------------------------------------------------


def parse_official(text: str) -> dict[str, str]:
    """Parse the list of digests that the collection ships. Lines that begin with # are comments."""
    digests = {}
    for line in text.splitlines():
        if line and not line.startswith("#"):
            digest, _spaces, key = line.partition("  ")
            digests[key] = digest
    return digests


def parse_lock(text: str, path: str) -> dict[str, str]:
    """Parse a lock file, which has the format of sha256sum. Returns the digests by key."""
    lock: dict[str, str] = {}
    for number, line in enumerate(text.splitlines(), 1):
        words = line.partition("#")[0].split()
        if not words:
            continue
        # GitHub and registries show a digest with its algorithm.
        digest = words[0].lower().removeprefix("sha256:")
        # A key in another spelling would pin nothing.
        # sha256sum marks binary files with a star, and find starts paths with a dot.
        key = words[-1].removeprefix("*").replace("\\", "/").removeprefix("./")
        is_well_formed = len(words) == 2 and _SHA256.match(digest) and key.isprintable()
        contradicts_earlier_line = key in lock and lock[key] != digest
        if not is_well_formed or contradicts_earlier_line:
            raise ArtifactError(
                f"Line {number} of the checksum file {path} is not a SHA-256, "
                "two spaces and PACKAGE/VERSION/ARCHITECTURE/FILE, each file once. "
                "Restore the last good version of the file."
            )
        lock[key] = digest
    return lock


def format_lock(lock: Mapping[str, str]) -> str:
    """Format a lock file for C(sha256sum --check). It is sorted, so that its diffs are easy to read."""
    return "".join(f"{lock[key]}  {key}\n" for key in sorted(lock))


def find_at_github(artifact: Artifact, read: Callable[[str], bytes]) -> Iterator[tuple[str, str]]:
    """Yield the URL of the release in GitHub's API, and the SHA-256 that GitHub computed at the upload, if any."""
    match = GITHUB_RELEASE_URL.fullmatch(artifact.url)
    if not match:
        return
    url = f"https://api.github.com/repos/{match['repository']}/releases/tags/{match['tag']}"
    try:
        assets = json.loads(read(url) or "{}").get("assets", [])
        digests = [asset.get("digest") or "" for asset in assets if asset["name"] == match["name"]]
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise ArtifactError(f"{url} describes no release.") from error
    for digest in re.findall(r"\bsha256:([0-9a-f]{64})\b", str(digests)):
        yield url, digest


def parse_published_digest(text: str, name: str) -> str | None:
    """Return the SHA-256 of a file from a published checksum file, or None if it is not listed.

    The text has only the digest, or the format of sha256sum.
    """
    for line in text.splitlines():
        words = line.split()
        if not words or not _SHA256.match(words[0].lower()):
            continue
        if len(words) == 1 or posixpath.basename(words[-1].lstrip("*")) == name:
            return words[0].lower()
    return None
