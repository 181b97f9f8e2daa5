"""A killed run leaves no process that could still change a host."""

from __future__ import annotations

import os
import select
import subprocess
import sys
import time
from collections.abc import Iterator

import pytest

from tests.cluster import playbook

# As Ansible does, start workers that lead their own process groups. They inherit the output.
START_WORKERS = """
import os, time
print(flush=True)
for _number in range(200):
    if os.fork() == 0:
        os.setsid()
        time.sleep(120)
        os._exit(0)
time.sleep(120)
"""


# Only some of the signals arrive in the middle of a fork.
@pytest.mark.parametrize("milliseconds", range(20))
def test_worker_that_starts_during_the_kill_does_not_survive(
    monkeypatch: pytest.MonkeyPatch, milliseconds: int
) -> None:
    process_tree = playbook.process_tree

    def slow_process_tree(pid: int) -> Iterator[int]:
        yield from process_tree(pid)
        if pid == run.pid:
            time.sleep(0.1)

    monkeypatch.setattr(playbook, "process_tree", slow_process_tree)
    with subprocess.Popen([sys.executable, "-c", START_WORKERS], stdout=subprocess.PIPE) as run:
        assert run.stdout
        assert os.read(run.stdout.fileno(), 1) == b"\n"
        time.sleep(milliseconds / 1000)
        playbook.kill_process_tree(run.pid)
        # A killed process needs the processor to end, which can take long in the background of a scenario. A survivor sleeps longer.
        closed, _writable, _failed = select.select([run.stdout], [], [], 60)
    assert closed, "a worker still holds the output open"
