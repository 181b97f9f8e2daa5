# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares and trims nested settings."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

ZERO_VALUES = (None, "", "0", "0s", 0)
"""kubeadm writes these, and false, for settings that nobody has set."""


def get_nested(value: Any, *path: str) -> Any:
    """Return the value below a path of keys, or None if it is missing."""
    for key in path:
        if not isinstance(value, Mapping):
            return None
        value = value.get(key)
    return value


def without_keys(settings: Mapping[str, Any], *keys: str) -> dict[str, Any]:
    return {key: value for key, value in settings.items() if key not in keys}


def without_defaults(settings: Mapping[str, Any], defaults: Mapping[str, Any]) -> dict[str, Any]:
    """Return the settings that differ from their defaults. An empty setting equals a missing one."""
    overrides = {}
    for name, value in settings.items():
        if isinstance(value, Mapping):
            section = without_defaults(value, defaults.get(name) or {})
            if section:
                overrides[name] = section
        elif value != defaults.get(name):
            is_empty = value in ("", [])
            if name in defaults or not is_empty:
                overrides[name] = value
    return overrides


def without_zeros(settings: Mapping[str, Any], *, zero_is_explicit: Collection[str] = ()) -> dict[str, Any]:
    """Return the settings that somebody has set. Those named in C(zero_is_explicit) keep a zero or false."""
    explicit = {}
    for name, value in settings.items():
        keeps_zero = name in zero_is_explicit
        if isinstance(value, Mapping) and not keeps_zero:
            value = without_zeros(value, zero_is_explicit=zero_is_explicit)
        if value in (None, {}):
            continue
        if keeps_zero or value not in ZERO_VALUES:
            explicit[name] = value
    return explicit


def iter_strings(value: Any) -> Iterator[str]:
    """Yield all strings in a nested value, including the keys of its mappings."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping):
        yield from iter_strings([*value.keys(), *value.values()])
    elif isinstance(value, list):
        for item in value:
            yield from iter_strings(item)
