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

from .._values import _text_values
from . import _scalars, _yaml
from ._model import MAX_SOURCE_BYTES, MIB, Document, ManifestReadError

_BYTE_ORDER_MARKS = {codecs.BOM_UTF8: "UTF-8", codecs.BOM_UTF16_LE: "UTF-16LE", codecs.BOM_UTF16_BE: "UTF-16BE"}
# kubectl looks for the opening brace in the first 4096 bytes.
_JSON_START = re.compile(r"\s{0,4095}\{")
_JSON_SPACE = re.compile(r"[ \t\r\n]*")
_REST_OF_LINE = re.compile(r"[^\S\n]*\n?")
_SURROGATE_ESCAPE = re.compile(r"\\u[dD][89a-fA-F]")
_SEPARATOR = re.compile(r"^---(.*)\n", re.MULTILINE)

DocumentOrError = Document | ManifestReadError


def build_size_error() -> ManifestReadError:
    return ManifestReadError(f"it has more than {MAX_SOURCE_BYTES // MIB} MiB", "Split it into several files")


def parse_documents(content: bytes, *, is_file: bool) -> Iterator[DocumentOrError]:
    """Yield each document that is not empty, or the error that says why it cannot be read."""
    if len(content) > MAX_SOURCE_BYTES:
        yield build_size_error()
        return
    text, encoding, damaged_line = _decode(content)
    for document in _parse_text(text, is_file=is_file):
        # In a comment such bytes do no harm. In a value, kubectl would replace them without a word.
        if (
            damaged_line
            and isinstance(document, Document)
            and "\ufffd" in json.dumps(document.value, ensure_ascii=False)
        ):
            yield ManifestReadError(
                f"this is not {encoding}", "Save the file as UTF-8", line=max(damaged_line, document.line)
            )
        elif isinstance(document, ManifestReadError) or document.value is not None:
            yield document


def _decode(content: bytes) -> tuple[str, str, int]:
    """Return the text, its encoding, and the first line with invalid bytes, or 0 if there is none."""
    mark = next((mark for mark in _BYTE_ORDER_MARKS if content.startswith(mark)), b"")
    encoding = _BYTE_ORDER_MARKS.get(mark, "UTF-8")
    content = content[len(mark) :]
    try:
        return content.decode(encoding), encoding, 0
    except UnicodeDecodeError as error:
        valid_start = content[: error.start].decode(encoding)
        return content.decode(encoding, "replace"), encoding, valid_start.count("\n") + 1


def _parse_text(text: str, *, is_file: bool) -> Iterator[DocumentOrError]:
    yaml_start = 0
    if _JSON_START.match(text):
        yaml_start = yield from _parse_json(text)
    line = text.count("\n", 0, yaml_start) + 1
    yield from _parse_yaml(text[yaml_start:], line=line, is_file=is_file)


def _skip(pattern: re.Pattern[str], text: str, start: int) -> int:
    """Return the position after what the pattern matches at C(start)."""
    match = pattern.match(text, start)
    return match.end() if match else start


def _parse_json_number(digits: str) -> Any:
    is_whole = len(digits) <= 20 and digits.lstrip("-").isdigit()
    return _scalars.convert_to_json(int(digits) if is_whole else float(digits))


def _reject_constant(_word: str) -> None:
    raise ValueError("Python alone knows NaN and Infinity")


def _parse_json(text: str) -> Generator[DocumentOrError, None, int]:
    """Yield the values of a JSON stream, and return the position where YAML begins.

    YAML may look like JSON at first. So invalid JSON is read as YAML, unless two values were valid before it.
    """
    decoder = json.JSONDecoder(
        parse_int=_parse_json_number, parse_float=_parse_json_number, parse_constant=_reject_constant
    )
    start = 0
    end = 0
    line = 1
    count = 0
    while (next_start := _skip(_JSON_SPACE, text, end)) < len(text):
        line += text.count("\n", start, next_start)
        start = next_start
        try:
            value, end = decoder.raw_decode(text, start)
        except ValueError as error:
            if count < 2:
                return _skip(_REST_OF_LINE, text, end)
            yield ManifestReadError(
                "this is not valid JSON", "Check the commas, quotes and brackets", line=getattr(error, "lineno", line)
            )
            break
        except RecursionError:
            yield _yaml.build_depth_error(line=line)
            break
        except ManifestReadError as error:
            yield ManifestReadError(error.what, error.remedy, line=line)
            break
        count += 1
        reason = _text_values.check_size(value)
        if reason:
            yield ManifestReadError(
                f"the document {reason}", "Split it, or look for a mistake in its brackets", line=line
            )
        elif _SURROGATE_ESCAPE.search(text, start, end):
            valid_json = _scalars.replace_surrogates(json.dumps(value, ensure_ascii=False))
            yield Document(json.loads(valid_json), line)
        else:
            yield Document(value, line)
    return len(text)


def _parse_yaml(text: str, *, line: int, is_file: bool) -> Iterator[DocumentOrError]:
    """Yield the documents of a YAML stream.

    Documents are split by lines, before any YAML is parsed. A missing final newline is added, because the lookup
    C(file) strips it.
    """
    text = text.replace("\r\n", "\n").removesuffix("\n") + "\n"
    aliases = _yaml.AliasBudget()
    start = 0
    for separator in [*_SEPARATOR.finditer(text), None]:
        end, next_start = separator.span() if separator else (len(text), len(text))
        is_valid = not separator or separator[1].strip()[:1] in ("", "#")
        if separator and is_valid and start == end:
            continue  # the first line of a document stays a part of it
        try:
            yield _yaml.parse_document(text[start:end], line=line, aliases=aliases)
        except ManifestReadError as error:
            yield error
        # YAML lets a document begin in the line of its separator. Only kubectl does not, and variables have always been
        # read by YAML.
        if not is_valid and not is_file:
            next_start = end
        line += text.count("\n", start, next_start)
        start = next_start
        if is_file and not is_valid:
            yield ManifestReadError(
                "only a comment may follow --- in its line",
                "Move the rest to the next line, or indent it",
                line=line - 1,
            )
