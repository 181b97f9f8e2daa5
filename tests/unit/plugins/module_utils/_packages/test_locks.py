"""The holders of the locks of apt and dnf, and the wait for them."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError
from ansible_collections.quorate.kubernetes.plugins.module_utils._packages import _locks
from tests.clock import Clock

HOLD = "import fcntl, sys; file = open(sys.argv[1], 'w'); fcntl.lockf(file, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"


def test_holder_is_named_without_its_arguments(tmp_path):
    lock = tmp_path / "var/lib/apt/lists/lock"
    lock.parent.mkdir(parents=True)
    command = [sys.executable, "-c", HOLD, str(lock), "password"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()
        [holder] = _locks.find_holders(str(tmp_path))
    assert f"PID {process.pid}" in holder
    assert "password" not in holder
    assert _locks.find_holders(str(tmp_path)) == []


@pytest.mark.parametrize(("content", "holders"), [("{pid}", 1), ("99999999", 0), ("", 0), ("self", 0)])
def test_pid_file_counts_while_its_process_runs(tmp_path, content, holders):
    (tmp_path / "var/lib/dnf").mkdir(parents=True)
    (tmp_path / "var/lib/dnf/rpmdb_lock.pid").write_text(content.format(pid=os.getpid()))
    assert len(_locks.find_holders(str(tmp_path))) == holders


def test_wait_reports_until_its_timeout(monkeypatch):
    clock = Clock()
    monkeypatch.setattr(_locks, "time", clock)

    def watch(seconds):
        clock.sleep(seconds)
        return ["apt-get"]

    lines: list[str] = []
    with pytest.raises(HostError, match="50 s: apt-get"):
        _locks.wait(timeout=50, report=lines.append, watch=watch)
    assert len(lines) == 3


@pytest.mark.parametrize(
    ("error", "calls"), [("Could not get lock", _locks.MAX_ATTEMPTS), ("Unable to locate package", 1)]
)
def test_only_a_lost_race_is_repeated(tmp_path, monkeypatch, error, calls):
    monkeypatch.setattr(_locks, "find_holders", list)
    script = tmp_path / "apt-get"
    script.write_text(f"echo >> {tmp_path}/calls; echo 'E: {error}' >&2; exit 100")
    with pytest.raises(HostError, match=error):
        _locks.run(["sh", str(script)])
    assert len((tmp_path / "calls").read_text()) == calls


def test_playbooks_without_the_role_node_have_its_default():
    defaults = Path(_locks.__file__).parents[3] / "roles/node/defaults/main.yml"
    assert yaml.safe_load(defaults.read_text())["node_package_lock_timeout"] == _locks.TIMEOUT
