# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs other programs for the lab."""

from __future__ import annotations

import contextlib
import fcntl
import os
import shlex
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path

STATUS_INTERVAL = 20.0


class LabError(Exception):
    """An error for the user. It says what was tried, why it failed, and what to do next."""


def print_status(text: str) -> None:
    """Print a line immediately, even if the output is a pipe."""
    print(text, flush=True)


def print_built_path(build: Callable[[], Path]) -> None:
    """Run a build as a command whose only output is the path of its result. Progress and errors go to stderr."""
    try:
        with contextlib.redirect_stdout(sys.stderr):
            path = build()
    except LabError as error:
        sys.exit(f"lab: {error}")
    print(path)


def as_root(command: Sequence[str]) -> list[str]:
    """Add sudo to the command unless this process is root, because the containers belong to root."""
    return [*command] if os.geteuid() == 0 else ["sudo", *command]


def last_lines(text: str, lines: int = 15) -> str:
    return "\n".join(text.strip().splitlines()[-lines:])


def run(
    command: Sequence[str],
    *,
    check: bool = True,
    timeout: float | None = None,
    env: Mapping[str, str] | None = None,
    cwd: Path | None = None,
) -> subprocess.CompletedProcess[str]:
    """Run a short command and return its output."""
    try:
        done = subprocess.run(
            command,
            check=False,
            capture_output=True,
            text=True,
            timeout=timeout,
            env=env,
            cwd=cwd,
            stdin=subprocess.DEVNULL,
        )
    except FileNotFoundError as error:
        raise LabError(f"cannot run {command[0]}: it is not installed; run 'python3 -m lab setup' first") from error
    except subprocess.TimeoutExpired as error:
        raise LabError(f"{shlex.join(command)} did not end within {timeout:.0f} s") from error
    if check and done.returncode != 0:
        raise LabError(
            f"{shlex.join(command)} failed with code {done.returncode}:\n{last_lines(done.stderr or done.stdout)}"
        )
    return done


def run_long(
    command: Sequence[str], *, label: str, log: Path, env: Mapping[str, str] | None = None, cwd: Path | None = None
) -> None:
    """Run a command that takes minutes. Write its output to a log, and print a line every 20 s."""
    log.parent.mkdir(parents=True, exist_ok=True)
    started = time.monotonic()
    print_status(f"{label}: started (log: {log})")
    with log.open("w", encoding="utf-8") as output:
        try:
            child = subprocess.Popen(
                command, stdout=output, stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, env=env, cwd=cwd
            )
        except FileNotFoundError as error:
            raise LabError(
                f"{label}: cannot run {command[0]}: it is not installed; run 'python3 -m lab setup' first"
            ) from error
        try:
            code = _wait(child, label=label, started=started)
        except BaseException:
            child.terminate()
            child.wait()
            raise
    if code != 0:
        text = log.read_text(encoding="utf-8", errors="replace")
        raise LabError(
            f"{label}: {shlex.join(command)} failed with code {code}:\n{last_lines(text)}\nThe whole log is {log}."
        )
    print_status(f"{label}: done in {time.monotonic() - started:.0f} s")


def _wait(child: subprocess.Popen[bytes], *, label: str, started: float) -> int:
    while True:
        try:
            return child.wait(timeout=STATUS_INTERVAL)
        except subprocess.TimeoutExpired:
            print_status(f"{label}: {time.monotonic() - started:.0f} s so far")


def build_once(target: Path, *, purpose: str, build: Callable[[Path], Path]) -> Path:
    """Return a file of the cache. If it is missing, `build` gets an empty folder and returns the file that it has made there."""
    with locked(target.with_suffix(".lock"), purpose=purpose):
        if not target.exists():
            with tempfile.TemporaryDirectory(dir=target.parent, prefix=f"{target.stem}-") as folder:
                build(Path(folder)).replace(target)
    return target


@contextlib.contextmanager
def locked(path: Path, *, purpose: str) -> Iterator[None]:
    """Hold an exclusive lock on a file. The kernel releases it if the process dies."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a+", encoding="utf-8") as handle:
        try:
            fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print_status(f"Another process is {purpose} (lock: {path}); waiting for it")
            fcntl.flock(handle, fcntl.LOCK_EX)
        yield
