# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: hides given texts, also if a program has encoded, quoted, folded or truncated them."""

from __future__ import annotations

import html
import json
import re
import string
import urllib.parse
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _redaction

MIN_LENGTH = _redaction.MIN_SUBSTRING_LENGTH
TRUNCATED = "..."

# Formats add, double or drop these characters, so they are not compared. Neither is the case.
_IGNORED = string.whitespace + "\"'\\[],%$"
_NORMALIZATION = str.maketrans(string.ascii_uppercase, string.ascii_lowercase, _IGNORED)
_KEY_LENGTH = 4


def list_encodings(texts: Iterable[str]) -> set[str]:
    """Return the texts, their lines and the logins in their URLs in each encoding, unless they are short."""
    values: set[str] = set()
    for text in texts:
        parts = [text, *text.splitlines(), *_redaction.find_url_credentials(text)]
        values.update(part.strip() for part in parts)
    return {encoded for value in values if len(value) >= MIN_LENGTH for encoded in _encode(value)}


def list_forms(encodings: Iterable[str]) -> set[str]:
    """Return the results of L(list_encodings) as a L(TextMask) compares them."""
    forms = {encoded.translate(_NORMALIZATION) for encoded in encodings}
    return {form for form in forms if len(form) >= _KEY_LENGTH}


def _encode(value: str) -> Iterator[str]:
    yield from _redaction.list_encodings(value)
    yield html.escape(value)
    yield urllib.parse.quote(value, errors="replace")
    yield urllib.parse.quote_plus(value, errors="replace")
    # As Go writes JSON.
    yield re.sub("[<>&]", lambda match: f"\\u{ord(match[0]):04x}", json.dumps(value, ensure_ascii=False)[1:-1])
    # A host has already redacted the parts that look like a secret.
    remainder = _redaction.Redactor().redact(value)
    if len(remainder.replace(_redaction.MASK, "")) >= MIN_LENGTH:
        yield remainder


class TextMask:
    """Hides the results of L(list_forms). It reads a text once, however many these are."""

    def __init__(self, forms: Iterable[str]) -> None:
        self.forms = frozenset(forms)
        self._forms_by_start: dict[str, list[str]] = {}
        for form in self.forms:
            self._forms_by_start.setdefault(form[:_KEY_LENGTH], []).append(form)

    def hide(self, text: str) -> str:
        spans = self._find_spans(text.translate(_NORMALIZATION)) if self.forms else []
        if not spans:
            return text
        positions = [position for position, character in enumerate(text) if character not in _IGNORED]
        shown = []
        shown_from = 0
        for start, end in spans:
            shown.append(text[shown_from : positions[start]])
            shown_from = positions[end - 1] + 1
        return _redaction.MASK.join([*shown, text[shown_from:]])

    def hide_in(self, data: Any) -> Any:
        """Return a copy of nested data in which the texts are hidden. Keys stay, because code reads them."""
        if isinstance(data, Mapping):
            return {key: self.hide_in(item) for key, item in data.items()}
        if isinstance(data, (list, tuple)):
            return [self.hide_in(item) for item in data]
        return self.hide(data) if isinstance(data, str) else data

    def _find_spans(self, normalized: str) -> list[tuple[int, int]]:
        """Return the start and the end of each match. Those that overlap are merged."""
        spans: list[tuple[int, int]] = []
        for start in range(len(normalized)):
            for form in self._forms_by_start.get(normalized[start : start + _KEY_LENGTH], ()):
                end = _match(form, normalized, start=start)
                if not end:
                    continue
                if spans and start < spans[-1][1]:
                    spans[-1] = (spans[-1][0], max(end, spans[-1][1]))
                else:
                    spans.append((start, end))
        return spans


def _match(form: str, text: str, *, start: int) -> int:
    """Return where a form, or its truncated beginning, ends in a text. Return 0 if it does not begin at C(start)."""
    if text.startswith(form, start):
        return start + len(form)
    cut = text.find(TRUNCATED, start + MIN_LENGTH, start + len(form) + len(TRUNCATED))
    return cut if cut > 0 and form.startswith(text[start:cut]) else 0
