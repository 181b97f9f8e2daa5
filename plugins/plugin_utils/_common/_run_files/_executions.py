# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: records the remote executions of a run for the callback count_executions."""

from __future__ import annotations

from . import _run_folder

MODULE = "module"
COMMAND = "command"
REPEAT = "repeat"
"""In addition to L(MODULE), if the module only continues the wait of the execution before."""

_FILE = "executions"


def begin() -> None:
    """Record from now on."""
    _run_folder.path(_FILE).touch()


def record(*, host: str, kind: str, name: str) -> None:
    """Record one execution, if the callback is enabled."""
    if _run_folder.path(_FILE).exists():
        _run_folder.append(_FILE, [[host, kind, name]])


def end() -> list[list[str]]:
    """Return all recorded executions, and delete the file."""
    executions = list(_run_folder.read_entries(_FILE))
    _run_folder.path(_FILE).unlink()
    return executions
