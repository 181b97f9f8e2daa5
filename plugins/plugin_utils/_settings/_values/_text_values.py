# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses numbers, lists and mappings that INI files and C(-e) deliver as text."""

from __future__ import annotations

import ast
import contextlib
import json
import re
from typing import Any

import yaml

MAX_DEPTH = 64
"""Levels of lists and mappings in one variable. The schemas of large CustomResourceDefinitions have about 30."""

MAX_ITEMS = 1_000_000
"""Items in one variable. A few aliases of YAML can stand for billions."""

MAX_CHARACTERS = 64_000_000
"""Of all texts in one variable together. Aliases can repeat a long one."""

# A shell and a host line of INI take the quotes out of {"a":"b"}. What starts with // continues a list of URLs.
_UNQUOTED = r" *[\w./-]+:(?!//)[^,{}\[\]\"']+"

# How a file of YAML begins, as the lookups file and template return it.
_FILE_START = r"(?:[ \t]*(?:#.*|---[ \t\r]*|\r)?\n)*[ \t]*"
_BLOCK_MAPPING = re.compile(rf"""{_FILE_START}["']?\w[\w./-]*["']?:(\s|$)""")
_BLOCK_LIST = re.compile(rf"{_FILE_START}- ")

_MILLISECONDS = {"ms": 1, "s": 1000, "m": 60_000, "min": 60_000, "h": 3_600_000, "d": 86_400_000, "w": 604_800_000}
# G and GB are left out: they mean powers of 1000 in Kubernetes, and powers of 1024 in systemd.
_BYTES = {"Ki": 2**10, "KiB": 2**10, "Mi": 2**20, "MiB": 2**20, "Gi": 2**30, "GiB": 2**30, "Ti": 2**40, "TiB": 2**40}
_UNITS = {
    "milliseconds": (_MILLISECONDS, 1),
    "seconds": (_MILLISECONDS, _MILLISECONDS["s"]),
    "days": (_MILLISECONDS, _MILLISECONDS["d"]),
    "bytes": (_BYTES, 1),
}
"""For each unit of a variable: the size of each suffix, and its own size."""
_AMOUNT = r"([0-9]+(?:\.[0-9]+)?) ?([A-Za-z]+) ?"


class NotationError(Exception):
    """A value is in a known notation, but has no clear meaning. C(what) follows the name of its variable."""

    def __init__(self, what: str, remedy: str) -> None:
        super().__init__(f"{what}. {remedy}.")
        self.what = what
        self.remedy = remedy


def strip_line_break(value: Any) -> Any:
    """Remove the line break after a text of one line. echo, files and the block styles of YAML add it."""
    if not isinstance(value, str):
        return value
    line = value.rstrip("\r\n")
    return value if "\n" in line else line


def as_number(value: Any, *, unit: str = "") -> int | float | None:
    """Return the number that a value such as C("90") or C(1m30s) stands for.

    It is an int if it is whole, and None if there is none.
    """
    text = str(value).strip()
    with contextlib.suppress(ValueError):
        return int(text)
    try:
        number = _convert_amounts(text, unit) if re.fullmatch(f"({_AMOUNT})+", text) else float(text)
    except (KeyError, ValueError):
        return None
    return int(number) if number.is_integer() else number


def _convert_amounts(text: str, unit: str) -> float:
    suffixes, size = _UNITS[unit]
    total = sum(float(number) * suffixes[suffix] for number, suffix in re.findall(_AMOUNT, text))
    return round(total, 3) / size


def is_boolean(value: Any) -> bool:
    """Return whether the filter bool, with which roles read truth values, knows this one."""
    return is_true(value) or str(value).lower() in ("false", "no", "off", "0")


def is_true(value: Any) -> bool:
    return str(value).lower() in ("true", "yes", "on", "1")


def as_list(value: Any) -> Any:
    """Return the list that a text such as C([a, b]) or C(a,b) stands for.

    An empty value is an empty list. Everything else is returned as it is.
    """
    if value is None:
        return []
    if isinstance(value, tuple):
        return list(value)
    if not isinstance(value, str):
        return value
    if _BLOCK_LIST.match(value):
        items = _parse_yaml(str(value), yaml.BaseLoader)
        if isinstance(items, list) and all(isinstance(item, str) for item in items):
            return items
    text = str(value).strip()
    if not text.startswith(("[", "{")):
        return [item.strip() for item in text.split(",") if item.strip()]
    parsed = _parse_structure(text)
    if not isinstance(parsed, list) or (not check_size(parsed) and _is_misread(parsed)):
        return value
    if any(isinstance(item, (dict, list)) for item in parsed):
        return parsed
    # This loader keeps each item as text. The usual one would make a number of 1.10, and false of no.
    return _parse_yaml(text, yaml.BaseLoader) or parsed


