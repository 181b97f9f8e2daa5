# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the diff of many Kubernetes objects short enough to read."""

from __future__ import annotations

import difflib
import itertools
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ....module_utils import _diff

GAP = " ..."
MAX_LINES = 200
MAX_LINES_OF_OBJECT = 30
MAX_LINE_LENGTH = 200

_VERSION_LABEL = re.compile(r"[-+]\s+(helm\.sh/chart: |app\.kubernetes\.io/version: |chart: \S+-v?\d+\.\d)")
_CRD_PREFIX = "CustomResourceDefinition "

ObjectChange = tuple[str, Sequence[str]]
"""What happens to an object, such as C(update Service shop), and the lines of its diff."""


def compare(before: Sequence[str], after: Sequence[str]) -> list[str]:
    """Return a unified diff without headers."""
    # The first three lines are the two file names and the header of the first hunk.
    lines = itertools.islice(difflib.unified_diff(before, after, lineterm=""), 3, None)
    return [GAP if line.startswith("@") else line for line in lines]


def format_changes(changes: Sequence[ObjectChange], *, is_verbose: bool) -> list[str]:
    """Return the lines to print. Of a long diff, these are the names of the objects, and the smallest updates."""
    if is_verbose or _is_short(changes):
        return [line for what, lines in changes for line in (what, *lines)]
    updates = {what: _drop_version_labels(lines) for what, lines in changes if lines and what.startswith("update")}
    relabelled = {what for what, lines in updates.items() if not lines}
    excerpts = {}
    room = MAX_LINES
    for what in sorted(updates, key=lambda what: len(updates[what])):
        count = min(room, MAX_LINES_OF_OBJECT, len(updates[what]))
        excerpts[what] = _take_lines(updates[what], count)
        room -= count
    shown = []
    for what, _lines in changes:
        if what not in relabelled:
            shown += [what, *excerpts.get(what, ())]
    if relabelled:
        shown.append(f"update only the version labels of further objects: {len(relabelled)}")
    return [*shown, "This diff is shortened. Add -v to see all of it."]


def shorten_module_diff(parts: Iterable[Any], *, is_verbose: bool) -> list[Any]:
    """Shorten the diff that a host has returned for objects. A CustomResourceDefinition always takes one line."""
    definitions = []
    others = []
    changes = []
    for part in parts:
        if not isinstance(part, Mapping):
            continue
        name, before, after = (str(part.get(key) or "") for key in ("after_header", "before", "after"))
        verb = "update" if before else "create"
        what = f"{verb if after else 'delete'} {name}"
        if name.startswith(_CRD_PREFIX):
            definitions.append(what)
        else:
            others.append(part)
            changes.append((what, compare(before.splitlines(), after.splitlines())))
    if not is_verbose and not _is_short(changes):
        return [_diff.format_plan([*definitions, *format_changes(changes, is_verbose=False)])]
    return [_diff.format_plan(definitions), *others] if definitions else others


def _take_lines(lines: Sequence[str], count: int) -> list[str]:
    taken = [line if len(line) <= MAX_LINE_LENGTH else line[:MAX_LINE_LENGTH] + GAP for line in lines[:count]]
    if 0 < count < len(lines):
        taken.append(f"{GAP} {len(lines) - count} more lines")
    return taken


def _is_short(changes: Sequence[ObjectChange]) -> bool:
    lengths = [len(line) for _what, lines in changes for line in lines]
    return len(lengths) <= MAX_LINES and sum(lengths) <= MAX_LINES * MAX_LINE_LENGTH


def _drop_version_labels(lines: Sequence[str]) -> list[str]:
    """Return the hunks that change more than a label with the version."""
    kept: list[str] = []
    for _is_gap, group in itertools.groupby(lines, key=lambda line: line == GAP):
        hunk = list(group)
        if any(line.startswith(("+", "-")) and not _VERSION_LABEL.match(line) for line in hunk):
            kept += [GAP, *hunk]
    return kept[1:]
