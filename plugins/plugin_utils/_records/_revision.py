# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells an edited record from an outdated one.

A comment in each record names the revision that it is based on. It stays in the file, so it is also right after Git has brought back an old version.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping
from typing import NamedTuple

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addresses, _expulsion, _replacement

PINS = "artifacts.lock.txt"

SUBJECTS: Mapping[str, Callable[[list[str]], list[str]]] = {
    PINS: lambda words: words[1:],
    _addresses.FILE: lambda words: words[:1],
    _expulsion.FILE: lambda words: words[:4],
    _replacement.FILE: lambda words: words,
}
"""The records, and which words of a line say what it is about."""

MARK = re.compile(r"^# Revision (\d{1,9}) \(([0-9a-f]{8})\).*\n?", re.MULTILINE)


class Revision(NamedTuple):
    """The digest tells the revisions of two runs apart that worked side by side."""

    number: int = 0
    digest: str = ""


def of(text: str) -> Revision:
    return max((Revision(int(number), digest) for number, digest in MARK.findall(text)), default=Revision())


def entries(text: str) -> list[str]:
    """The lines that have an effect."""
    return [" ".join(words) for line in text.splitlines() if (words := line.partition("#")[0].split())]


def is_edited(text: str) -> bool:
    return of(text).digest != _digest(text)


def advanced(text: str) -> str:
    """The record as the next revision, if it was edited."""
    if not is_edited(text):
        return text
    return f"# Revision {of(text).number + 1} ({_digest(text)}) of this record in the cluster. Keep this line.\n{MARK.sub('', text)}"


def updated(name: str, *, ours: str, theirs: str) -> str:
    """Our copy of a record, if it is based on theirs or on a later one. Otherwise theirs, with the lines that only we have added."""
    own, other = of(ours), of(theirs)
    if ours and (own == other or own.number > other.number):
        return ours
    subject, has_news = SUBJECTS[name], is_edited(ours) or own.number == other.number
    known = {tuple(subject(line.split())) for line in entries(theirs)}
    kept = [
        line
        for line in ours.splitlines()
        for entry in entries(line)
        # Our inventory may not have that replacement yet.
        if tuple(subject(entry.split())) not in known and (has_news or entry in _replacement.settled(theirs))
    ]
    return "".join(f"{line}\n" for line in (*theirs.splitlines(), *kept))


def _digest(text: str) -> str:
    return hashlib.sha256("\n".join(entries(text)).encode()).hexdigest()[:8]
