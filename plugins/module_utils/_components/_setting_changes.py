# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the flags and keys that differ between two texts of a file, without secrets."""

from __future__ import annotations

import functools
import os
import re
from collections.abc import Callable, Iterator, Mapping

from .. import _redaction
from . import _settings_file

UNSET = "(unset)"
MAX_VALUE_LENGTH = 80

_FLAG_LINE = re.compile(r'(?m)^[ \t]*"?(--[\w.-]+)=(.*?)"?(?: \\)?$')
_DIRECTIVE_LINE = re.compile(r"(?m)^(\w+)=(.*)$")
_YAML_LINE = re.compile(r"( *(?:- )*)([\w./-]+:(?: |$))?(.*)")


def _parse_unit(unit: str, *, line: re.Pattern[str] = _FLAG_LINE) -> dict[str, str]:
    values: dict[str, list[str]] = {}
    for name, value in line.findall(unit):
        values.setdefault(name, []).append(value)
    return {name: ",".join(texts) for name, texts in values.items()}


_PARSERS: Mapping[str, Callable[[str], dict[str, str]]] = {
    ".conf": _settings_file.parse_toml,
    ".json": _settings_file.parse_yaml,
    ".service": _parse_unit,
    ".toml": _settings_file.parse_toml,
    ".yaml": _settings_file.parse_yaml,
}


def describe(path: str, *, before: str, after: str) -> list[str]:
    """Return a line such as "maxPods: 110 -> 150" for each changed setting. A new file has none."""
    parse = _PARSERS.get(os.path.splitext(path)[1])
    if ".service.d/" in path:
        parse = functools.partial(_parse_unit, line=_DIRECTIVE_LINE)
    if not parse or not before:
        return []
    old = parse(before)
    new = parse(after)
    return [
        f"{name}: {_format_value(name, old.get(name))} -> {_format_value(name, new.get(name))}"
        for name in sorted({*old, *new})
        if old.get(name) != new.get(name)
    ]


def hide_secrets(path: str, text: str) -> str:
    """Return the text of a file for a diff. A user may have put a secret into a flag or a key."""
    if path.endswith(".yaml"):
        text = "".join(_hide_below_secret_keys(text))
    return _redaction.Redactor().redact(text)


def _hide_below_secret_keys(text: str) -> Iterator[str]:
    """Yield the lines of YAML. The name that makes a value secret may stand on an earlier line."""
    keys_by_depth: dict[int, str] = {}
    for line in text.splitlines(keepends=True):
        indent, key, value = _YAML_LINE.match(line).groups("")  # type: ignore[union-attr]
        if key:
            keys_by_depth = {depth: name for depth, name in keys_by_depth.items() if depth < len(indent)}
            keys_by_depth[len(indent)] = key.rstrip(": ")
        is_secret = value and _is_secret(".".join(keys_by_depth.values()), value)
        yield f"{indent}{key}{_redaction.MASK}\n" if is_secret else line


def _is_secret(name: str, value: str) -> bool:
    return _redaction.is_secret_name(name) and value not in _redaction.BOOLEAN_WORDS


def _format_value(name: str, value: str | None) -> str:
    if value is None:
        return UNSET
    if _is_secret(name, value):
        return _redaction.MASK
    text = _redaction.Redactor().redact(value) or '""'
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[:MAX_VALUE_LENGTH]}..."
