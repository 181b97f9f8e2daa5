# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells an edited record from an outdated one, and merges two copies of a record.

A comment in each record names the revision that it is based on. The comment is part of the file, so it is also right
after Git has brought back an old version. It also names the last revisions before. They tell a later revision from a
concurrent one, which another run has made from the same base.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable, Mapping
from typing import NamedTuple

from ..._settings._hosts import _addresses, _expulsion, _maintenance, _replacement, _tokens
from ..._settings._versions import _versions

PINS = "artifacts.lock.txt"

SUBJECTS: Mapping[str, Callable[[list[str]], list[str]]] = {
    PINS: lambda words: words[1:],
    _addresses.FILE: lambda words: words[:1],
    _expulsion.FILE: lambda words: words[:4],
    _maintenance.FILE: lambda words: words[:1],
    _replacement.FILE: lambda words: words,
    _tokens.FILE: lambda words: words[:1],
    _versions.FILE: lambda words: words[:1],
}
"""For each record, a function that picks the words which say what a line is about, such as the name of a host."""

REVISION_COMMENT = re.compile(r"^# Revision (\d{1,9}) \(([0-9a-f]{8})\).*\n?", re.MULTILINE)
ANCESTOR_LIST = re.compile(r"^# Revision \d.* It follows (.*)\.", re.MULTILINE)
ANCESTOR = re.compile(r"\b(\d{1,9}) ([0-9a-f]{8})\b")
MAX_ANCESTOR_DEPTH = 5
"""The comment names the earlier revisions this many numbers back."""


class Revision(NamedTuple):
    """A version of a record. Concurrent revisions may have the same number, but differ in the digest."""

    number: int = 0
    digest: str = ""


def parse_revision(text: str) -> Revision:
    """Return the latest revision that a record names, or revision 0 if it names none."""
    revisions = [Revision(int(number), digest) for number, digest in REVISION_COMMENT.findall(text)]
    return max(revisions, default=Revision())


def list_entries(text: str) -> list[str]:
    """Return the lines that have an effect, without comments and with single spaces."""
    entries = []
    for line in text.splitlines():
        words = line.partition("#")[0].split()
        if words:
            entries.append(" ".join(words))
    return entries


def is_edited(text: str) -> bool:
    """Return whether the entries have changed since the record got its revision."""
    return parse_revision(text).digest != _hash_entries(text)


def advance(text: str) -> str:
    """Return the record as the next revision if it was edited, and unchanged otherwise."""
    if not is_edited(text):
        return text
    number = parse_revision(text).number + 1
    comment = f"# Revision {number} ({_hash_entries(text)}) of this record in the cluster. Keep this line."
    ancestors = [
        f"{ancestor.number} {ancestor.digest}"
        for ancestor in sorted(_parse_ancestors(text))
        if ancestor.digest and ancestor.number >= number - MAX_ANCESTOR_DEPTH
    ]
    if ancestors:
        comment += f" It follows {', '.join(ancestors)}."
    body = REVISION_COMMENT.sub("", text)
    return f"{comment}\n{body}"


def update(name: str, *, ours: str, theirs: str) -> str:
    """Bring our copy of a record up to theirs.

    Ours stays if it is based on theirs or on a later revision. Otherwise the result is theirs, with the lines that
    only we have added. Of two concurrent revisions, no subject is lost. The result then has the revision comments of
    both, so it is based on both.
    """
    our_revision = parse_revision(ours)
    their_revision = parse_revision(theirs)
    if ours and _is_based_on(ours, their_revision):
        return ours
    are_concurrent = not _is_based_on(theirs, our_revision)
    if are_concurrent and our_revision.number > their_revision.number:
        return _combine(name, older=theirs, newer=ours, are_concurrent=True)
    return _combine(name, older=ours, newer=theirs, are_concurrent=are_concurrent)


def _combine(name: str, *, older: str, newer: str, are_concurrent: bool) -> str:
    """Return the newer text, with the lines of the older one that it lacks and that are still needed."""
    lines: list[str] = []
    if are_concurrent:
        lines.extend(match[0].rstrip("\r\n") for match in REVISION_COMMENT.finditer(older))
    lines.extend(newer.splitlines())

    pick_subject = SUBJECTS[name]
    newer_subjects = {tuple(pick_subject(entry.split())) for entry in list_entries(newer)}
    has_own_changes = are_concurrent or is_edited(older)
    for line in older.splitlines():
        for entry in list_entries(line):
            if tuple(pick_subject(entry.split())) in newer_subjects:
                continue
            # A replacement that is settled in their inventory may not be in ours yet.
            if has_own_changes or entry in _replacement.list_settled(newer):
                lines.append(line)
    return "".join(f"{line}\n" for line in lines)


def merge(name: str, first: str, second: str) -> str:
    """Return the later of two stored revisions, or a new revision with the lines of both if they are concurrent."""
    earlier, later = sorted((first, second), key=lambda text: (parse_revision(text), len(_parse_ancestors(text)), text))
    if name not in SUBJECTS:
        # The record comes from a later version of the collection, so its lines cannot be read.
        return later
    if _is_based_on(later, parse_revision(earlier)):
        return later
    return advance(update(name, ours=earlier, theirs=later))


def _parse_ancestors(text: str) -> set[Revision]:
    """Return the revisions that a record is known to be based on, including its own."""
    ancestor_lists = " ".join(ANCESTOR_LIST.findall(text))
    matches = REVISION_COMMENT.findall(text) + ANCESTOR.findall(ancestor_lists)
    return {Revision(int(number), digest) for number, digest in matches} or {Revision()}


def _is_based_on(text: str, revision: Revision) -> bool:
    """Return whether a revision is an ancestor of a record. One that is older than all named ones counts as such."""
    ancestors = _parse_ancestors(text)
    return revision in ancestors or revision.number < min(ancestors).number


def _hash_entries(text: str) -> str:
    content = "\n".join(list_entries(text))
    return hashlib.sha256(content.encode()).hexdigest()[:8]
