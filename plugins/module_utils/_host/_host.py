# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs programs on a host, and waits.

Functions of this package raise L(HostError). Its message says what was tried, on which file or unit, and why it failed.
"""

from __future__ import annotations

import dataclasses
import math
import os
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence

POLL_SECONDS = 0.15


class HostError(Exception):
    """An operation on this host failed."""


SEARCH_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
"""Appended to PATH, because the environment of a login may lack some of these directories."""


@dataclasses.dataclass(frozen=True)
class CommandResult:
    """Exit code and decoded output of a finished process."""

    code: int
    out: str
    err: str


def run(
    arguments: Sequence[str],
    *,
    stdin: bytes | None = None,
    timeout: float = 60.0,
    check: bool = True,
    environment: Mapping[str, str] | None = None,
) -> CommandResult:
    """Run a program without a shell.

    With check, an exit code other than 0 raises an error that quotes the program's output.
    """
    command_line = " ".join(arguments)
    variables = {**os.environ, "LC_ALL": "C.UTF-8", **(environment or {})}
    variables["PATH"] = f"{variables.get('PATH', '')}:{SEARCH_PATH}"
    try:
        process = subprocess.run(
            arguments, input=stdin, capture_output=True, timeout=timeout, check=False, env=variables
        )
    except FileNotFoundError:
        raise HostError(f"There is no program {arguments[0]} on this host.") from None
    except subprocess.TimeoutExpired:
        raise HostError(f"'{command_line}' did not finish within {timeout:g} s.") from None
    except OSError as error:
        raise HostError(f"'{command_line}' cannot be run: {error.strerror}.") from error
    result = CommandResult(
        code=process.returncode,
        out=process.stdout.decode("utf-8", "replace"),
        err=process.stderr.decode("utf-8", "replace"),
    )
    if check and result.code != 0:
        output = (result.err.strip() or result.out.strip())[-2000:]
        raise HostError(f"'{command_line}' failed with exit code {result.code}: {output}")
    return result


def log(text: str) -> None:
    """Write a line to the journal. Only for programs that run as units, not for modules."""
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def wait_until(
    predicate: Callable[[], bool], *, timeout: float, poll: float = POLL_SECONDS, lasting: float = 0.0
) -> bool:
    """Poll a predicate until it has been true for `lasting` seconds.

    Returns False if that does not happen within `timeout` seconds.
    The predicate is called at least once.
    """
    deadline = time.monotonic() + timeout
    true_since = math.inf
    while True:
        true_since = min(true_since, time.monotonic()) if predicate() else math.inf
        if time.monotonic() - true_since >= lasting:
            return True
        if time.monotonic() >= deadline:
            return False
        time.sleep(poll)
