# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the flags and keys that differ between two texts of a file, without secrets."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _settings_file
from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction

UNSET = "(unset)"
MAX_VALUE_LENGTH = 80

_FLAG_LINE = re.compile(r'(?m)^[ \t]*"?(--[\w.-]+)=(.*?)"?(?: \\)?$')


def _parse_flags(unit: str) -> dict[str, str]:
    values: dict[str, list[str]] = {}
    for name, value in _FLAG_LINE.findall(unit):
        values.setdefault(name, []).append(value)
    return {name: ",".join(texts) for name, texts in values.items()}


_PARSERS: Mapping[str, Callable[[str], dict[str, str]]] = {
    ".conf": _settings_file.parse_toml,
    ".json": _settings_file.parse_yaml,
    ".service": _parse_flags,
    ".toml": _settings_file.parse_toml,
    ".yaml": _settings_file.parse_yaml,
}


def describe(path: str, *, before: str, after: str) -> list[str]:
    """Return a line such as "maxPods: 110 -> 150" for each changed setting. A new file has none."""
    parse = _PARSERS.get(os.path.splitext(path)[1])
    if not parse or not before:
        return []
    old = parse(before)
    new = parse(after)
    return [
        f"{name}: {_format_value(name, old.get(name))} -> {_format_value(name, new.get(name))}"
        for name in sorted({*old, *new})
        if old.get(name) != new.get(name)
    ]


def _format_value(name: str, value: str | None) -> str:
    if value is None:
        return UNSET
    if any(map(_redaction.is_secret_name, name.split("."))) and value not in _redaction.BOOLEAN_WORDS:
        return _redaction.MASK
    text = _redaction.Redactor().redact(value) or '""'
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[:MAX_VALUE_LENGTH]}..."
