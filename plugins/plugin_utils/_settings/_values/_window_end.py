# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the time after which a run begins no host."""

from __future__ import annotations

import datetime
import re
import zoneinfo

FORMS = 'a time in quotes, such as "04:00" or "2027-03-01T04:00+01:00",'

# Since Python 3.14, fromisoformat takes 24:00 for the beginning of the same day.
_TIME = re.compile(
    r"(?:(?P<date>\d{4}-\d\d-\d\d)[T ])?(?P<hour>[01]?\d|2[0-3])(?P<rest>:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?)",
    re.ASCII,
)


def is_time(text: str) -> bool:
    try:
        resolve(text, timezone="", start=datetime.datetime.now(datetime.UTC))
    except ValueError:
        return False
    return True


def is_timezone(name: str) -> bool:
    try:
        zoneinfo.ZoneInfo(name)
    except (zoneinfo.ZoneInfoNotFoundError, ValueError, OSError):
        return False
    return True


def resolve(text: str, *, timezone: str, start: datetime.datetime) -> datetime.datetime:
    """Return the moment that a time means for a run. Raise ValueError if the text is no time.

    A time without a date is the one nearest to the start of the run. So a run that starts late does not get a whole day.
    A time without an offset is in C(timezone), or else in that of the control node. So is the result.
    """
    match = _TIME.fullmatch(text.strip())
    if not match:
        raise ValueError(f"{text} is no time")
    zone = zoneinfo.ZoneInfo(timezone) if timezone else None
    clock = datetime.time.fromisoformat(match["hour"].zfill(2) + match["rest"])
    if match["date"]:
        days = [datetime.date.fromisoformat(match["date"])]
    else:
        today = start.astimezone(clock.tzinfo or zone).date()
        days = [today + datetime.timedelta(days=offset) for offset in (-1, 0, 1)]
    try:
        moments = [_combine(day, clock, zone=zone) for day in days]
        return min(moments, key=lambda moment: abs(moment - start)).astimezone(zone)
    except (OverflowError, OSError) as error:
        raise ValueError(f"{text} is out of range") from error


def _combine(day: datetime.date, clock: datetime.time, *, zone: datetime.tzinfo | None) -> datetime.datetime:
    """When clocks are changed, a time may mean two moments. Return the earlier one."""
    moment = datetime.datetime.combine(day, clock, clock.tzinfo or zone)
    return min(moment.replace(fold=fold).astimezone(datetime.UTC) for fold in (0, 1))
