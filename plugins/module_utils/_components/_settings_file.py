# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lists the settings in YAML and TOML, for which Python 3.9 has no parser.

It only tells which settings two files share, and whether they agree. Names are joined by dots. Values lose their
quotes, brackets and blanks.
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterator
from typing import Any

QUOTED = r"""(?:"(?:\\.|[^"\\\n])*"|'[^'\n]*')"""
YAML_KEY = re.compile(rf"( *)({QUOTED}|[^\s\"'-][^:]*):(?: (.*))?$")
TOML_LINE = re.compile(rf"((?:{QUOTED}|[^=\"'])+)=(.*)")


def parse_yaml(text: str) -> dict[str, str]:
    """Return the settings of a YAML or JSON file, by their dotted names."""
    with contextlib.suppress(ValueError):
        return dict(_flatten("", json.loads(text)))
    raw_values: dict[str, str] = {}
    # The keys that lead to the current setting, by their indentation.
    keys_by_depth: dict[int, str] = {}
    name = ""
    for line in _strip_comments(text):
        match = YAML_KEY.match(line)
        depth = len(line) - len(line.lstrip())
        # What is indented below a value or an item of a list belongs to it.
        continues_value = raw_values.get(name) and depth > max(keys_by_depth)
        if match and not continues_value:
            keys_by_depth = {level: key for level, key in keys_by_depth.items() if level < depth}
            keys_by_depth[depth] = _strip_punctuation(match[2])
            name = ".".join(keys_by_depth.values())
            raw_values[name] = match[3] or ""
        elif name and line != "---":
            raw_values[name] += "," + line.strip().removeprefix("- ")
    leaves = {name: value for name, value in raw_values.items() if value}
    return _normalize_values(leaves, separator=":")


def parse_toml(text: str) -> dict[str, str]:
    """Return the settings of a TOML file, by their dotted names."""
    without_multiline_strings = re.sub(r"(?s)(\"{3}|'{3}).*?\1", '"text"', text)
    raw_values: dict[str, str] = {}
    table_prefix = ""
    name = ""
    for line in map(str.strip, _strip_comments(without_multiline_strings)):
        unquoted = re.sub(QUOTED, "", raw_values.get(name, ""))
        is_in_array = unquoted.count("[") > unquoted.count("]")
        if is_in_array:
            raw_values[name] += line
        elif line.startswith("["):
            table_prefix = _strip_punctuation(line) + "."
        elif assignment := TOML_LINE.match(line):
            name = table_prefix + _strip_punctuation(assignment[1])
            raw_values[name] = assignment[2]
    return _normalize_values(raw_values, separator="=")


def _strip_comments(text: str) -> Iterator[str]:
    """Yield the lines of a text without comments, and skip empty ones."""
    for line in text.splitlines():
        content = re.sub(rf"({QUOTED})|(?:^|\s)#.*", r"\1", line).rstrip()
        if content:
            yield content


def _flatten(name: str, data: Any) -> Iterator[tuple[str, str]]:
    if isinstance(data, dict):
        for key, value in data.items():
            yield from _flatten(f"{name}.{key}".lstrip("."), value)
    else:
        yield name, _strip_punctuation(json.dumps(data))


def _normalize_values(raw_values: dict[str, str], *, separator: str) -> dict[str, str]:
    """Make values comparable. A mapping on one line becomes several settings."""
    settings = {}
    for name, value in raw_values.items():
        inline_mapping = re.fullmatch(r"\{([^{}\[\]]*)\}", value.strip())
        if not inline_mapping:
            settings[name] = _strip_punctuation(value)
            continue
        for entry in inline_mapping[1].split(","):
            if entry.strip():
                key, _separator, text = entry.partition(separator)
                settings[f"{name}.{_strip_punctuation(key)}"] = _strip_punctuation(text)
    return settings


def _strip_punctuation(value: str) -> str:
    return re.sub(r"""[\s"'\[\]]""", "", value).strip(",")
