"""Processes of a host."""

from __future__ import annotations

import os
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _processes


@pytest.fixture
def process(tmp_path: Path) -> Iterator[subprocess.Popen[bytes]]:
    """A process whose name contains the separators of /proc/PID/stat."""
    program = tmp_path / "a) b (c"
    shutil.copy(shutil.which("sleep") or "", program)
    with subprocess.Popen([str(program), "60"], env={"QUORATE_INPUTS": "abc=d", "EMPTY": ""}) as running:
        yield running
        running.kill()


def test_environment_of_a_process(process: subprocess.Popen[bytes]) -> None:
    # Between fork and exec, a process has the environment of its parent.
    assert _host.wait_until(
        lambda: _processes.read_environment(process.pid) == {"QUORATE_INPUTS": "abc=d", "EMPTY": ""},
        timeout=60,
        poll=0.01,
    )


def test_start_time_of_a_process() -> None:
    before = time.time()
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as running:
        started = _processes.read_start_time(running.pid)
    assert started is not None
    # The kernel counts in ticks.
    assert before - 1 <= started <= time.time()
    own_start = _processes.read_start_time(os.getpid())
    assert own_start is not None
    assert own_start < started


def test_boot_id_is_that_of_the_kernel_and_of_the_first_process() -> None:
    kernel, first_process = _processes.read_boot_id().split()
    assert kernel == Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    # The role reboot reads it with this command.
    assert first_process == subprocess.check_output("cut -d' ' -f22 /proc/1/stat", shell=True, text=True).strip()  # noqa: S602 - it is no input


def test_finished_process_has_no_environment_and_no_start_time() -> None:
    with subprocess.Popen(["true"]) as ended:
        # The process is a zombie here, because its exit code has not been read yet.
        os.waitid(os.P_PID, ended.pid, os.WEXITED | os.WNOWAIT)
        assert _processes.read_environment(ended.pid) == {}
    assert _processes.read_environment(ended.pid) == {}
    assert _processes.read_start_time(ended.pid) is None
