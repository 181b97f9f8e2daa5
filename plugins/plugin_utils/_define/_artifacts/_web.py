# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the requests of the control node.

A download is stored only if it is complete and has its pinned digests.
"""

from __future__ import annotations

import contextlib
import functools
import gzip
import hashlib
import os
import posixpath
import tarfile
import zlib
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from ansible.module_utils.urls import open_url

from ....module_utils._artifacts import _download, _image
from ....module_utils._artifacts._download import ResponseBody, redact_url
from ....module_utils._artifacts._plan import ArtifactError
from ..._state._records import _pins
from ..._state._records._pins import DownloadOrigin, Pin
from . import _cache, _completeness, _registry
from ._cache import BLOCK_SIZE

_PROBE_LIMITS = replace(_download.QUICK_LIMITS, pauses=())


class _DamagedDownloadError(ArtifactError):
    """The content of a download is wrong. The cause may be a connection that ended early."""


@dataclass(frozen=True)
class DownloadTarget:
    """A file to store.

    Attributes:
        name: its name in errors.
        path: where to store it.
        pins: digests that it must have.
    """

    name: str
    path: str
    pins: Sequence[Pin | None]


class WebClient:
    """Downloads files from upstream or a mirror.

    C(progress) gets a line for each download, for each retry, and at intervals during a long download.
    """

    def __init__(self, progress: Callable[[str], None]) -> None:
        self._progress = progress
        self._open_url = functools.partial(_registry.open_with_token, open_url)
        self._client = _download.Downloader(self._open_url, on_retry=self._report, on_progress=self._report)

    def _report(self, text: str) -> None:
        self._progress(f"artifacts: {text}")

    def fetch_size(self, url: str) -> int:
        """Return the size of a file; 0 if the server does not say. A missing file is an error."""
        with _translate_errors(url):
            return self._client.fetch_size(url)

    def probe_size(self, url: str) -> int:
        """Return the size of a file that a host downloads; 0 if it is unknown. A missing file is an error.

        Other failures are none, because the host may have a route or a login that the control node lacks.
        """
        client = _download.Downloader(self._open_url, on_retry=self._report, limits=_PROBE_LIMITS)
        with _translate_errors(url):
            try:
                return client.fetch_size(url)
            except _download.DownloadError as error:
                if str(error).startswith("HTTP 404"):
                    raise
        return 0

    def read(self, url: str) -> bytes:
        """Return the content of a small file at upstream; empty if the server lacks it."""
        try:
            return self._client.download(url, lambda body: _read_with_limit(body.blocks, url))
        except _download.DownloadError as error:
            if str(error).startswith("HTTP 404"):
                return b""
            raise ArtifactError(
                f"{redact_url(url)} cannot be read: {error}. Check the network and the proxy of the control node."
            ) from error

    def fetch_published_digest(self, origin: DownloadOrigin) -> str:
        """Return the SHA-256 in the checksum file of an origin.

        Empty if the origin may lack this file, and its server says that it does.
        """
        name = posixpath.basename(origin.url)

        def read(body: ResponseBody) -> str:
            text = _download.read_small_body(body).decode("utf-8", "replace")
            digest = _pins.parse_published_digest(text, name)
            if digest is None:
                raise _DamagedDownloadError(
                    f"{redact_url(origin.checksum)} has no SHA-256 for {name}. "
                    "Check the content of that URL, then run again."
                )
            return digest

        with _translate_errors(origin.checksum):
            try:
                return self._client.download(origin.checksum, functools.partial(_consume_or_retry, read))
            except _download.UnavailableError:
                if origin.checksum_needed:
                    raise
        return ""

    def find_top_layer(self, url: str, *, architecture: str, pin: Pin | None) -> tuple[str, Pin]:
        """Return the URL and pin of the top layer of an image, whose manifest has this pin."""
        with _translate_errors(url):
            layer, digest = _image.find_top_layer(
                self._client, url, architecture=architecture, digest=pin.digest if pin else ""
            )
        return layer, Pin(digest, redact_url(url), "Nothing was kept. Do not use this source.")

    def store(self, url: str, file: DownloadTarget) -> None:
        """Download a file."""

        def write(body: ResponseBody) -> None:
            _store_verified(
                body.blocks, file, where=redact_url(url), check_end=not any(file.pins), delimited=body.delimited
            )

        self._download(url, write)

    def unpack(self, url: str, archive: DownloadTarget, members: Mapping[str, DownloadTarget]) -> None:
        """Download an archive, and store some of its files, given by their paths in it."""

        def write(body: ResponseBody) -> None:
            _store_verified(body.blocks, archive, where=redact_url(url))
            try:
                unpack_archive(archive.path, members, where=redact_url(url))
            finally:
                os.unlink(archive.path)

        self._download(url, write)

    def _download(self, url: str, write: Callable[[ResponseBody], None]) -> None:
        self._report(f"download {redact_url(url)}")
        with _translate_errors(url):
            self._client.download(url, functools.partial(_consume_or_retry, write))


def is_available(url: str, *, timeout: float) -> bool:
    """Whether the URL can be reached at the first attempt, and has a file."""
    limits = _download.DownloadLimits(pauses=(), timeout=timeout)
    client = _download.Downloader(open_url, on_retry=print, limits=limits)
    try:
        client.fetch_size(url)
    except _download.DownloadError:
        return False
    return True


def _read_with_limit(blocks: Iterable[bytes], url: str) -> bytes:
    content = bytearray()
    for block in blocks:
        content += block
        if len(content) > 16 * BLOCK_SIZE:
            raise ArtifactError(
                f"{redact_url(url)} has more than 16 MiB, which is too large for a checksum or a signature."
            )
    return bytes(content)


def _consume_or_retry(consume: Callable[[ResponseBody], _download.Result], body: ResponseBody) -> _download.Result:
    """Call C(consume). Damaged content causes a retry if the response may have been truncated unnoticed."""
    try:
        return consume(body)
    except _DamagedDownloadError as error:
        if body.delimited:
            raise
        cause = str(error).partition(". ")[0]
        raise _download.TransientError(f"the response has no length and may have ended early: {cause}") from error


@contextlib.contextmanager
def _translate_errors(url: str) -> Iterator[None]:
    try:
        yield
    except _download.UnavailableError as error:
        raise ArtifactError(
            f"{redact_url(url)} is not available: {error}. Nothing was installed. "
            "Check that the version exists and that the source has it."
        ) from error
    except _download.UnsafeRedirectError as error:
        raise ArtifactError(f"{redact_url(url)} {error}. Nothing was read. Choose another source.") from error
    except _download.DownloadError as error:
        raise ArtifactError(
            f"{redact_url(url)} cannot be reached from the control node: {error}. "
            "Check its network and proxy and run again, or set artifacts_source to mirror or directory. "
            "Nothing was kept or installed."
        ) from error


def _store_verified(
    blocks: Iterable[bytes], target: DownloadTarget, *, where: str, check_end: bool = False, delimited: bool = True
) -> None:
    """Write a file to the cache.

    It gets its final name only if it has all pinned digests. With C(check_end), it must not look truncated either.
    """
    expected = [pin for pin in target.pins if pin]
    algorithms = {_pins.get_algorithm(pin.digest) for pin in expected}
    hashers = {algorithm: hashlib.new(algorithm) for algorithm in algorithms}
    with _cache.open_atomically(target.path) as file:
        for block in blocks:
            for hasher in hashers.values():
                hasher.update(block)
            file.write(block)
        for pin in expected:
            digest = hashers[_pins.get_algorithm(pin.digest)].hexdigest()
            if digest != pin.digest:
                raise _DamagedDownloadError(pin.describe_mismatch(target.name, found=digest, where=where))
        is_complete = _completeness.is_complete(file) if check_end else True
        if is_complete is False:
            raise _DamagedDownloadError(
                f"{target.name}: {where} is truncated. Nothing was kept. "
                "Put the whole file there, or choose another source."
            )
        if is_complete is None and not delimited:
            raise ArtifactError(
                f"{target.name}: {where} comes without a length and without a checksum, so it may be incomplete. "
                "Nothing was kept. Add its SHA-256 to the checksum file, or publish it beside the file."
            )


def unpack_archive(archive: str, members: Mapping[str, DownloadTarget], *, where: str) -> None:
    """Store files of an archive, given by their paths in it."""
    missing = {posixpath.normpath(name): target for name, target in members.items()}
    try:
        with tarfile.open(archive) as tar:
            to_extract = []
            for member in tar:
                name = posixpath.normpath(member.name)
                if name in missing:
                    to_extract.append((member, missing.pop(name)))
            # The checksum of a compressed archive is at its very end.
            while tar.fileobj and tar.fileobj.read(BLOCK_SIZE):
                pass
            if missing:
                raise _DamagedDownloadError(
                    f"{where} has no {', '.join(missing)}. "
                    "Check whether the archive of this version has other paths, and set them in artifacts_extra."
                )
            for member, target in to_extract:
                stream = tar.extractfile(member)
                if stream is None:
                    raise ArtifactError(
                        f"{member.name} in {where} is not a file. Set the path of the file in artifacts_extra."
                    )
                blocks = iter(functools.partial(stream.read, BLOCK_SIZE), b"")
                _store_verified(blocks, target, where=where)
    except (tarfile.TarError, EOFError, gzip.BadGzipFile, zlib.error) as error:
        raise _DamagedDownloadError(
            f"{where} is not a readable archive: {' '.join(str(error).split())}. Nothing was kept; run again."
        ) from error
