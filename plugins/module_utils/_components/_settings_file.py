# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lists the settings of a file of YAML, JSON or TOML, for which Python 3.9 has no parser.

It only tells which settings two files share, and whether they agree. Names are joined by dots. Values lose their quotes, brackets and blanks.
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


def of_yaml(text: str) -> dict[str, str]:
    with contextlib.suppress(ValueError):
        return dict(_of_data("", json.loads(text)))
    found: dict[str, str] = {}
    parents: list[tuple[int, str]] = []
    name = ""
    for line in _lines(text):
        key, depth = YAML_KEY.match(line), len(line) - len(line.lstrip())
        # What is indented below a value or an item of a list belongs to it.
        if key and not (found.get(name) and depth > parents[-1][0]):
            parents = [*(one for one in parents if one[0] < depth), (depth, _plain(key[2]))]
            name = ".".join(part for _depth, part in parents)
            found[name] = key[3] or ""
        elif name and line != "---":
            found[name] += "," + line.strip().removeprefix("- ")
    return dict(pair for name, value in found.items() if value for pair in _inline(name, value, ":"))


def of_toml(text: str) -> dict[str, str]:
    found: dict[str, str] = {}
    table = name = ""
    for line in map(str.strip, _lines(re.sub(r"(?s)(\"{3}|'{3}).*?\1", '"text"', text))):
        unquoted = re.sub(QUOTED, "", found.get(name, ""))
        if unquoted.count("[") > unquoted.count("]"):
            found[name] += line
        elif line.startswith("["):
            table = _plain(line) + "."
        elif assignment := TOML_LINE.match(line):
            name = table + _plain(assignment[1])
            found[name] = assignment[2]
    return dict(pair for name, value in found.items() for pair in _inline(name, value, "="))


def _lines(text: str) -> Iterator[str]:
    """Without comments and empty lines."""
    return filter(None, (re.sub(rf"({QUOTED})|(?:^|\s)#.*", r"\1", line).rstrip() for line in text.splitlines()))


def _of_data(name: str, data: Any) -> Iterator[tuple[str, str]]:
    if isinstance(data, dict):
        for key, value in data.items():
            yield from _of_data(f"{name}.{key}".lstrip("."), value)
    else:
        yield name, _plain(json.dumps(data))


def _inline(name: str, value: str, separator: str) -> Iterator[tuple[str, str]]:
    """A mapping on one line has several settings."""
    if inner := re.fullmatch(r"\{([^{}\[\]]*)\}", value.strip()):
        for key, _separator, text in (entry.partition(separator) for entry in inner[1].split(",") if entry.strip()):
            yield f"{name}.{_plain(key)}", _plain(text)
    else:
        yield name, _plain(value)


def _plain(value: str) -> str:
    return re.sub(r"""[\s"'\[\]]""", "", value).strip(",")
