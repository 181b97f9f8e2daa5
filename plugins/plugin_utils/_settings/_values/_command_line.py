# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: converts flags as people copy them to a mapping by their names without dashes."""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from typing import Any

from ....module_utils._problem import show_name
from .._upstream import _repeated_flags
from . import _text_values

_NAME = re.compile(r"-{0,2}([A-Za-z][\w.-]*)")


def parse_flags(value: Any) -> Any:
    """Read a mapping, a list of arguments or a command line. Return anything else as it is."""
    parsed = _text_values.as_mapping(value)
    if isinstance(parsed, Mapping):
        pairs: list[tuple[str, Any]] | None = [(str(name), item) for name, item in parsed.items()]
    else:
        pairs = _parse_arguments(_split_arguments(value))
    if pairs is None:
        return value
    flags: dict[str, Any] = {}
    for written_name, written in pairs:
        name = written_name.lstrip("-")
        item = _text_values.strip_line_break(written)
        if flags.setdefault(name, item) != item:
            flags[name] = _add_up(name, flags[name], item)
    return flags


def _add_up(name: str, first: Any, second: Any) -> list[Any]:
    """Return the values of a flag that is given twice. Of most flags, the last one would win in silence."""
    if not _repeated_flags.adds_up(name) or not all(
        value and not isinstance(value, Mapping) for value in (first, second)
    ):
        raise _text_values.NotationError(
            f"has the flag {show_name(name)} twice", "Keep one. If it takes several values, write them as a list"
        )
    return [item for value in (first, second) for item in (value if isinstance(value, list) else [value])]


def _split_arguments(value: Any) -> Any:
    if not isinstance(value, str) or not value.lstrip().startswith("-"):
        return _text_values.as_list(value) if str(value).startswith("[") else value
    try:
        return shlex.split(value.replace("\\\n", " "))
    except ValueError:
        return value


def _parse_arguments(arguments: Any) -> list[tuple[str, Any]] | None:
    """Return the name and the value of each flag, or None if an argument is not a flag."""
    if not isinstance(arguments, list):
        return None
    pairs: list[tuple[str, Any]] = []
    remaining = list(arguments)
    while remaining:
        argument = remaining.pop(0)
        # The form of extraArgs in kubeadm.
        if isinstance(argument, Mapping) and argument.keys() == {"name", "value"}:
            pairs.append((str(argument["name"]), argument["value"]))
            continue
        if not isinstance(argument, str):
            return None
        name, *rest = re.split(r"=| +", argument.strip(), maxsplit=1)
        if not _NAME.fullmatch(name) or not (rest or name.startswith("-")):
            return None
        if rest:
            pairs.append((name, _unquote(rest[0])))
        elif remaining and _is_value(remaining[0]):
            pairs.append((name, remaining.pop(0)))
        else:
            pairs.append((name, True))
    return pairs


def _is_value(argument: Any) -> bool:
    """Return whether an argument belongs to the flag before it. -1 is a value, and -v is a flag."""
    return isinstance(argument, (str, int, float)) and not re.match(r"--|-[A-Za-z]", str(argument))


def _unquote(text: str) -> str:
    """Remove the quotes that a shell would have removed."""
    match = re.fullmatch(r"""(["'])([^"']*)\1""", text)
    return match[2] if match else text
