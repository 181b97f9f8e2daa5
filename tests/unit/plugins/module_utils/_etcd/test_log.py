"""Member ID and cluster ID in the first bytes of a write-ahead log."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _log

HEAD = (Path(__file__).parents[1] / "fixtures/etcd/wal-3.6.16.head").read_bytes()
IDS = (3319814642761637952, 324952591200643719)


@pytest.mark.parametrize(
    ("head", "ids"),
    [
        pytest.param(HEAD, IDS, id="real log"),
        pytest.param(HEAD[:24], None, id="truncated"),
        pytest.param(bytes(256), None, id="preallocated but never written"),
        pytest.param(b"", None, id="empty"),
        pytest.param(b"\xff" * 64, None, id="invalid data"),
    ],
)
def test_parse_ids(head: bytes, ids: tuple[int, int] | None) -> None:
    assert _log.parse_ids(head) == ids


@pytest.mark.parametrize(
    ("files", "ids"),
    [
        pytest.param(None, None, id="no log"),
        pytest.param({}, None, id="empty"),
        pytest.param({"0-0.wal": HEAD}, IDS, id="one file"),
        pytest.param({"0-0.wal": HEAD, "0.tmp": b"x"}, IDS, id="with a preallocated file"),
        pytest.param({"0-0.wal": bytes(256), "1-9.wal": HEAD}, IDS, id="first file without IDs"),
        pytest.param({"0-0.wal": bytes(256)}, None, id="no file with IDs"),
    ],
)
def test_ids_of_a_log_directory(tmp_path: Path, files: dict[str, bytes] | None, ids: tuple[int, int] | None) -> None:
    log = tmp_path / "wal"
    if files is not None:
        log.mkdir()
        for name, content in files.items():
            (log / name).write_bytes(content)
    assert _log.read_ids(_log.list_files(str(log))) == ids
