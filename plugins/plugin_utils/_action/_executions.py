# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the file in which the processes of a run record remote executions for the callback count_executions."""

from __future__ import annotations

import json
import os
import tempfile

MODULE = "module"
COMMAND = "command"

VARIABLE = "_QUORATE_EXECUTIONS_JOURNAL"
"""The environment variable with the path of the file. The worker processes of Ansible inherit it."""


def begin() -> None:
    """Record from now on."""
    descriptor, os.environ[VARIABLE] = tempfile.mkstemp(prefix="quorate-executions-")
    os.close(descriptor)


def note(*, host: str, kind: str, name: str) -> None:
    """Record one execution, if the callback is enabled."""
    if path := os.environ.get(VARIABLE):
        # Appending is atomic, so no lock is needed.
        with open(path, "a", encoding="utf-8") as file:
            file.write(json.dumps([host, kind, name]) + "\n")


def end() -> list[list[str]]:
    """Return all recorded executions, and delete the file."""
    path = os.environ.pop(VARIABLE)
    with open(path, encoding="utf-8") as file:
        executions = [json.loads(line) for line in file]
    os.unlink(path)
    return executions
