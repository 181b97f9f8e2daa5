"""Snapshots of etcd on the control node: integrity, transfer and location."""

from __future__ import annotations

import hashlib
import stat
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._snapshot_plan import SPARE_BYTES
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup._snapshot_files import (
    BLOCK_BYTES,
    read_facts,
)

DATABASE = b"x" * (BLOCK_BYTES + 1024)


def snapshot(path: Path, *, database: bytes = DATABASE, digest: bytes | None = None) -> Path:
    path.write_bytes(database + (hashlib.sha256(DATABASE).digest() if digest is None else digest))
    return path


def test_valid_snapshot(tmp_path: Path) -> None:
    path = snapshot(tmp_path / "one.db")
    result = read_facts(path)
    assert (result["problem"], result["size"]) == ("", len(DATABASE) + 32)
    assert result["sha256"] == hashlib.sha256(path.read_bytes()).hexdigest()
    assert result["modified"].endswith("Z")


@pytest.mark.parametrize(
    ("database", "digest", "words"),
    [
        pytest.param(DATABASE.replace(b"x", b"y", 1), None, "is damaged", id="changed byte in the first block"),
        pytest.param(DATABASE[:-1] + b"y", None, "is damaged", id="changed byte in the last block"),
        pytest.param(DATABASE, b"", "no checksum at its end", id="copy of a data directory"),
        pytest.param(DATABASE[:700], None, "no checksum at its end", id="truncated"),
        pytest.param(b"", b"", "no checksum at its end", id="empty"),
    ],
)
def test_invalid_snapshot(tmp_path: Path, database: bytes, digest: bytes | None, words: str) -> None:
    assert words in read_facts(snapshot(tmp_path / "one.db", database=database, digest=digest))["problem"]


def test_missing_snapshot(tmp_path: Path) -> None:
    assert "cannot be read on the control node: No such file" in read_facts(tmp_path / "none.db")["problem"]


# --- transfer from a host ------------------------------------------------------------------------------------------------

NAME = "20261121T120000Z.db"


def receive(folder: Path, content: bytes, *, sha256: str | None = None, keep: int = 0) -> tuple[str, list[str]]:
    def fetch(path: str) -> None:
        Path(path).write_bytes(content)

    return _snapshot_files.receive(
        str(folder), NAME, fetch=fetch, sha256=sha256 or hashlib.sha256(content).hexdigest(), keep=keep
    )


def test_valid_snapshot_is_stored_and_expired_ones_are_deleted(tmp_path: Path) -> None:
    folder = tmp_path / "snapshots"
    folder.mkdir()
    for name in ("20261101T120000Z.db", "20261102T120000Z.db", "mine.db"):
        (folder / name).touch()
    path, removed = receive(folder, snapshot(tmp_path / "one").read_bytes(), keep=2)
    assert (path, removed) == (str(folder / NAME), ["20261101T120000Z.db"])
    assert stat.S_IMODE(Path(path).stat().st_mode) == 0o600
    assert sorted(entry.name for entry in folder.iterdir()) == [".gitignore", "20261102T120000Z.db", NAME, "mine.db"]


@pytest.mark.parametrize(
    "content", [pytest.param(b"all: {hosts: {evil: }}\n", id="inventory file"), pytest.param(b"", id="empty file")]
)
def test_invalid_file_is_deleted_and_older_snapshots_remain(tmp_path: Path, content: bytes) -> None:
    (tmp_path / NAME).write_text("older snapshot")
    with pytest.raises(_snapshot_files.SnapshotError, match="was deleted"):
        receive(tmp_path, content, keep=1)
    assert sorted(entry.name for entry in tmp_path.iterdir()) == [".gitignore", NAME]
    assert (tmp_path / NAME).read_text() == "older snapshot"


def test_snapshot_with_another_digest_than_reported_is_deleted(tmp_path: Path) -> None:
    with pytest.raises(_snapshot_files.SnapshotError, match="differs from the one that the host reported"):
        receive(tmp_path / "snapshots", snapshot(tmp_path / "one").read_bytes(), sha256="00")
    assert [entry.name for entry in (tmp_path / "snapshots").iterdir()] == [".gitignore"]


def test_transfer_is_limited_to_the_free_space(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    usage = mock.Mock(free=SPARE_BYTES + 1000)
    monkeypatch.setattr("shutil.disk_usage", lambda _path: usage)
    with pytest.raises(OSError, match="File too large"):
        receive(tmp_path, snapshot(tmp_path / "one").read_bytes())
    assert sorted(entry.name for entry in tmp_path.iterdir()) == [".gitignore", "one"]
    (tmp_path / "later").write_bytes(bytes(5000))  # The limit no longer applies.


@pytest.mark.parametrize(
    ("folder", "source", "patterns", "used"),
    [
        pytest.param("snapshots", "hosts.yml", [], "snapshots", id="inventory file"),
        pytest.param("snapshots", "", ["^snapshots$"], "snapshots", id="directory with the pattern"),
        pytest.param("snapshots", "", [], ".snapshots", id="directory without the pattern"),
        pytest.param("saved", "", [], "saved", id="directory that the user has named"),
    ],
)
def test_safe_folder(
    tmp_path: Path, folder: str, source: str, patterns: list[str], used: str, *, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ansible.constants.INVENTORY_IGNORE_PATTERNS", patterns)
    assert _snapshot_files.choose_safe_directory(str(tmp_path / folder), sources=[str(tmp_path / source)]) == str(
        tmp_path / used
    )
