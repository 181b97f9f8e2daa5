"""The lock that prevents two concurrent runs with the same inventory."""

from __future__ import annotations

import json
import os
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _run_lock


def test_second_run_is_refused_while_the_first_one_runs(tmp_path: Path) -> None:
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as first:
        assert _run_lock.acquire(tmp_path, process=first.pid) == ""
        assert _run_lock.acquire(tmp_path, process=first.pid) == ""
        words = _run_lock.acquire(tmp_path, process=os.getpid())
        assert f"process {first.pid} of " in words
        assert str(tmp_path) in words
        first.kill()
        first.wait()
    assert _run_lock.acquire(tmp_path, process=os.getpid()) == ""
    assert json.loads((tmp_path / _run_lock.NAME).read_text())["process"] == os.getpid()


def test_other_process_with_the_same_pid_is_not_the_holder(tmp_path: Path) -> None:
    (tmp_path / _run_lock.NAME).write_text(
        json.dumps({"process": 1, "started": "another", "user": "root", "since": "x"})
    )
    assert _run_lock.acquire(tmp_path, process=os.getpid()) == ""


@pytest.mark.parametrize("content", ["{", "[]", '{"process": "one"}', '{"process": -1, "started": "unknown"}'])
def test_damaged_lock_is_ignored(tmp_path: Path, content: str) -> None:
    (tmp_path / _run_lock.NAME).write_text(content)
    assert _run_lock.acquire(tmp_path, process=os.getpid()) == ""


def test_no_lock_without_the_directory(tmp_path: Path) -> None:
    assert _run_lock.acquire(tmp_path / "absent", process=os.getpid()) == ""


def test_one_of_two_simultaneous_runs_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def started(process: int) -> str:
        time.sleep(0.05)  # gives the other run time to read the lock
        return str(process)

    monkeypatch.setattr(_run_lock, "read_start_time", started)
    with ThreadPoolExecutor() as pool:
        words = list(pool.map(lambda process: _run_lock.acquire(tmp_path, process=process), [101, 102]))
    assert sorted(bool(word) for word in words) == [False, True]


@pytest.mark.parametrize(
    "program", ['echo "Sat Nov 21 12:00:00 2026 $TZ $LC_ALL"', None], ids=["with ps", "without ps"]
)
def test_lock_ends_with_its_process_without_proc(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, program: str | None
) -> None:
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as first:
        without_proc(tmp_path, monkeypatch, ps=program)
        assert _run_lock.acquire(tmp_path, process=first.pid) == ""
        monkeypatch.setenv("TZ", "Asia/Tokyo")
        assert f"process {first.pid} of " in _run_lock.acquire(tmp_path, process=os.getpid())
        first.kill()
    assert _run_lock.acquire(tmp_path, process=os.getpid()) == ""


@pytest.mark.parametrize(
    "started", ["Fri Nov 20 12:00:00 2026", ""], ids=["another start", "lock of an earlier version"]
)
def test_reused_pid_is_not_the_holder_without_proc(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, started: str
) -> None:
    without_proc(tmp_path, monkeypatch, ps="echo Sat Nov 21 12:00:00 2026")
    (tmp_path / _run_lock.NAME).write_text(json.dumps({"process": os.getppid(), "started": started}))
    assert _run_lock.acquire(tmp_path, process=os.getpid()) == ""


def without_proc(folder: Path, monkeypatch: pytest.MonkeyPatch, *, ps: str | None) -> None:
    monkeypatch.setattr(_run_lock, "PROC", folder / "proc")
    monkeypatch.setenv("PATH", str(folder))
    if ps:
        (folder / "ps").write_text(f"#!/bin/sh\n{ps}\n")
        (folder / "ps").chmod(0o755)
