"""The data of a member and its newest snapshot, as an observation reports them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _observe as _etcd_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host

HEAD = (Path(__file__).parents[1] / "fixtures/etcd/wal-3.6.16.head").read_bytes()


@pytest.fixture
def log(tmp_path: Path) -> Path:
    folder = tmp_path / "member/wal"
    folder.mkdir(parents=True)
    (folder / "0-0.wal").write_bytes(HEAD)
    return folder


def owner(*arguments: Any) -> tuple[str | None, str | None]:
    facts = _etcd_observe.observe(*arguments)
    assert facts
    return facts["member"], facts["cluster"]


def test_ids_are_hexadecimal(log: Path, tmp_path: Path) -> None:
    expected = (f"{3319814642761637952:x}", f"{324952591200643719:x}")
    assert owner(str(tmp_path), None) == expected
    assert owner("/var/lib/etcd", str(log)) == expected
    assert owner(str(tmp_path), str(tmp_path / "none")) == (None, None)
    assert _etcd_observe.observe(None, str(log)) is None


@pytest.mark.parametrize("error", [_host.HostError("bad sector"), OSError("bad sector")])
def test_ids_are_unknown_if_the_disk_cannot_be_read(
    log: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, error: Exception
) -> None:
    def read_file(*_arguments: Any, **_options: Any) -> bytes:
        raise error

    monkeypatch.setattr(_files, "read_file", read_file)
    assert log.exists()
    assert owner(str(tmp_path), None) == (None, None)


def test_newest_snapshot_has_the_latest_time_as_its_name(tmp_path: Path) -> None:
    assert _etcd_observe.find_newest_snapshot(None) is None
    assert _etcd_observe.find_newest_snapshot(str(tmp_path / "none")) is None
    assert _etcd_observe.find_newest_snapshot(str(tmp_path)) is None
    for name in ("20261120T000000Z.db", "20261121T000000Z.db", ".timer.new", "notes"):
        (tmp_path / name).touch()
    assert _etcd_observe.find_newest_snapshot(str(tmp_path)) == "20261121T000000Z.db"


def test_data_that_etcd_would_no_longer_find(log: Path, tmp_path: Path) -> None:
    (tmp_path / "member/snap").mkdir()
    (tmp_path / "member/snap/db").touch()
    (tmp_path / "link").symlink_to(tmp_path)

    def elsewhere(directory: Path, wal: Path | None = None) -> list[str]:
        return _etcd_observe.find_misplaced_data(
            [str(tmp_path)], directory=str(directory), log=str(wal or directory / "member/wal")
        )

    assert elsewhere(tmp_path) == elsewhere(tmp_path / "link") == []
    assert (
        elsewhere(tmp_path / "new")
        == elsewhere(tmp_path / "new", log)
        == elsewhere(tmp_path, tmp_path / "ssd/wal")
        == [str(tmp_path)]
    )
    (tmp_path / "new").mkdir()
    (tmp_path / "member").rename(tmp_path / "new/member")
    assert elsewhere(tmp_path / "new") == []
