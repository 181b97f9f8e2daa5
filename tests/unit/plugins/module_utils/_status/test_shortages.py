"""What a node has run out of. The scenario default tries real file systems."""

from __future__ import annotations

import errno
import os
from types import SimpleNamespace

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _shortages

ROOMY = {"f_flag": 0, "f_files": 1000, "f_ffree": 900, "f_blocks": 10**6, "f_bfree": 10**5, "f_frsize": 4096}


def test_try_leaves_nothing_behind(tmp_path):
    assert _shortages.find_write_error(str(tmp_path / "not/yet")) == ""
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize(
    ("usage", "error"),
    [
        pytest.param({"f_bfree": 3}, "No space left on device", id="full"),
        pytest.param({"f_ffree": 3}, "No space left on device (no free inodes)", id="no inodes"),
        pytest.param({"f_flag": os.ST_RDONLY}, "Read-only file system", id="read-only"),
        pytest.param({"f_files": 0, "f_ffree": 0}, "", id="btrfs counts no inodes"),
        pytest.param({"f_blocks": 0, "f_bfree": 0}, "", id="tmpfs without a limit"),
    ],
)
def test_usage(tmp_path, monkeypatch, usage, error):
    monkeypatch.setattr(_shortages.os, "statvfs", lambda _path: SimpleNamespace(**ROOMY | usage))
    assert _shortages.find_write_error(str(tmp_path)) == error


@pytest.mark.parametrize(("code", "error"), [(errno.EDQUOT, "Disk quota exceeded"), (errno.EOPNOTSUPP, "")])
def test_failed_write(tmp_path, monkeypatch, code, error):
    def fail(_directory):
        raise OSError(code, os.strerror(code))

    monkeypatch.setattr(_shortages, "_write_file_without_name", fail)
    assert _shortages.find_write_error(str(tmp_path)) == error


@pytest.mark.parametrize(
    ("files", "is_full"),
    [({"count": 65536, "max": 65536}, True), ({"count": 60000, "max": 65536}, False), ({}, False)],
)
def test_conntrack_table(tmp_path, monkeypatch, files, is_full):
    monkeypatch.setattr(_shortages, "CONNTRACK", f"{tmp_path}/")
    for name, number in files.items():
        (tmp_path / name).write_text(f"{number}\n")
    assert _shortages.is_conntrack_table_full() == is_full
