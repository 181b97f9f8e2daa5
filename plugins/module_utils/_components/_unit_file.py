# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the section [Service] of unit files and drop-ins.

The manual pages systemd.syntax and systemd.service describe the format.
"""

from __future__ import annotations

import contextlib
import re
import shlex
from collections.abc import Iterator


def parse_directives(text: str) -> Iterator[tuple[str, str]]:
    """Yield name and value of each assignment, in their order."""
    lines = [line for line in text.splitlines() if not line.lstrip().startswith(("#", ";"))]
    section = ""
    without_continuations = "\n".join(lines).replace("\\\n", " ")
    for line in map(str.strip, without_continuations.splitlines()):
        name, equals, value = line.partition("=")
        if line.startswith("["):
            section = line
        elif equals and section == "[Service]":
            yield name.strip(), value.strip()


def split_words(value: str) -> list[str]:
    """Split a value into words. There are none if systemd would ignore it, because a quote is not closed."""
    with contextlib.suppress(ValueError):
        return shlex.split(value)
    return []


def is_literal(value: str) -> bool:
    """Whether a value has no specifier and no escape that only systemd knows."""
    return not re.search(r"[%\\]", re.sub(r'%%|\\[\\"]', "", value))


def parse_command(unit: str) -> list[str]:
    """Return the arguments that the process of a unit gets; none unless the text alone tells them."""
    command_lines = [value for name, value in parse_directives(unit) if name == "ExecStart"]
    if len(command_lines) != 1:
        return []
    line = command_lines[0]
    has_variables = "$" in line.replace("$$", "")
    if not line.startswith("/") or not is_literal(line) or has_variables:
        return []
    # Unlike a shell, systemd reads escapes between single quotes.
    if "'" in line and "\\" in re.sub(r'"(\\.|[^"\\])*"', "", line):
        return []
    return [word.replace("%%", "%").replace("$$", "$") for word in split_words(line)]


def parse_environment(value: str) -> dict[str, str]:
    """Return the variables that a directive Environment sets."""
    environment = {}
    for word in split_words(value):
        name, equals, text = word.partition("=")
        if equals:
            environment[name] = text.replace("%%", "%")
    return environment


def parse_environment_file(text: str) -> dict[str, str]:
    """Return the variables in a file that a directive EnvironmentFile names."""
    assignments = re.findall(r"(?m)^[ \t]*(\w+)[ \t]*=(.*)$", text)
    return {name: value.strip().strip("\"'") for name, value in assignments}
