# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: holds the records that a run must not write, until the run ends.

A preview writes none. A real run writes none that git pull may bring, and it cannot write to a read-only directory.
The run reads and changes such a record here, and the masters store it like any other.
"""

from __future__ import annotations

import hashlib
import os
from typing import Literal

from ..._common._run_files import _run_folder

Scope = Literal["none", "own", "all"]
"""Which copies a run updates: C(own) leaves out those that Git tracks. The checksum file always belongs to Git."""

_SCOPE = "record_scope"


def set_scope(scope: Scope) -> None:
    _run_folder.write(_SCOPE, scope)


def get_scope() -> Scope:
    scope: Scope = _run_folder.read(_SCOPE, "own")
    return scope


def read(path: str) -> str | None:
    """Return the text that the run uses in place of a file, if any."""
    text: str | None = _run_folder.read(_name(path))
    return text


def save(path: str, text: str) -> None:
    _run_folder.write(_name(path), text)


def takes(path: str) -> bool:
    """Return whether changes of a file go here. A file that has missed one change gets no later one either."""
    return get_scope() == "none" or read(path) is not None


def _name(path: str) -> str:
    return f"record-{hashlib.sha256(os.fsencode(os.path.abspath(path))).hexdigest()[:16]}"
