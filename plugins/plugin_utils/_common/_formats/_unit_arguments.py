# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the flags of a program for its systemd unit."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any


class FlagError(Exception):
    """A flag cannot be written to a unit."""


def format_scalar(value: Any) -> str:
    """Format the value of a flag: true and false in lower case, lists joined by commas, mappings as a=b."""
    if isinstance(value, bool):
        return str(value).lower()
    if isinstance(value, Mapping):
        return ",".join(f"{name}={format_scalar(entry)}" for name, entry in value.items())
    if isinstance(value, Iterable) and not isinstance(value, str):
        return ",".join(format_scalar(entry) for entry in value)
    return str(value)


def format_flag_value(value: Any) -> str:
    """Format like L(format_scalar), but 800 for 800.0, which a division gives and Go refuses for a whole number."""
    text = format_scalar(value)
    return text.removesuffix(".0") if re.fullmatch(r"-?[0-9]+\.0", text) else text


def _join_values(_name: str, value: Any) -> list[str]:
    return [] if value is None else [format_flag_value(value)]


def format_unit_arguments(
    flags: Mapping[str, Any], *, list_values: Callable[[str, Any], list[str]] = _join_values
) -> str:
    """Format flags as continuation lines of ExecStart in a systemd unit, sorted by name.

    Flags without a value are left out. C(list_values) returns the text of a flag for each time that it is given.
    """
    lines = []
    for name in sorted(flags, key=str):
        for value in filter(None, list_values(str(name), flags[name])):
            argument = f"--{name}={value}"
            if re.search(r"[\x00-\x1f\x7f]", argument):
                raise FlagError(f"The flag {name} contains a line break or another control character: {argument!r}.")
            lines.append("  " + _quote(argument))
    return " \\\n".join(lines)


def _quote(argument: str) -> str:
    """Escape an argument so that systemd passes it on unchanged (systemd.service, section "Command lines")."""
    escaped = argument.replace("\\", "\\\\").replace('"', '\\"').replace("%", "%%").replace("$", "$$")
    return f'"{escaped}"' if re.search(r"""[\s"'\\;]""", argument) else escaped
