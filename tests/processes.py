"""Real processes for tests of code that reads /proc."""

from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host


@contextlib.contextmanager
def run_process(
    command: Sequence[str | Path], environment: Mapping[str, str], directory: Path | None = None
) -> Iterator[int]:
    """Run a command that waits for its input, and yield its PID once /proc shows its arguments and environment."""
    with subprocess.Popen(command, env=environment, cwd=directory, stdin=subprocess.PIPE) as process:
        # Popen returns before the kernel has given them to the program.
        assert _host.wait_until(lambda: _is_visible(process.pid, environment), timeout=60, poll=0.01), command
        yield process.pid


def _is_visible(pid: int, environment: Mapping[str, str]) -> bool:
    arguments = Path(f"/proc/{pid}/cmdline").read_bytes()
    variables = Path(f"/proc/{pid}/environ").read_bytes()
    return bool(arguments) and variables.count(b"\0") == len(environment)
