# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The artifact cache and the lock file on the control node."""

from __future__ import annotations

import hashlib
import os
import threading
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _compression
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _cache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._cache import (
    ArtifactCache,
    ChecksumFile,
)

A, B = "a" * 64, "b" * 64


@pytest.fixture
def cache(tmp_path: Path) -> ArtifactCache:
    return ArtifactCache(str(tmp_path / "cache"))


def sources(tmp_path: Path, *contents: bytes) -> dict[str, str]:
    paths = {}
    for content in contents:
        digest = hashlib.sha256(content).hexdigest()
        (tmp_path / digest[:8]).write_bytes(content)
        paths[digest] = str(tmp_path / digest[:8])
    return paths


def test_digest_changes_with_the_content(cache: ArtifactCache, tmp_path: Path) -> None:
    path = tmp_path / "file"
    for content in (b"one", b"two"):
        path.write_bytes(content)
        assert cache.hash_files([str(path)]) == {str(path): hashlib.sha256(content).hexdigest()}


def test_digests_are_cached(cache: ArtifactCache, tmp_path: Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(b"one")
    status = path.stat()
    known = [status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns, "known"]
    _cache.write_text(cache.path("digests.json"), f'{{"{path}": {str(known).replace(chr(39), chr(34))}}}')
    assert cache.hash_files([str(path)]) == {str(path): "known"}


def test_error_names_an_unreadable_file(cache: ArtifactCache, tmp_path: Path) -> None:
    with pytest.raises(ArtifactError, match=r"Reading .*/none failed on the control node: No such file"):
        cache.hash_files([str(tmp_path / "none")])


def decompressed(content: bytes) -> bytes:
    return b"".join(_compression.decompress([content]))


def test_bundle_contains_all_files_and_is_shared_between_hosts(cache: ArtifactCache, tmp_path: Path) -> None:
    contents = [b"first" * 1000, b"second" * 5000]
    wanted = sources(tmp_path, *contents)
    with cache.open_bundle(wanted) as (path, parts):
        bundle = Path(path).read_bytes()
        assert [decompressed(bundle[part.offset : part.offset + part.length]) for part in parts] == contents
        assert [part.digest for part in parts] == list(wanted)
        assert len(bundle) == sum(part.length for part in parts) < 1000
        with cache.open_bundle(wanted) as (shared, same):
            assert (shared, same) == (path, parts)
        assert os.path.exists(path), "another host still uses it"
    assert not os.path.exists(path)


def test_bundle_is_removed_after_an_error(cache: ArtifactCache, tmp_path: Path) -> None:
    with pytest.raises(RuntimeError), cache.open_bundle(sources(tmp_path, b"x")) as (path, _parts):
        raise RuntimeError
    assert not os.path.exists(path)


def test_each_file_is_compressed_once(cache: ArtifactCache, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[str] = []
    original = _compression.compress

    def compress(blocks: Any) -> Any:
        calls.append("compress")
        return original(blocks)

    monkeypatch.setattr(_compression, "compress", compress)
    wanted = sources(tmp_path, b"x" * 100_000, b"y" * 100_000)
    hosts = [threading.Thread(target=cache.pack, args=[wanted]) for _host in range(5)]
    for host in hosts:
        host.start()
    for host in hosts:
        host.join()
    assert len(calls) == 2


def test_file_that_changes_during_the_read_is_an_error(cache: ArtifactCache, tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(b"new")
    with pytest.raises(ArtifactError, match="changed while it was read"):
        cache.pack({A: str(tmp_path / "file")})
    assert os.listdir(os.path.dirname(cache.path("packed", A))) == []


def test_incomplete_file_is_removed_after_an_error(cache: ArtifactCache) -> None:
    path = cache.path("folder", "file")

    def fail() -> None:
        with _cache.open_atomically(path) as file:
            file.write(b"half")
            raise RuntimeError

    with pytest.raises(RuntimeError):
        fail()
    assert os.listdir(os.path.dirname(path)) == []


def test_cache_without_write_access_is_an_error(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    with pytest.raises(ArtifactError, match="set artifacts_cache to a directory"):
        ArtifactCache(str(tmp_path / "file")).pack({A: "source"})


class TestLockFile:
    def test_new_pins_are_added(self, cache: ArtifactCache, tmp_path: Path) -> None:
        lock = ChecksumFile(str(tmp_path / "lock"), cache)
        assert lock.read() == {}
        lock.add({"p/1/amd64/f": A})
        lock.add({"p/1/amd64/e": B})
        assert (tmp_path / "lock").read_text() == f"{B}  p/1/amd64/e\n{A}  p/1/amd64/f\n"
        assert (tmp_path / "lock").stat().st_mode & 0o777 == 0o644

    def test_file_is_written_only_if_it_changes(self, cache: ArtifactCache, tmp_path: Path) -> None:
        lock = ChecksumFile(str(tmp_path / "lock"), cache)
        lock.add({"p/1/amd64/f": A})
        before = (tmp_path / "lock").stat().st_ino
        lock.add({"p/1/amd64/f": A})
        lock.add({})
        assert (tmp_path / "lock").stat().st_ino == before

    def test_existing_pin_is_never_replaced(self, cache: ArtifactCache, tmp_path: Path) -> None:
        lock = ChecksumFile(str(tmp_path / "lock"), cache)
        lock.add({"p/1/amd64/f": A})
        with pytest.raises(ArtifactError, match=f"expects SHA-256 {A}, but the source has {B}"):
            lock.add({"p/1/amd64/f": B})
        assert lock.read() == {"p/1/amd64/f": A}

    def test_nothing_is_stored_without_a_path(self, cache: ArtifactCache) -> None:
        lock = ChecksumFile("", cache)
        lock.add({"p/1/amd64/f": A})
        assert lock.read() == {}

    def test_concurrent_changes_are_all_stored(self, cache: ArtifactCache, tmp_path: Path) -> None:
        path = str(tmp_path / "lock")
        hosts = [
            threading.Thread(target=ChecksumFile(path, cache).add, args=[{f"p/1/amd64/{number}": A}])
            for number in range(8)
        ]
        for host in hosts:
            host.start()
        for host in hosts:
            host.join()
        assert len(ChecksumFile(path, cache).read()) == 8
