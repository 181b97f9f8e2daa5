# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the changes to a systemd timer, its service and their files."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping
from typing import Optional

# OnCalendar of systemd.time(7): a keyword, or weekdays, date and time, each optional; then an optional time zone.
# Only the format is checked.
_KEYWORD = re.compile(
    r"minutely|hourly|daily|weekly|monthly|quarterly|(semi|bi)-?annually|yearly|annually", re.IGNORECASE
)
_DAY = r"(mon(day)?|tue(sday)?|wed(nesday)?|thu(rsday)?|fri(day)?|sat(urday)?|sun(day)?)"
_DAYS = re.compile(rf"{_DAY}((\.\.|-){_DAY})?(,{_DAY}((\.\.|-){_DAY})?)*,?", re.IGNORECASE)
_RANGE = r"\d+(\.\d+)?(\.\.\d+(\.\d+)?)?(/\d+(\.\d+)?)?"
_VALUES = rf"(\*|{_RANGE}(,{_RANGE})*)"
_DATE = re.compile(rf"({_VALUES}-)?{_VALUES}[-~]{_VALUES}", re.ASCII)
_TIME = re.compile(rf"{_VALUES}:{_VALUES}(:{_VALUES})?", re.ASCII)
_ZONE = re.compile(r"[A-Za-z][\w+-]*(/[\w+-]+)*", re.ASCII)

RECORD = "record"
WRITE = "write"
REMOVE = "remove"
RELOAD = "reload"
START = "start"
RESTART = "restart"
STOP = "stop"


@dataclasses.dataclass(frozen=True)
class TimerFile:
    """Content and mode of a file that belongs to a timer."""

    content: str
    mode: str


@dataclasses.dataclass(frozen=True)
class TimerStep:
    """One change of a file or unit, with a description for people."""

    verb: str
    target: str
    sentence: str

    def __str__(self) -> str:
        return self.sentence


def is_calendar(text: str) -> bool:
    """Whether a text has the format of OnCalendar."""
    parts = [part for part in text.split(" ") if part]
    if parts and _KEYWORD.fullmatch(parts[0]):
        rest = parts[1:]
    else:
        rest = parts
        for pattern in (_DAYS, _DATE, _TIME):
            if rest and pattern.fullmatch(rest[0]):
                rest = rest[1:]
    has_schedule = len(rest) < len(parts)
    if not has_schedule or len(rest) > 1:
        return False
    return all(_ZONE.fullmatch(zone) and not _DAYS.fullmatch(zone) for zone in rest)


def list_links(timer: str, text: str) -> list[str]:
    """List the symbolic links that systemd creates when it enables a timer with this unit file."""
    units = [line.partition("=")[2].strip() for line in text.splitlines() if line.startswith("WantedBy=")]
    return [f"/etc/systemd/system/{unit}.wants/{timer}" for unit in units]


def plan(
    wanted: Mapping[str, TimerFile],
    *,
    present: Mapping[str, Optional[TimerFile]],
    timer: str,
    runs: bool,
    enabled: bool,
    recorded: bool,
    state: str,
) -> list[TimerStep]:
    """Return the steps from the observed state of a timer to the wanted one.

    Args:
        wanted: wanted files by path, including the units.
        present: existing files at the same paths; None for missing ones.
        timer: name of the timer unit.
        runs: whether the timer is active.
        enabled: whether systemd starts it at boot.
        recorded: whether the record of the timer is correct. It is written before the files, and removed after them.
        state: V(started) or V(absent).
    """
    if state == "absent":
        paths = [path for path, file in present.items() if file is not None]
        return _plan_removal(timer, paths, needs_stop=runs or enabled, has_record=not recorded)
    changed = [path for path, file in wanted.items() if present.get(path) != file]
    steps = []
    if not recorded:
        steps.append(TimerStep(RECORD, timer, f"Record what belongs to {timer}."))
    steps += [TimerStep(WRITE, path, f"Write {path}.") for path in changed]
    if any(path.endswith((".service", ".timer")) for path in changed):
        steps.append(TimerStep(RELOAD, "", "Reload the systemd unit files."))
    if not runs or not enabled:
        steps.append(TimerStep(START, timer, f"Start {timer}, also at boot."))
    elif any(path.endswith(".timer") for path in changed):
        # A running timer uses its new schedule only after a restart.
        steps.append(TimerStep(RESTART, timer, f"Restart {timer}."))
    return steps


def _plan_removal(timer: str, paths: list[str], *, needs_stop: bool, has_record: bool) -> list[TimerStep]:
    steps = []
    if needs_stop:
        steps.append(TimerStep(STOP, timer, f"Stop {timer}, and do not start it at boot."))
    if paths:
        steps += [TimerStep(REMOVE, path, f"Remove {path}.") for path in paths]
        steps.append(TimerStep(RELOAD, "", "Reload the systemd unit files."))
    if has_record:
        steps.append(TimerStep(RECORD, timer, f"Remove the record of {timer}."))
    return steps
