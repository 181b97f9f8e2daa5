# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: waits like L(_host.wait_until), and returns the last state that it has read."""

from __future__ import annotations

import collections
from collections.abc import Callable
from typing import TypeVar

from . import _host

State = TypeVar("State")


def read_until(read: Callable[[], State], is_final: Callable[[State], bool], *, timeout: float, poll: float) -> State:
    """Read a state at least once, and until it is final or the time is over."""
    latest: collections.deque[State] = collections.deque(maxlen=1)

    def has_read_final_state() -> bool:
        latest.append(read())
        return is_final(latest[0])

    _host.wait_until(has_read_final_state, timeout=timeout, poll=poll)
    return latest[0]


def wait_for_pending(list_pending: Callable[[], list[str]], *, timeout: float, poll: float) -> list[str]:
    """Wait until nothing is pending. Return what still is when the time is over."""
    return read_until(list_pending, lambda pending: not pending, timeout=timeout, poll=poll)
