# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the times of the API, and those in the names of snapshots, archives and copies."""

from __future__ import annotations

import datetime
import time

FORMAT = "%Y%m%dT%H%M%SZ"
"""Names in this format sort by their time."""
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


def parse_api_time(value: object) -> float:
    """Return the whole seconds since the epoch for a time in UTC, as the API writes it.

    Return 0 for anything else. A node can report a time that Python does not know, such as the year 0.
    """
    try:
        parsed = datetime.datetime.strptime(str(value)[:19], "%Y-%m-%dT%H:%M:%S")
    except ValueError:
        return 0.0
    return parsed.replace(tzinfo=datetime.timezone.utc).timestamp()
