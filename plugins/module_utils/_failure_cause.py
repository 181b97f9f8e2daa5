# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the cause of a failure in the journal lines of one start of a unit.

The last lines seldom show it: Go prints stack traces after a panic, and programs print their usage after a wrong flag.
"""

from __future__ import annotations

import json
import re
from collections.abc import Sequence

from ._problem import strip_unprintable

MAX_LINES = 15
MAX_CAUSES = 5
MAX_ERRORS = 3
MAX_STACK_TRACE_LINES = 60
MAX_LINE_LENGTH = 800

_FATAL_PATTERN = "|".join(
    (
        r"^(panic|fatal|fatal error): ",  # Go, and zap after L(format_log_line)
        r"^F\d{4} |^(E\d{4} .*\"|error: )command failed|^Error: ",  # klog and cobra
        r"^(flag provided but not defined|flag needs an argument|invalid .*value .* for |unknown (\w+ )?flag|Incorrect Usage)",
        r"^warn: failed to verify flags|level=(fatal|panic)|^containerd: |^\[ALERT\]",  # etcd, logrus, containerd, HAProxy
        r"^[\w.]+(Error|Exception)(: |$)",  # Python
        r"^\S+\.service: (Failed (at step|to (load|locate|run|spawn|set up|determine))|A process of this unit has been killed)",  # systemd
    )
)
_ERROR_PATTERN = r"^E\d{4} |^error: |level=(error|ERROR)"
_EXIT_PATTERN = r"^\S+\.service: (Main process exited|Failed with result|.* timed out|Start request repeated)"
_STACK_TRACE_PATTERN = r"goroutine \d+ .*\]:$"

HOST_ERROR_PATTERN = r"permission denied|not permitted|no space left|quota exceeded|read-only file|input/output error|(allocate|out of) memory|too many open"
"""Errors that are no sign of damaged data, because new data would fail in the same way."""


def format_log_line(line: str) -> str:
    """Format a line of a JSON log as its level, message and error. Other lines stay as they are."""
    if not line.startswith("{"):
        return line
    try:
        entry = json.loads(line)
        message = entry["msg"]
    except (ValueError, KeyError):
        return line
    error = entry.get("error") or entry.get("err")
    if error:
        return f"{entry.get('level') or 'error'}: {message}: {error}"
    return f"{entry.get('level') or 'info'}: {message}"


def find_causes(lines: Sequence[str]) -> list[str]:
    """Return the lines that say why the process has ended, the first cause first.

    A panic gets the function in which it happened.
    """
    fatal_lines: list[str] = []
    for index, raw_line in enumerate(lines):
        line = format_log_line(raw_line)
        if not re.search(_FATAL_PATTERN, line):
            continue
        # After zap has logged a panic, Go prints its message again.
        if any(earlier.startswith(line) for earlier in fatal_lines):
            continue
        if raw_line.startswith(("panic: ", "fatal error: ")):
            function = _find_panicking_function(lines[index:])
            if function:
                line += f" (in {function})"
        fatal_lines.append(line)
    return fatal_lines[:MAX_CAUSES]


def build_excerpt(lines: Sequence[str]) -> str:
    """Return the cause and how the process has ended. Without a cause, the last errors and the last lines."""
    formatted = [format_log_line(line) for line in lines if line.strip()]
    selected = find_causes(lines)
    if selected:
        selected += _grep(_EXIT_PATTERN, formatted)
    else:
        end = _find_first_line(rf"{_STACK_TRACE_PATTERN}|Usage( of \S+)?:", formatted)
        start = max(0, end - MAX_LINES)
        earlier_errors = _grep(_ERROR_PATTERN, formatted[:start])
        selected = earlier_errors[-MAX_ERRORS:] + formatted[start:end] + _grep(_EXIT_PATTERN, formatted[end:])
    return "\n".join(_sanitize(line) for line in selected)


def _find_panicking_function(lines: Sequence[str]) -> str:
    """Return the first function of a stack trace that belongs to neither Go nor a logger; empty if none does."""
    start = _find_first_line(_STACK_TRACE_PATTERN, lines)
    for line in lines[start + 1 : start + MAX_STACK_TRACE_LINES]:
        call = re.fullmatch(r"(\S+)\([^()]*\)", line)
        if call and not call[1].startswith(("runtime.", "panic", "log.", "go.uber.org/zap")):
            return call[1]
    return ""


def _find_first_line(pattern: str, lines: Sequence[str]) -> int:
    """Return the index of the first line that begins with a pattern, or the number of lines if none does."""
    for index, line in enumerate(lines):
        if re.match(pattern, line):
            return index
    return len(lines)


def _grep(pattern: str, lines: Sequence[str]) -> list[str]:
    return [line for line in lines if re.search(pattern, line)]


def _sanitize(line: str) -> str:
    single_line = line.replace("\t", " ").replace("\n", " ")
    printable = strip_unprintable(single_line)
    # The control node recognizes a truncated secret by the dots.
    return printable if len(printable) <= MAX_LINE_LENGTH else printable[: MAX_LINE_LENGTH - 3] + "..."
