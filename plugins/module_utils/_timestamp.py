# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the time in the name of a snapshot, an archive or a copy. Such names sort by their time."""

from __future__ import annotations

import datetime
import time

FORMAT = "%Y%m%dT%H%M%SZ"
PATTERN = r"\d{8}T\d{6}Z"


def format_timestamp(now: float | None = None) -> str:
    """Format seconds since the epoch, by default the current time."""
    return time.strftime(FORMAT, time.gmtime(now))


def parse_timestamp(name: str, *, suffix: str) -> float | None:
    """Return the seconds since the epoch for a name that is a timestamp and a suffix. Return None for any other."""
    try:
        parsed = datetime.datetime.strptime(name, FORMAT + suffix)
    except ValueError:
        return None
    return parsed.replace(tzinfo=datetime.timezone.utc).timestamp()
