"""Processes of a host."""

from __future__ import annotations

import os
import shutil
import subprocess
import time
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _processes
from tests.processes import run_process


def test_environment_of_a_process() -> None:
    environment = {"QUORATE_INPUTS": "abc=d", "EMPTY": ""}
    with run_process(["cat"], environment) as pid:
        assert _processes.read_environment(pid) == environment


def test_start_time_of_a_process_whose_name_has_the_separators_of_stat(tmp_path: Path) -> None:
    program = shutil.copy(shutil.which("cat"), tmp_path / "a) b (c")
    before = time.time()
    with run_process([program], {}) as pid:
        started = _processes.read_start_time(pid)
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
