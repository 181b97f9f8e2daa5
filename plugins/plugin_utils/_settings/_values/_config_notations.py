# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: converts other notations of configuration files to the one that their programs read.

It converts only what the program would refuse, so the files of a running cluster stay as they are.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .._upstream import _schema, _types
from . import _text_values

# Quantities that a schema calls a string, and that need no unit.
COUNTS = ("cpu", "pid")
_NUMBER_TYPE = re.compile(r"(u?int|float)\d*")


def parse_config(value: Any, *, file: str) -> Any:
    """Give each value the type that the schemas of a file have for it. C(-e) and INI files deliver only texts."""
    config = _text_values.as_mapping(value)
    if not config or not isinstance(config, Mapping) or _text_values.check_size(config):
        return value
    for schema in _schema.load_all():
        if file in schema.configs:
            config = _convert(config, schema.configs[file])
    return config


def parse_admission_config(value: Any) -> Any:
    """Return the configuration of each plugin by its name, also from a whole AdmissionConfiguration."""
    plugins = _text_values.as_mapping(value)
    if not isinstance(plugins, Mapping):
        return value
    if isinstance(plugins.get("plugins"), list):
        plugins = _index_plugins(plugins["plugins"])
    return {name: parse_config(config, file=name) for name, config in plugins.items()}


def _index_plugins(entries: list[Any]) -> dict[str, Any]:
    if not all(isinstance(entry, Mapping) and entry.get("name") and entry.get("configuration") for entry in entries):
        raise _text_values.NotationError(
            "has a plugin without its name or its configuration",
            "In place of a path, write the content of that file below the key configuration",
        )
    return {str(entry["name"]): entry["configuration"] for entry in entries}


def _convert(value: Any, expected: Any, *, key: str = "") -> Any:
    if isinstance(value, str) and value.strip() and _types.check_config(value, expected):
        value = _parse_text(value, expected)
    if isinstance(value, Mapping) and isinstance(expected, Mapping):
        return {
            name: _convert(item, expected.get(name, expected.get("*", "any")), key=name) for name, item in value.items()
        }
    if isinstance(value, list) and isinstance(expected, list):
        return [_convert(item, expected[0]) for item in value]
    if expected == "string" and key in COUNTS and type(value) in (int, float):
        return str(_text_values.convert_whole_floats(value))
    return value


def _parse_text(text: str, expected: Any) -> Any:
    """Return the value of this type that a text stands for, or else the text."""
    if isinstance(expected, (Mapping, list)):
        parsed = _text_values.as_mapping(text) if isinstance(expected, Mapping) else _text_values.as_list(text)
        return text if _text_values.check_size(parsed) else parsed
    if expected == "bool" and _text_values.is_boolean(text):
        return _text_values.is_true(text)
    if _NUMBER_TYPE.fullmatch(expected) and re.fullmatch(r"-?(0|[1-9]\d{0,18})(\.\d+)?", text.strip(), re.ASCII):
        return _text_values.as_number(text)
    return text
