# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the requests of the control node. A download is stored only if it is complete and has its pinned digests."""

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
from dataclasses import dataclass

from ansible.module_utils.urls import open_url

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download, _image
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._download import Body, shown
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import (
    _cache,
    _completeness,
    _pins,
    _registry,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._cache import BLOCK
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._pins import Origin, Pin


class _Damaged(ArtifactError):
    """The content of a download is wrong. The cause may be a connection that ended early."""


@dataclass(frozen=True)
class Wanted:
    """A file to store.

    Attributes:
        name: its name in errors.
        path: where to store it.
        pins: digests that it must have.
    """

    name: str
    path: str
    pins: Sequence[Pin | None]


class Web:
    """The servers of a source. `progress` gets a line for each download, for each retry, and at intervals during a long download."""

    def __init__(self, progress: Callable[[str], None]) -> None:
        self._progress = progress
        self._client = _download.Client(
            functools.partial(_registry.open_with_token, open_url), on_retry=self._report, on_progress=self._report
        )

    def _report(self, text: str) -> None:
        self._progress(f"artifacts: {text}")

    def size(self, url: str) -> int:
        """The size of a file; 0 if the server does not say. A missing file is an error."""
        with _explained(url):
            return self._client.size(url)

    def read(self, url: str) -> bytes:
        """The content of a small file at upstream; empty if the server lacks it."""
        try:
            return self._client.download(url, lambda body: b"".join(_limited(body.blocks, url)))
        except _download.DownloadError as error:
            if str(error).startswith("HTTP 404"):
                return b""
            raise ArtifactError(
                f"{shown(url)} cannot be read: {error}. Check the network and the proxy of the control node."
            ) from error

    def published_digest(self, origin: Origin) -> str:
        """The SHA-256 in the checksum file of an origin. Empty if the origin may lack this file, and its server says that it does."""
        name = posixpath.basename(origin.url)

        def read(body: Body) -> str:
            digest = _pins.published_digest(_download.beginning(body).decode("utf-8", "replace"), name)
            if digest is None:
                raise _Damaged(
                    f"{shown(origin.checksum)} has no SHA-256 for {name}. Check the content of that URL, then run again."
                )
            return digest

        with (
            _explained(origin.checksum),
            contextlib.suppress(*([] if origin.checksum_needed else [_download.Unavailable])),
        ):
            return self._client.download(origin.checksum, functools.partial(_retrying_if_cut, read))
        return ""

    def top_layer(self, url: str, *, architecture: str, pin: Pin | None) -> tuple[str, Pin]:
        """URL and pin of the top layer of an image, whose manifest has this pin."""
        with _explained(url):
            layer, digest = _image.top_layer(
                self._client, url, architecture=architecture, digest=pin.digest if pin else ""
            )
        return layer, Pin(digest, shown(url), "Nothing was kept. Do not use this source.")

    def store(self, url: str, file: Wanted) -> None:
        """Download a file."""

        def write(body: Body) -> None:
            _store_verified(body.blocks, file, where=shown(url), check_end=not any(file.pins), delimited=body.delimited)

        self._download(url, write)

    def unpack(self, url: str, archive: Wanted, members: Mapping[str, Wanted]) -> None:
        """Download an archive, and store some of its files, given by their paths in it."""

        def write(body: Body) -> None:
            _store_verified(body.blocks, archive, where=shown(url))
            try:
                unpack_archive(archive.path, members, where=shown(url))
            finally:
                os.unlink(archive.path)

        self._download(url, write)

    def _download(self, url: str, write: Callable[[Body], None]) -> None:
        self._report(f"download {shown(url)}")
        with _explained(url):
            self._client.download(url, functools.partial(_retrying_if_cut, write))


def is_available(url: str, *, timeout: float) -> bool:
    """Whether the URL can be reached at the first attempt, and has a file."""
    try:
        _download.Client(open_url, on_retry=print, patience=_download.Patience(pauses=(), timeout=timeout)).size(url)
    except _download.DownloadError:
        return False
    return True


def _limited(blocks: Iterable[bytes], url: str) -> Iterator[bytes]:
    size = 0
    for block in blocks:
        if (size := size + len(block)) > 16 * BLOCK:
            raise ArtifactError(f"{shown(url)} has more than 16 MiB, which is too large for a checksum or a signature.")
        yield block


def _retrying_if_cut(consume: Callable[[Body], _download.Result], body: Body) -> _download.Result:
    try:
        return consume(body)
    except _Damaged as error:
        if body.delimited:
            raise
        cause = str(error).partition(". ")[0]
        raise _download.Temporary(f"the response has no length and may have ended early: {cause}") from error


@contextlib.contextmanager
def _explained(url: str) -> Iterator[None]:
    try:
        yield
    except _download.Unavailable as error:
        raise ArtifactError(
            f"{shown(url)} is not available: {error}. Nothing was installed. Check that the version exists and that the source has it."
        ) from error
    except _download.UnsafeRedirect as error:
        raise ArtifactError(f"{shown(url)} {error}. Nothing was read. Choose another source.") from error
    except _download.DownloadError as error:
        raise ArtifactError(
            f"{shown(url)} cannot be reached from the control node: {error}. Check its network and proxy and run again, or set artifacts_source "
            "to mirror or directory. Nothing was kept or installed."
        ) from error


def _store_verified(
    blocks: Iterable[bytes], wanted: Wanted, *, where: str, check_end: bool = False, delimited: bool = True
) -> None:
    """Write a file to the cache. It gets its final name only if it has all pinned digests, and with `check_end` its end."""
    expected = [pin for pin in wanted.pins if pin]
    hashes = {kind: hashlib.new(kind) for kind in {_pins.algorithm(pin.digest) for pin in expected}}
    with _cache.temporary(wanted.path) as file:
        for block in blocks:
            for made in hashes.values():
                made.update(block)
            file.write(block)
        for pin in expected:
            found = hashes[_pins.algorithm(pin.digest)].hexdigest()
            if found != pin.digest:
                raise _Damaged(pin.mismatch(wanted.name, found=found, where=where))
        whole = _completeness.is_whole(file) if check_end else True
        if whole is False:
            raise _Damaged(
                f"{wanted.name}: {where} lacks its end. Nothing was kept. Put the whole file there, or choose another source."
            )
        if whole is None and not delimited:
            raise ArtifactError(
                f"{wanted.name}: {where} comes without a length and without a checksum, so it may be incomplete. Nothing was kept. Add its "
                "SHA-256 to the checksum file, or publish it beside the file."
            )


def unpack_archive(archive: str, members: Mapping[str, Wanted], *, where: str) -> None:
    """Store files of an archive, given by their paths in it."""
    wanted = {posixpath.normpath(name): file for name, file in members.items()}
    try:
        with tarfile.open(archive) as content:
            found = [
                (member, file) for member in content if (file := wanted.pop(posixpath.normpath(member.name), None))
            ]
            # The checksum of a compressed archive is at its very end.
            while content.fileobj and content.fileobj.read(BLOCK):
                pass
            if wanted:
                raise _Damaged(
                    f"{where} has no {', '.join(wanted)}. Check whether the archive of this version has other paths, and set them in "
                    "artifacts_extra."
                )
            for member, file in found:
                stream = content.extractfile(member)
                if stream is None:
                    raise ArtifactError(
                        f"{member.name} in {where} is not a file. Set the path of the file in artifacts_extra."
                    )
                _store_verified(iter(functools.partial(stream.read, BLOCK), b""), file, where=where)
    except (tarfile.TarError, EOFError, gzip.BadGzipFile, zlib.error) as error:
        raise _Damaged(
            f"{where} is not a readable archive: {' '.join(str(error).split())}. Nothing was kept; run again."
        ) from error
