# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the cache of artifacts on the control node.

Several processes of Ansible can use it at the same time.
It contains the downloads by source, an empty file C(complete/DIGEST) for each complete one, compressed files as
C(packed/DIGEST.zlib), the bundles that are being sent in C(bundles), and locks.
"""

from __future__ import annotations

import contextlib
import fcntl
import hashlib
import json
import os
import shutil
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any

from ....module_utils._artifacts import _compression, _plan
from ....module_utils._host import _files
from ..._common import _local
from ..._settings import _record
from ..._state._records import _pins, _unwritten

BLOCK_SIZE = 1 << 20

KEPT_VERSIONS = 3
KEPT_SECONDS = 30 * 24 * 3600
"""Younger files stay in any case, because a run for another cluster may be using them."""

DOWNLOAD_DIRECTORIES = ("official", "unlisted", "mirror-*", "images/*")


class _LocalDigestCache(_files.DigestCache):
    """Digests of files on the control node, where Ansible does not run as root."""

    def save(self) -> None:
        if self._dirty:
            write_text(self._path, json.dumps(self._entries, indent=1, sort_keys=True))
            self._dirty = False


@dataclass(frozen=True)
class BundlePart:
    """Position of a file in a bundle."""

    digest: str
    offset: int
    length: int


class ArtifactCache:
    """A cache directory that several processes can use at the same time."""

    def __init__(self, root: str) -> None:
        self.root = root

    def path(self, *names: str) -> str:
        return os.path.join(self.root, *names)

    @contextlib.contextmanager
    def locked(self, name: str) -> Iterator[None]:
        """Lock a task by its name. Other processes wait, and then find the task done."""
        path = self.path("locks", hashlib.sha256(name.encode()).hexdigest()[:32])
        _make_parent_directory(path)
        with open(path, "w", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield

    def hash_files(self, paths: Iterable[str]) -> dict[str, str]:
        """Return the SHA-256 of each file. A file is read again only if it has changed."""
        with self.locked("digests"):
            digests = _LocalDigestCache(self.path("digests.json")).load()
            by_path = {}
            for path in paths:
                with _translate_os_errors(f"Reading {path}", "Check that you may read this file."):
                    by_path[path] = digests.get_digest(path)
            digests.save()
        return by_path

    def hash_file(self, path: str) -> str:
        return self.hash_files([path])[path]

    def record_complete(self, digest: str) -> None:
        """Record that the download with this digest was complete.

        Earlier versions of the collection also kept incomplete ones.
        """
        path = self.path("complete", digest)
        with self.locked(path):
            write_text(path, "")

    def is_complete(self, digest: str) -> bool:
        return os.path.exists(self.path("complete", digest))

    def delete_old_versions(self, artifact: _plan.Artifact) -> None:
        """Make room for the download of an artifact. Of the other versions of its package, the last downloads stay."""
        with self.locked(f"prune {artifact.package}"):
            patterns = [f"{source}/{artifact.package}/*" for source in DOWNLOAD_DIRECTORIES]
            directories = [path for pattern in patterns for path in Path(self.root).glob(pattern)]
            others = sorted((path for path in directories if path.name != artifact.version), key=os.path.getmtime)
            for directory in others[:-KEPT_VERSIONS]:
                if os.path.getmtime(directory) < time.time() - KEPT_SECONDS:
                    shutil.rmtree(directory, ignore_errors=True)

    def pack(self, sources: Mapping[str, str]) -> None:
        """Compress files, given as path by digest. Each file is compressed only once for all hosts."""
        with ThreadPoolExecutor(os.cpu_count() or 1) as executor:
            list(executor.map(lambda digest: self._pack(digest, sources[digest]), sources))
        _files.remove_old_files(self.path("packed"), "*.zlib", seconds=KEPT_SECONDS)

    def _get_packed_path(self, digest: str) -> str:
        return self.path("packed", f"{digest}.zlib")

    def _pack(self, digest: str, source: str) -> None:
        target = self._get_packed_path(digest)
        with self.locked(target):
            if os.path.exists(target):
                os.utime(target)
                return
            with open_atomically(target) as file, open(source, "rb") as content:
                hasher = hashlib.sha256()
                for part in _compression.compress(_read_and_hash(content, hasher)):
                    file.write(part)
                if hasher.hexdigest() != digest:
                    raise _plan.ArtifactError(
                        f"{source} changed while it was read. Run again when nothing writes to it."
                    )

    @contextlib.contextmanager
    def open_bundle(self, sources: Mapping[str, str]) -> Iterator[tuple[str, list[BundlePart]]]:
        """Create one file with the compressed content of several files, given as path by digest.

        Hosts that lack the same files share it. The last process that uses it deletes it.
        """
        self.pack(sources)
        packed_paths = {digest: self._get_packed_path(digest) for digest in sources}
        key = hashlib.sha256("\n".join(packed_paths.values()).encode()).hexdigest()[:32]
        path = self.path("bundles", key)
        with self.locked(path):
            if not os.path.exists(path):
                _concatenate(list(packed_paths.values()), path)
            reader: IO[Any] = open(path, "rb")  # noqa: SIM115 - its lock is held until the bundle is sent
            fcntl.flock(reader, fcntl.LOCK_SH)
        try:
            yield path, _locate_parts(packed_paths)
        finally:
            reader.close()
            with self.locked(path):
                _remove_unused(path)


def _read_and_hash(content: IO[bytes], hasher: Any) -> Iterator[bytes]:
    """Read a file in blocks and update the digest on the way."""
    for block in iter(lambda: content.read(BLOCK_SIZE), b""):
        hasher.update(block)
        yield block


def _concatenate(paths: Sequence[str], target: str) -> None:
    with open_atomically(target) as file:
        for path in paths:
            with open(path, "rb") as content:
                shutil.copyfileobj(content, file, BLOCK_SIZE)


def _locate_parts(packed_paths: Mapping[str, str]) -> list[BundlePart]:
    parts = []
    offset = 0
    for digest, path in packed_paths.items():
        length = os.path.getsize(path)
        parts.append(BundlePart(digest, offset, length))
        offset += length
    return parts


def _remove_unused(path: str) -> None:
    """Delete a bundle, unless another process still holds a shared lock on it."""
    with contextlib.suppress(FileNotFoundError, BlockingIOError), open(path, "rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        os.unlink(path)


def _make_parent_directory(path: str) -> None:
    directory = os.path.dirname(path)
    with _translate_os_errors(
        f"Creating the directory {directory}",
        "If it is the cache, set artifacts_cache to a directory that you may write to.",
    ):
        os.makedirs(directory, mode=0o700, exist_ok=True)


@contextlib.contextmanager
def open_atomically(path: str, *, mode: int = 0o600) -> Iterator[IO[bytes]]:
    """Write a file under a temporary name, and rename it to `path` when it is complete. The caller must hold a lock.

    The temporary name is constant, so the next run overwrites what a killed run left behind.
    """
    _make_parent_directory(path)
    partial_path = os.path.join(os.path.dirname(path), f".{os.path.basename(path)}.part")
    with _translate_os_errors(
        f"Writing {path}", "Check that you may write to its directory, and that the disk has space."
    ):
        try:
            descriptor = os.open(partial_path, os.O_RDWR | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, mode)
            with open(descriptor, "w+b") as file:
                yield file
                file.flush()
                os.fsync(file.fileno())
            os.rename(partial_path, path)
        except BaseException:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(partial_path)
            raise


def write_text(path: str, text: str, *, mode: int = 0o600) -> None:
    with open_atomically(path, mode=mode) as file:
        file.write(text.encode())


@contextlib.contextmanager
def _translate_os_errors(operation: str, remedy: str) -> Iterator[None]:
    try:
        yield
    except OSError as error:
        raise _plan.ArtifactError(
            f"{operation} failed on the control node: {error.strerror or error}. {remedy}"
        ) from error


class ChecksumFile:
    """The checksum file of a cluster (C(artifacts_lock_file)). Without a path, nothing is pinned."""

    def __init__(self, path: str, cache: ArtifactCache) -> None:
        self.path = path
        self._cache = cache

    def read(self) -> dict[str, str]:
        """Return the pinned digests by the key of each artifact."""
        return _pins.parse_lock(self._read_text(), self.path)

    def add(self, additions: Mapping[str, str]) -> None:
        """Pin new files. Another process may have pinned them in the meantime."""
        if not self.path or not additions:
            return
        with self._cache.locked(self.path):
            pinned = self.read()
            pins = _pins.Pins(official={}, lock=pinned, lock_file=self.path, accepted=())
            if not pins.select_new_digests(additions, where="the source"):
                return
            text = _pins.format_lock({**pinned, **additions})
            text = _record.preserve_comments(text, of=self._read_text())
            if _unwritten.takes(self.path):
                _unwritten.save(self.path, text)
            else:
                write_text(self.path, text, mode=0o644)

    def _read_text(self) -> str:
        if text := _unwritten.read(self.path):
            return text
        try:
            return _local.decode_text(_local.read_limited(self.path))
        except FileNotFoundError:
            return ""
