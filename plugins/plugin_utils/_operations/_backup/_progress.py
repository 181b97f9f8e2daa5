# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: prints how far a pass over a large snapshot is."""

from __future__ import annotations

import time
from collections.abc import Callable

INTERVAL_SECONDS = 3


class Progress:
    """Call it with the fraction that is done. It prints a line at each interval, so a short pass prints none."""

    def __init__(self, display: Callable[[str], None], activity: str) -> None:
        self._display = display
        self._activity = activity
        self._printed_at = time.monotonic()

    def __call__(self, fraction: float) -> None:
        now = time.monotonic()
        if now - self._printed_at >= INTERVAL_SECONDS:
            self._printed_at = now
            self._display(f"{self._activity}: {int(fraction * 100)} %")
