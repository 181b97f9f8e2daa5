# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares and trims nested settings."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

ZEROS = (None, "", "0", "0s", 0)
"""kubeadm writes these, and false, for settings that nobody has set."""


def at(value: Any, *path: str) -> Any:
    """A nested value; None if it is missing."""
    for key in path:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def without(settings: Mapping[str, Any], *names: str) -> dict[str, Any]:
    return {name: value for name, value in settings.items() if name not in names}


def beyond(settings: Mapping[str, Any], usual: Mapping[str, Any]) -> dict[str, Any]:
    """The settings that differ from the usual ones. An empty setting equals a missing one."""
    found = {}
    for name, value in settings.items():
        if isinstance(value, Mapping):
            if inner := beyond(value, usual.get(name) or {}):
                found[name] = inner
        elif value != usual.get(name) and (name in usual or value not in ("", [])):
            found[name] = value
    return found


def without_zeros(settings: Mapping[str, Any], *, meant: Collection[str] = ()) -> dict[str, Any]:
    """The settings that somebody has set. For those that are C(meant), zero differs from the default."""
    found = {}
    for name, value in settings.items():
        kept = without_zeros(value, meant=meant) if isinstance(value, Mapping) and name not in meant else value
        if kept not in (None, {}) and (name in meant or kept not in ZEROS):
            found[name] = kept
    return found


def texts(value: Any) -> Iterator[str]:
    """All texts in a value, also the keys."""
    if isinstance(value, str):
        yield value
    elif isinstance(value, (Mapping, list)):
        for item in [*value, *value.values()] if isinstance(value, Mapping) else value:
            yield from texts(item)
