# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the cause of a failure in the journal lines of one start of a unit.

Their end seldom has it: Go prints stack traces after a panic, and programs print their usage after a wrong flag.
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import printable

SHOWN_LINES, SHOWN_CAUSES, SHOWN_ERRORS = 15, 5, 3
LONGEST_LINE = 800

_FATAL = "|".join(
    (
        r"^(panic|fatal|fatal error): ",  # Go, and zap after L(readable)
        r"^F\d{4} |^(E\d{4} .*\"|error: )command failed|^Error: ",  # klog and cobra
        r"^(flag provided but not defined|flag needs an argument|invalid .*value .* for |unknown (\w+ )?flag|Incorrect Usage)",
        r"^warn: failed to verify flags|level=(fatal|panic)|^containerd: |^\[ALERT\]",  # etcd, logrus, containerd, HAProxy
        r"^[\w.]+(Error|Exception)(: |$)",  # Python
        r"^\S+\.service: (Failed (at step|to (load|locate|run|spawn|set up|determine))|A process of this unit has been killed)",  # systemd
    )
)
_ERROR = r"^E\d{4} |^error: |level=(error|ERROR)"
_ENDING = r"^\S+\.service: (Main process exited|Failed with result|.* timed out|Start request repeated)"
_TRACE = r"goroutine \d+ .*\]:$"

OF_THE_HOST = r"permission denied|not permitted|no space left|quota exceeded|read-only file|input/output error|(allocate|out of) memory|too many open"
"""Errors that are no sign of damaged data, because new data would fail in the same way."""


def readable(line: str) -> str:
    """A line of a JSON log as its level, message and error. Other lines stay as they are."""
    if line.startswith("{"):
        with contextlib.suppress(ValueError, KeyError):
            entry = json.loads(line)
            error = entry.get("error") or entry.get("err")
            return (
                f"{entry.get('level') or ('error' if error else 'info')}: {entry['msg']}{f': {error}' if error else ''}"
            )
    return line


def causes(lines: Sequence[str]) -> list[str]:
    """The lines that say why the process has ended, the first cause first. A panic gets the function in which it happened."""
    found: list[str] = []
    shown = [readable(line) for line in lines]
    for number, line in enumerate(shown):
        # After zap has logged a panic, Go prints its message again.
        if re.search(_FATAL, line) and not any(one.startswith(line) for one in found):
            is_of_go = lines[number].startswith(("panic: ", "fatal error: "))
            found.append(line + (_place(lines[number:]) if is_of_go else ""))
    return found[:SHOWN_CAUSES]


def excerpt(lines: Sequence[str]) -> str:
    """The cause and how the process has ended. Without a cause, the last errors and the last lines."""
    shown = [readable(line) for line in lines if line.strip()]
    if chosen := causes(lines):
        chosen += [line for line in shown if re.search(_ENDING, line)]
    else:
        end = next(
            (number for number, line in enumerate(shown) if re.match(rf"{_TRACE}|Usage( of \S+)?:", line)), len(shown)
        )
        before, last = shown[: max(0, end - SHOWN_LINES)], shown[max(0, end - SHOWN_LINES) : end]
        chosen = [*[line for line in before if re.search(_ERROR, line)][-SHOWN_ERRORS:], *last]
        chosen += [line for line in shown[end:] if re.search(_ENDING, line)]
    return "\n".join(printable(line.replace("\t", " ").replace("\n", " "))[:LONGEST_LINE] for line in chosen)


def _place(lines: Sequence[str]) -> str:
    """The first function of a stack trace that belongs to neither Go nor a logger."""
    start = next((number for number, line in enumerate(lines) if re.match(_TRACE, line)), len(lines))
    functions = (
        found[1] for line in lines[start + 1 : start + 60] if (found := re.fullmatch(r"(\S+)\([^()]*\)", line))
    )
    return next(
        (
            f" (in {name})"
            for name in functions
            if not name.startswith(("runtime.", "panic", "log.", "go.uber.org/zap"))
        ),
        "",
    )
