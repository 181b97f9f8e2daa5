"""Real processes for tests of code that reads /proc."""

from __future__ import annotations

import contextlib
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path


@contextlib.contextmanager
def run_process(
    command: Sequence[str | Path], environment: Mapping[str, str], directory: Path | None = None
) -> Iterator[int]:
    """Run a command that waits for its input, and yield its PID once /proc shows its arguments and environment."""
    with subprocess.Popen(command, env=environment, cwd=directory, stdin=subprocess.PIPE) as process:
        # Popen returns before the kernel has given them to the program.
        while not _is_visible(process.pid, environment):
            assert process.poll() is None, f"{command} has ended"
            time.sleep(0.01)
        yield process.pid


def _is_visible(pid: int, environment: Mapping[str, str]) -> bool:
    arguments = Path(f"/proc/{pid}/cmdline").read_bytes()
    variables = Path(f"/proc/{pid}/environ").read_bytes()
    return bool(arguments) and variables.count(b"\0") == len(environment)
