"""Tests of failed writes on a full file system: existing files must stay unchanged."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host

BYTES = 256 * 1024


@pytest.fixture
def disk(tmp_path: Path) -> Iterator[Path]:
    """A full file system with one file to protect."""
    mount_point = tmp_path / "disk"
    mount_point.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={BYTES}", "tmpfs", str(mount_point)], check=True)
    try:
        (mount_point / "kept").write_bytes(b"former" * 1000)
        with contextlib.suppress(OSError), (mount_point / "filling").open("wb", buffering=0) as file:
            while True:
                file.write(b"x" * 4096)
        yield mount_point
    finally:
        subprocess.run(["umount", str(mount_point)], check=True)


def test_write_file_keeps_the_old_content(disk: Path) -> None:
    with pytest.raises(
        _host.HostError, match=r"kept failed: No space left on device. The old content, if any, is unchanged"
    ):
        _files.write_file(str(disk / "kept"), b"new" * 100_000)
    assert (disk / "kept").read_bytes() == b"former" * 1000
    assert sorted(path.name for path in disk.iterdir()) == ["filling", "kept"]


def test_write_blocks_keeps_other_files(disk: Path) -> None:
    with pytest.raises(_host.HostError, match="No space left on device"):
        _files.write_blocks(str(disk / "beside"), [b"y" * 4096] * 100)
    assert (disk / "kept").read_bytes() == b"former" * 1000


def test_artifact_record_keeps_its_content(disk: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_observe, "RECORD", str(disk / "artifacts.json"))
    (disk / "filling").unlink()
    _observe.add_to_record({"/opt/one": "0755"})
    (disk / "filling").write_bytes(b"x" * (BYTES - 3 * 4096))
    with pytest.raises(_host.HostError, match="unchanged"):
        _observe.add_to_record({f"/opt/{number}": "0755" for number in range(10_000)})
    assert _observe.read_record() == {"/opt/one": "0755"}
