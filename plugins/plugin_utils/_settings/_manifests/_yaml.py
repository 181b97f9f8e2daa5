# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads one document of YAML as Kubernetes does.

PyYAML only parses. Its own way to build values differs from that of Kubernetes, and has no limits.
"""

from __future__ import annotations

import dataclasses
import re
from typing import Any

import yaml

from .._values._text_values import MAX_DEPTH, MAX_ITEMS
from . import _scalars
from ._model import MAX_SOURCE_BYTES, MIB, Document, KeyPath, ManifestReadError

# go-yaml is a translation of libyaml. Without libyaml, PyYAML is ten times as slow, and refuses some tabs.
_Parser: Any = getattr(yaml, "CBaseLoader", yaml.BaseLoader)

LEVELS_WITH_LINES = 5
"""Enough for a label of an item of a List."""

MAX_REPAIRS = 100
"""Each makes the parser begin again."""

_FORBIDDEN = re.compile("[^\t\n\r -~\x85\xa0-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")
_INVISIBLE = {
    "\t": "Indent with spaces. This line or the one before it has a tab",
    "\xa0": "Replace the no-break space (U+00A0) in this line or the one before it",
}
_COLON_PLACEHOLDER = "\U0010fffd"  # a character for private use
_UNFINISHED = object()  # the value of an anchor whose node has not ended yet


def build_depth_error(*, line: int = 0) -> ManifestReadError:
    return ManifestReadError(
        f"the document is nested more than {MAX_DEPTH} levels deep", "Look for a mistake in its indentation", line=line
    )


@dataclasses.dataclass
class AliasBudget:
    """What the aliases of a source have stood for so far. A few of them can stand for billions of items."""

    items: int = 0
    characters: int = 0

    def add(self, value: Any, *, depth: int) -> None:
        """Count the value of an alias, and raise an error if that exceeds a limit."""
        level = [value]
        while level:
            self.items += len(level)
            self.characters += sum(len(item) for item in level if isinstance(item, str))
            if self.items > MAX_ITEMS or self.characters > MAX_SOURCE_BYTES:
                what = f"the aliases expand to more than {MAX_ITEMS:,} items or {MAX_SOURCE_BYTES // MIB} MiB"
                raise ManifestReadError(what, "Look for aliases that repeat other aliases")
            containers = [item for item in level if isinstance(item, (dict, list))]
            depth += 1
            if containers and depth > MAX_DEPTH:
                raise build_depth_error()
            level = []
            for container in containers:
                level.extend(container)
                if isinstance(container, dict):
                    level.extend(container.values())


def parse_document(text: str, *, line: int, aliases: AliasBudget) -> Document:
    """Return the document in a text that begins at this line. Its value is None if it is empty."""
    text = text.removeprefix("\ufeff")
    forbidden = _FORBIDDEN.search(text)
    if forbidden:
        raise ManifestReadError(
            f"YAML does not allow the character U+{ord(forbidden[0]):04X}",
            "Remove it. If the file is UTF-16 or UTF-32, save it as UTF-8",
            line=line + text.count("\n", 0, forbidden.start()),
        )
    repairs = 0
    before = dataclasses.replace(aliases)
    while True:
        try:
            return _Builder(text, line=line, aliases=aliases, has_colons=repairs > 0).build_document()
        except yaml.MarkedYAMLError as error:
            repairs += 1
            repaired = _repair(text, error)
            if repairs > MAX_REPAIRS or repaired == text:
                raise _build_syntax_error(error, text=text, line=line) from None
            text = repaired
            aliases.items = before.items
            aliases.characters = before.characters


def _repair(text: str, error: yaml.MarkedYAMLError) -> str:
    """Return the text without one of the two things that only go-yaml allows: an escaped apostrophe, and the last colon
    of C([fd00::]).
    """
    index = error.problem_mark.index if error.problem_mark else 0
    if error.problem == "found unknown escape character" and text.startswith("\\'", index):
        return text[:index] + text[index + 1 :]
    if error.problem == "found unexpected ':'" and text.startswith(":", index):
        return text[:index] + _COLON_PLACEHOLDER + text[index + 1 :]
    return text


def _build_syntax_error(error: yaml.MarkedYAMLError, *, text: str, line: int) -> ManifestReadError:
    # The text of the error itself would quote the line.
    problem = str(error.problem).partition(", but")[0]
    line_offset = error.problem_mark.line if error.problem_mark else 0
    if error.context_mark and error.context_mark.line != line_offset:
        problem += f", {error.context} that begins in line {line + error.context_mark.line}"
    if text.lstrip().startswith("{"):
        return ManifestReadError(
            f"this is neither JSON nor YAML: {problem}",
            "Check the commas, quotes and brackets",
            line=line + line_offset,
        )
    nearby_lines = "\n".join(text.split("\n")[max(line_offset - 1, 0) : line_offset + 1])
    remedy = "Check the indentation, quotes and brackets"
    for character, specific_remedy in _INVISIBLE.items():
        if character in nearby_lines:
            remedy = specific_remedy
            break
    return ManifestReadError(f"this is not valid YAML: {problem}", remedy, line=line + line_offset)


class _Builder:
    """Builds values from the events of the parser."""

    def __init__(self, text: str, *, line: int, aliases: AliasBudget, has_colons: bool) -> None:
        self._parser = _Parser(text.encode())
        self._first_line = line
        self._aliases = aliases
        self._has_colons = has_colons
        self._anchors: dict[str, list[Any]] = {}
        self._lines: dict[KeyPath, int] = {}
        self._event: Any = None

    def build_document(self) -> Document:
        self._read_event()
        if isinstance(self._read_event(), yaml.StreamEndEvent):
            return Document(None, self._first_line)
        self._read_event()
        line = self._get_line()
        try:
            value = self._build_value(())
            self._read_event()
            self._expect_end()
        except ManifestReadError as error:
            error.line = error.line or self._get_line()
            raise
        return Document(value, line, self._lines)

    def _expect_end(self) -> None:
        """Refuse anything after the end of the document. kubectl would drop it silently."""
        remedy = "Check the indentation, or put a line with --- before it. Lines have to end with LF or CRLF"
        try:
            if isinstance(self._read_event(), yaml.StreamEndEvent):
                return
            line = self._get_line()
        except yaml.MarkedYAMLError as error:
            line = self._first_line + (error.problem_mark.line if error.problem_mark else 0)
        raise ManifestReadError("more follows after the end of the document", remedy, line=line)

    def _read_event(self) -> Any:
        self._event = self._parser.get_event()
        return self._event

    def _get_line(self) -> int:
        return self._first_line + int(self._event.start_mark.line)

    def _build_value(self, path: KeyPath) -> Any:
        if len(path) <= LEVELS_WITH_LINES:
            self._lines.setdefault(path, self._get_line())
        value = self._build_node(path)
        return value if isinstance(value, str) else _scalars.convert_to_json(value)

    def _build_node(self, path: KeyPath) -> Any:
        event = self._event
        kind = type(event)
        if kind is yaml.AliasEvent:
            return self._resolve_alias(depth=len(path))
        # An anchor counts from its beginning, so one of the same name inside it wins.
        cell = [_UNFINISHED]
        if event.anchor:
            self._anchors[event.anchor] = cell
        if kind is yaml.ScalarEvent:
            cell[0] = self._build_scalar(event)
        elif len(path) >= MAX_DEPTH:
            raise build_depth_error()
        else:
            cell[0] = self._build_mapping(path) if kind is yaml.MappingStartEvent else self._build_sequence(path)
        return cell[0]

    def _build_scalar(self, event: Any) -> Any:
        text = event.value.replace(_COLON_PLACEHOLDER, ":") if self._has_colons else event.value
        if event.tag:
            return _scalars.parse_tagged(text, event.tag)
        # Quoted scalars and blocks have a style.
        if event.style:
            return text
        return _scalars.parse_plain(text)

    def _resolve_alias(self, *, depth: int) -> Any:
        if self._event.anchor not in self._anchors:
            raise ManifestReadError(
                "an alias has no anchor before it in its document", "If a text begins with *, put it in quotes"
            )
        value = self._anchors[self._event.anchor][0]
        if value is _UNFINISHED:
            raise ManifestReadError("an alias is inside its own anchor", "Remove the alias")
        self._aliases.add(value, depth=depth)
        return value

    def _build_sequence(self, path: KeyPath) -> list[Any]:
        items: list[Any] = []
        while not isinstance(self._read_event(), yaml.SequenceEndEvent):
            items.append(self._build_value((*path, len(items))))
        return items

    def _build_mapping(self, path: KeyPath) -> dict[str, Any]:
        """Build a mapping. Of equal keys the last one wins. That also holds for those that a merge brings."""
        mapping: dict[str, Any] = {}
        while not isinstance(self._read_event(), yaml.MappingEndEvent):
            event = self._event
            key = _scalars.convert_to_key(self._build_node((*path, "")))
            if (
                key == "<<"
                and isinstance(event, yaml.ScalarEvent)
                and (event.implicit[0] or event.tag == f"{_scalars.STANDARD_TAG_PREFIX}merge")
            ):
                mapping.update(self._build_merge((*path, key)))
                continue
            if len(path) < LEVELS_WITH_LINES:
                self._lines.update({(*path, key): self._get_line()})
            self._read_event()
            mapping[key] = self._build_value((*path, key))
        return mapping

    def _build_merge(self, path: KeyPath) -> dict[str, Any]:
        """Return the entries that a merge key (<<) brings. Of several mappings, the first one wins."""
        is_list = isinstance(self._read_event(), yaml.SequenceStartEvent)
        value = self._build_node(path)
        parts = value if is_list else [value]
        if not all(isinstance(part, dict) for part in parts):
            raise ManifestReadError(
                "the key << merges something other than mappings",
                "Give it a mapping, or a list of mappings in brackets",
            )
        entries: dict[str, Any] = {}
        for part in reversed(parts):
            entries.update(part)
        return entries
