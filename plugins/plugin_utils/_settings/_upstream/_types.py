# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: whether a Go program reads a value as a type of its schema.

Each function returns what the program needs instead, or an empty string. _settings/_program_settings checks durations.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Mapping
from typing import Any

from ....module_utils import _go_flags

INTEGER_TYPE = re.compile(r"u?int\d*")
QUANTITY = re.compile(r"[+-]?(\d+\.?\d*|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?\d+)?")
SEPARATORS = {"pairs": "=", "thresholds": "<"}

# Ansible takes these for texts, and writes them without quotes. The YAML reader of Go then sees a boolean or a number.
GO_BOOLEANS = {"y": True, "Y": True, "n": False, "N": False}
GO_NUMBER = re.compile(r"[+-]?(\d+[eE][+-]?\d+|\d*\.\d*[eE]\d+|0\d*[89]\d*)")


def check_flag(text: str, expected: str) -> str:
    if expected == "bool" and _go_flags.parse_bool(text) is None:
        return "true or false"
    if INTEGER_TYPE.fullmatch(expected):
        return _check_integer(_parse_integer(text), expected)
    if expected.startswith("float") and _parse_float(text) is None:
        return "a number"
    if expected == "repeated pair" and "=" not in text:
        return "NAME=VALUE"
    if expected in SEPARATORS and any(item and SEPARATORS[expected] not in item for item in text.split(",")):
        return f"a list of NAME{SEPARATORS[expected]}VALUE"
    return ""


def check_config(value: Any, expected: Any) -> str:
    """Check a value of a configuration file, but not the items of a list or a mapping."""
    if isinstance(expected, Mapping):
        return "" if isinstance(value, Mapping) else "a mapping"
    if isinstance(expected, list):
        return "" if isinstance(value, (list, tuple)) else "a list"
    if expected == "quantity":
        return "" if QUANTITY.fullmatch(str(value).strip()) else "a quantity such as 500Mi"
    if isinstance(value, str):
        value = _parse_float(value) if GO_NUMBER.fullmatch(value) else GO_BOOLEANS.get(value, value)
    if expected == "string":
        return "" if isinstance(value, (str, datetime.date)) else "a text"
    if expected == "bool":
        return "" if isinstance(value, bool) else "true or false"
    is_number = isinstance(value, (int, float)) and not isinstance(value, bool)
    if INTEGER_TYPE.fullmatch(expected):
        is_whole = is_number and value % 1 == 0
        return _check_integer(int(value) if is_whole else None, expected)
    if expected.startswith("float") and not is_number:
        return "a number"
    return ""


def _check_integer(number: int | None, expected: str) -> str:
    if number is None:
        return "a whole number"
    unsigned, _int, size = expected.partition("int")
    count = 2 ** int(size or 64)
    lowest = 0 if unsigned else -count // 2
    highest = lowest + count - 1
    return "" if lowest <= number <= highest else f"a whole number from {lowest} to {highest}"


def _parse_integer(text: str) -> int | None:
    is_octal = re.fullmatch(r"[+-]?0[0-7_]+", text)
    try:
        return int(text, 8 if is_octal else 0)
    except ValueError:
        return None


def _parse_float(text: str) -> float | None:
    try:
        return float(text)
    except ValueError:
        return None