def as_mapping(value: Any) -> Any:
    """Return the mapping that a text such as C({a: 1}), or the content of a YAML file, stands for.

    An empty value is an empty mapping. Everything else is returned as it is.
    """
    if not isinstance(value, str):
        return {} if value in (None, []) else value
    text = str(value).strip()
    if not text:
        return {}
    if _BLOCK_MAPPING.match(value):
        content = _parse_yaml(str(value), yaml.SafeLoader)
        return content if isinstance(content, dict) else value
    if re.fullmatch(rf"\{{{_UNQUOTED}(,{_UNQUOTED})*\}}", text):
        text = re.sub(r"([{,] *[\w./-]+):", r"\1: ", text)
    parsed = _parse_structure(text)
    if not text.startswith("{") or not isinstance(parsed, dict):
        return value
    # The caller reports a value that is too large. It must not be searched recursively.
    if check_size(parsed):
        return parsed
    return value if _is_misread(parsed) else parsed


def convert_whole_floats(value: Any) -> Any:
    """Return a value with 800 in place of each 800.0, which is what a division gives."""
    if isinstance(value, float):
        return int(value) if value.is_integer() else value
    if isinstance(value, dict):
        return {key: convert_whole_floats(item) for key, item in value.items()}
    if isinstance(value, list):
        return [convert_whole_floats(item) for item in value]
    return value


def is_usable_as_written(written: Any, value: Any) -> bool:
    """Return whether the filters bool, int, as_list and as_mapping turn what is written into this value."""
    if isinstance(value, bool):
        return is_boolean(written)
    if isinstance(value, list):
        items = as_list(written)
        return isinstance(items, list) and len(items) == len(value) and all(map(is_usable_as_written, items, value))
    if isinstance(value, dict):
        entries = as_mapping(written)
        if not isinstance(entries, dict):
            return False
        pairs = [list(entry) for entry in value.items()]
        return is_usable_as_written(list(entries.items()), pairs)
    if isinstance(value, (int, float)):
        with contextlib.suppress(ValueError):
            return type(value)(str(written)) == value
    return str(written) == str(value)


def _is_misread(value: Any) -> bool:
    """Return whether YAML has read C({a=1}) or C({a:1}) as a name without a value, at any depth."""
    if isinstance(value, dict):
        names_without_value = [str(name) for name, item in value.items() if item is None]
        if any("=" in name or ":" in name for name in names_without_value):
            return True
        return any(_is_misread(item) for item in value.values())
    return isinstance(value, list) and any(map(_is_misread, value))


def _parse_structure(text: str) -> Any:
    """Parse JSON, a literal of Python or YAML. Return None if the text is none of them."""
    for parse in (json.loads, ast.literal_eval):
        try:
            return parse(text)
        except (ValueError, TypeError, SyntaxError, RecursionError, MemoryError):
            continue
    return _parse_yaml(text, yaml.SafeLoader)


def _parse_yaml(text: str, loader: Any) -> Any:
    try:
        return yaml.load(text, loader)  # noqa: S506 - safe loaders
    except (yaml.YAMLError, ValueError, RecursionError):
        return None


def check_size(value: Any) -> str:
    """Return why a value is beyond the limits; empty if it is not. It uses no recursion, so it can be asked first."""
    level = [value]
    count = 0
    characters = 0
    for _depth in range(MAX_DEPTH + 1):
        characters += sum(len(item) for item in level if isinstance(item, str))
        if characters > MAX_CHARACTERS:
            return f"has more than {MAX_CHARACTERS:,} characters"
        containers = [item for item in level if isinstance(item, (dict, list, tuple))]
        if not containers:
            return ""
        count += sum(len(container) for container in containers)
        if count > MAX_ITEMS:
            return f"has more than {MAX_ITEMS:,} items"
        level = []
        for container in containers:
            level.extend(container)
            if isinstance(container, dict):
                level.extend(container.values())
    return f"is nested more than {MAX_DEPTH} levels deep"
