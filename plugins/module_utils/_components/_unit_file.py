# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the section [Service] of unit files and drop-ins, as systemd.syntax and systemd.service describe them."""

from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterator


def directives(text: str) -> Iterator[tuple[str, str]]:
    """Name and value of each assignment, in their order."""
    lines = [line for line in text.splitlines() if not line.lstrip().startswith(("#", ";"))]
    section = ""
    for line in map(str.strip, "\n".join(lines).replace("\\\n", " ").splitlines()):
        name, equals, value = line.partition("=")
        if line.startswith("["):
            section = line
        elif equals and section == "[Service]":
            yield name.strip(), value.strip()


def words(value: str) -> list[str]:
    """Empty for a value that systemd would ignore, because a quote is not closed."""
    with contextlib.suppress(ValueError):
        return shlex.split(value)
    return []


def is_literal(value: str) -> bool:
    """Whether a value has no specifier and no escape that only systemd knows."""
    return not re.search(r"[%\\]", re.sub(r'%%|\\[\\"]', "", value))


def command(unit: str) -> list[str]:
    """The arguments that the process of a unit gets. Empty unless the text alone tells them."""
    values = [value for name, value in directives(unit) if name == "ExecStart"]
    if (
        len(values) != 1
        or not values[0].startswith("/")
        or not is_literal(values[0])
        or "$" in values[0].replace("$$", "")
    ):
        return []
    # Other than a shell, systemd reads escapes between single quotes.
    if "'" in values[0] and "\\" in re.sub(r'"(\\.|[^"\\])*"', "", values[0]):
        return []
    return [word.replace("%%", "%").replace("$$", "$") for word in words(values[0])]


def variables(value: str) -> dict[str, str]:
    """Those of a directive Environment."""
    return {
        name: text.replace("%%", "%") for name, equals, text in (word.partition("=") for word in words(value)) if equals
    }


def variables_of_file(text: str) -> dict[str, str]:
    """Those of a file that a directive EnvironmentFile names."""
    return {name: value.strip().strip("\"'") for name, value in re.findall(r"(?m)^[ \t]*(\w+)[ \t]*=(.*)$", text)}
