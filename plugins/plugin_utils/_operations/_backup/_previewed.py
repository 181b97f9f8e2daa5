# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: remembers which snapshot the last preview of restore has shown.

A name proves nothing: latest moves on with each backup, and a member can replace its upload.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Collection
from pathlib import Path

from ..._common import _git, _local

FILE = ".quorate-preview.json"
VALID_SECONDS = 24 * 3600
"""A later restore does not answer this preview."""


def remember(directory: str, *, names: Collection[str], sha256: str, now: float) -> None:
    """Store the checksum of a snapshot, with the names that it goes by. A read-only directory stores nothing."""
    with contextlib.suppress(_local.LocalError):
        _git.ignore(directory, FILE)
        content = json.dumps({"names": sorted(names), "sha256": sha256, "time": now})
        _local.write_private(str(Path(directory, FILE)), content.encode())


def find_checksum(directory: str, *, names: Collection[str], now: float) -> str:
    """Return the checksum that a recent preview has shown for one of these names, or an empty text."""
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        preview = json.loads(Path(directory, FILE).read_bytes())
        if now - preview["time"] < VALID_SECONDS and set(names).intersection(preview["names"]):
            return str(preview["sha256"])
    return ""


def forget(directory: str) -> None:
    with contextlib.suppress(OSError):
        Path(directory, FILE).unlink()
