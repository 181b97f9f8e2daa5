# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells a unit in a crash loop from one that runs.

Such a unit is active for a moment after each start.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Iterable

from .._host import _host, _processes, _units
from . import _model

MIN_RESTARTS = 5
"""Fewer automatic restarts are no crash loop."""

STABLE_SECONDS = 5.0
"""A process that lives this long has left its crash loop."""


def read_states(units: Iterable[str]) -> dict[str, _units.UnitState]:
    """Read the states of units. Those in a crash loop get the state C(auto-restart) and no process."""
    states = _units.read_unit_states(units)
    for unit, state in states.items():
        if _is_in_crash_loop(state):
            states[unit] = dataclasses.replace(state, active=_model.CRASH_LOOP, pid=0)
    return states


def _is_in_crash_loop(state: _units.UnitState) -> bool:
    """Whether a unit keeps exiting.

    systemd keeps the number of restarts after a unit has recovered, so a young process is watched until it exits or is
    stable.
    """
    if state.restarts < MIN_RESTARTS or state.active not in ("active", "activating"):
        return False
    if not state.pid:
        # A oneshot unit that has succeeded is active.
        return state.active == "activating"
    started = _processes.read_start_time(state.pid)
    if started is None:
        return True
    remaining = started + STABLE_SECONDS - time.time()
    return remaining > 0 and _host.wait_until(lambda: _processes.read_start_time(state.pid) is None, timeout=remaining)
