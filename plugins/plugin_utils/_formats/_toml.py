# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats settings as TOML, which the standard library can only read."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any


def to_toml(settings: Mapping[str, Any]) -> str:
    """Format nested settings as TOML. The values of a table come before its subtables."""
    return "\n".join(_table(settings, ())).strip() + "\n"


def _table(settings: Mapping[str, Any], path: tuple[str, ...]) -> list[str]:
    values = {name: value for name, value in settings.items() if not isinstance(value, Mapping) and value is not None}
    tables = {name: value for name, value in settings.items() if isinstance(value, Mapping)}
    lines = []
    if path and (values or not tables):
        lines.append("[" + ".".join(_toml_key(part) for part in path) + "]")
    lines += [f"{_toml_key(name)} = {_toml_value(value)}" for name, value in values.items()]
    if lines:
        lines.append("")
    for name, table in tables.items():
        lines += _table(table, (*path, name))
    return lines


def _toml_key(name: Any) -> str:
    # Keys of a YAML mapping may be numbers.
    return str(name) if re.fullmatch(r"[A-Za-z0-9_-]+", str(name)) else _toml_string(str(name))


def _toml_value(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, (int, float)):
        return str(value)
    if isinstance(value, Mapping):
        entries = [f"{_toml_key(name)} = {_toml_value(entry)}" for name, entry in value.items() if entry is not None]
        return "{ " + ", ".join(entries) + " }" if entries else "{}"
    if isinstance(value, Iterable) and not isinstance(value, str):
        return "[" + ", ".join(_toml_value(entry) for entry in value) + "]"
    return _toml_string(str(value))


def _toml_string(value: str) -> str:
    named = {"\\": "\\\\", '"': '\\"', "\n": "\\n", "\t": "\\t", "\r": "\\r"}
    return (
        '"'
        + "".join(named.get(sign) or (sign if 32 <= ord(sign) != 127 else f"\\u{ord(sign):04x}") for sign in value)
        + '"'
    )
