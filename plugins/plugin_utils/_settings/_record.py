# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses the records that playbooks write beside the inventory, and that users may edit."""

from __future__ import annotations

import datetime
import re

from ...module_utils._problem import show

TIME = r"\d{4}-\d\d-\d\d(?:[T ][\d:.]+ ?(?:Z|UTC|[+-][\d:]+)?)?"
"""A time as people and the command date write it."""


class RecordError(Exception):
    """A record cannot be read."""


def parse(text: str, pattern: re.Pattern[str], *, file: str, example: str) -> list[tuple[str, ...]]:
    """Return the groups of the pattern for each line. Comments and empty lines are ignored.

    Args:
        text: content of the file.
        pattern: what a whole line has to match.
        file: name of the file, for the error.
        example: a correct line, for the error.
    """
    rows = []
    for number, line in enumerate(text.splitlines(), start=1):
        content = " ".join(line.partition("#")[0].split())
        if not content:
            continue
        # With a character that cannot be seen, the line would be about another host.
        match = pattern.fullmatch(content) if content.isprintable() else None
        if not match:
            raise RecordError(f"Line {number} of {file} cannot be read: {show(content)}. Write it as: {example}")
        rows.append(match.groups())
    return rows


def read_time(text: str, *, file: str) -> str:
    """Convert a match of C(TIME) to the form that runs write, which sorts by time. Without a zone, it is UTC."""
    try:
        moment = datetime.datetime.fromisoformat(re.sub(r" ?(Z|UTC)$| (?=[+-])", "", text))
        if moment.tzinfo:
            moment = moment.astimezone(datetime.UTC).replace(tzinfo=None)
    except (ValueError, OverflowError):
        raise RecordError(f"{file} has {show(text)}, which is not a time. Write it like 2026-11-21T12:00:00Z") from None
    return f"{moment.isoformat(timespec='seconds')}Z"


def preserve_comments(text: str, *, of: str) -> str:
    """Put the comments of a record's former text, C(of), above its new text, unless that has them already."""
    new_lines = text.splitlines()
    comments = [line for line in of.splitlines() if line.lstrip().startswith("#")]
    missing_comments = [f"{line}\n" for line in comments if line not in new_lines]
    return "".join(missing_comments) + text
