# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stores when a run with a window has started, and when it has come to each batch."""

from __future__ import annotations

import dataclasses
import datetime
import itertools
import time
from collections.abc import Sequence

from ..._common._run_files import _run_folder

_START = "window/start"
_TURNS = "window/turns"


@dataclasses.dataclass(frozen=True)
class Turn:
    """Hosts that a run has changed at the same time, and how long that took."""

    hosts: Sequence[str]
    seconds: float
    is_control_plane: bool = False


def save_start(start: datetime.datetime) -> None:
    _run_folder.write(_START, start.isoformat())


def read_start() -> datetime.datetime:
    return datetime.datetime.fromisoformat(_run_folder.read(_START))


def begin_turn(hosts: Sequence[str], *, is_control_plane: bool) -> None:
    """Note that the run has come to these hosts. This ends the turn before."""
    _run_folder.append(_TURNS, [{"hosts": list(hosts), "is_control_plane": is_control_plane, "at": time.monotonic()}])


def read_turns() -> list[Turn]:
    """Return the turns that have ended."""
    return [
        Turn(entry["hosts"], seconds=following["at"] - entry["at"], is_control_plane=entry["is_control_plane"])
        for entry, following in itertools.pairwise(_run_folder.read_entries(_TURNS))
    ]
