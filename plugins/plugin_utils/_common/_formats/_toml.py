# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats settings as TOML, which the standard library can only read."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

_ESCAPES = {"\\": "\\\\", '"': '\\"', "\n": "\\n", "\t": "\\t", "\r": "\\r"}


def to_toml(settings: Mapping[str, Any]) -> str:
    """Format nested settings as TOML. The values of a table come before its subtables."""
    return "\n".join(_format_table(settings, ())).strip() + "\n"


def _format_table(settings: Mapping[str, Any], path: tuple[str, ...]) -> list[str]:
    values = {name: value for name, value in settings.items() if not isinstance(value, Mapping) and value is not None}
    tables = {name: value for name, value in settings.items() if isinstance(value, Mapping)}
    lines = []
    if path and (values or not tables):
        lines.append("[" + ".".join(_format_key(part) for part in path) + "]")
    lines += [f"{_format_key(name)} = {_format_value(value)}" for name, value in values.items()]
    if lines:
        lines.append("")
    for name, table in tables.items():
        lines += _format_table(table, (*path, name))
    return lines


def _format_key(name: Any) -> str:
    # Keys of a YAML mapping may be numbers.
    return str(name) if re.fullmatch(r"[A-Za-z0-9_-]+", str(name)) else _format_string(str(name))


def _format_value(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, (int, float)):
        return str(value)
    if isinstance(value, Mapping):
        entries = [
            f"{_format_key(name)} = {_format_value(entry)}" for name, entry in value.items() if entry is not None
        ]
        return "{ " + ", ".join(entries) + " }" if entries else "{}"
    if isinstance(value, Iterable) and not isinstance(value, str):
        return "[" + ", ".join(_format_value(entry) for entry in value) + "]"
    return _format_string(str(value))


def _format_string(value: str) -> str:
    return '"' + "".join(_escape(character) for character in value) + '"'


def _escape(character: str) -> str:
    if character in _ESCAPES:
        return _ESCAPES[character]
    code = ord(character)
    is_control = code < 0x20 or code == 0x7F
    return f"\\u{code:04x}" if is_control else character
