# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decodes a source, and splits it into documents of JSON and YAML, as kubectl does."""

from __future__ import annotations

import codecs
import json
import re
from collections.abc import Generator, Iterator
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _scalars, _yaml
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import (
    LARGEST_SOURCE,
    MIB,
    Document,
    Unreadable,
)

_MARKS = {codecs.BOM_UTF8: "UTF-8", codecs.BOM_UTF16_LE: "UTF-16LE", codecs.BOM_UTF16_BE: "UTF-16BE"}
_JSON_START = re.compile(r"\s{0,4095}\{")
_JSON_SPACE = re.compile(r"[ \t\r\n]*")
_REST_OF_LINE = re.compile(r"[^\S\n]*\n?")
_SURROGATE_ESCAPE = re.compile(r"\\u[dD][89a-fA-F]")
_SEPARATOR = re.compile(r"^---(.*)\n", re.MULTILINE)

Found = Document | Unreadable


def too_large() -> Unreadable:
    return Unreadable(f"it has more than {LARGEST_SOURCE // MIB} MiB", "Split it into several files")


def documents(content: bytes, *, is_file: bool) -> Iterator[Found]:
    """Each document that is not empty, or why it cannot be read."""
    if len(content) > LARGEST_SOURCE:
        yield too_large()
        return
    mark = next((mark for mark in _MARKS if content.startswith(mark)), b"")
    content, encoding = content[len(mark) :], _MARKS.get(mark, "UTF-8")
    try:
        text, damaged_line = content.decode(encoding), 0
    except UnicodeDecodeError as error:
        text, damaged_line = (
            content.decode(encoding, "replace"),
            content[: error.start].decode(encoding).count("\n") + 1,
        )
    for found in _of_text(text, is_file=is_file):
        # In a comment such bytes do no harm. In a value, kubectl would replace them without a word.
        if damaged_line and isinstance(found, Document) and "\ufffd" in json.dumps(found.value, ensure_ascii=False):
            yield Unreadable(f"this is not {encoding}", "Save the file as UTF-8", line=max(damaged_line, found.line))
        elif isinstance(found, Unreadable) or found.value is not None:
            yield found


def _of_text(text: str, *, is_file: bool) -> Iterator[Found]:
    start = (yield from _of_json(text)) if _JSON_START.match(text) else 0
    yield from _of_yaml(text[start:], line=text.count("\n", 0, start) + 1, is_file=is_file)


def _end(pattern: re.Pattern[str], text: str, start: int) -> int:
    return found.end() if (found := pattern.match(text, start)) else start


def _json_number(digits: str) -> Any:
    is_whole = len(digits) <= 20 and digits.lstrip("-").isdigit()
    return _scalars.in_json(int(digits) if is_whole else float(digits))


def _no_json(_word: str) -> None:
    raise ValueError("Python alone knows NaN and Infinity")


def _of_json(text: str) -> Generator[Found, None, int]:
    """The values of a stream of JSON. Returns where YAML begins: it may look like JSON at first, but not for two values."""
    decoder = json.JSONDecoder(parse_int=_json_number, parse_float=_json_number, parse_constant=_no_json)
    start, end, line, count = 0, 0, 1, 0
    while (following := _end(_JSON_SPACE, text, end)) < len(text):
        start, line = following, line + text.count("\n", start, following)
        try:
            value, end = decoder.raw_decode(text, start)
        except ValueError as error:
            if count < 2:
                return _end(_REST_OF_LINE, text, end)
            yield Unreadable(
                "this is not valid JSON", "Check the commas, quotes and brackets", line=getattr(error, "lineno", line)
            )
            break
        except RecursionError:
            yield _yaml.too_deep(line=line)
            break
        except Unreadable as error:
            yield Unreadable(error.what, error.remedy, line=line)
            break
        count += 1
        if reason := _text_values.size_problem(value):
            yield Unreadable(f"the document {reason}", "Split it, or look for a mistake in its brackets", line=line)
        elif _SURROGATE_ESCAPE.search(text, start, end):
            yield Document(json.loads(_scalars.valid_text(json.dumps(value, ensure_ascii=False))), line)
        else:
            yield Document(value, line)
    return len(text)


def _of_yaml(text: str, *, line: int, is_file: bool) -> Iterator[Found]:
    """Documents are split by lines, before any YAML is parsed. The last line always gets an end, which the lookup file removes."""
    text = text.replace("\r\n", "\n").removesuffix("\n") + "\n"
    aliases, start = _yaml.Aliases(), 0
    for separator in [*_SEPARATOR.finditer(text), None]:
        end, following = separator.span() if separator else (len(text), len(text))
        is_valid = not separator or separator[1].strip()[:1] in ("", "#")
        if separator and is_valid and start == end:
            continue  # the first line of a document stays a part of it
        try:
            yield _yaml.document(text[start:end], line=line, aliases=aliases)
        except Unreadable as error:
            yield error
        # YAML lets a document begin in the line of its separator. Only kubectl does not, and variables have always been read by YAML.
        following = following if is_valid or is_file else end
        line += text.count("\n", start, following)
        start = following
        if is_file and not is_valid:
            yield Unreadable(
                "only a comment may follow --- in its line",
                "Move the rest to the next line, or indent it",
                line=line - 1,
            )
