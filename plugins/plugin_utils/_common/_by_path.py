# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the code that a task or an expression names by its path in plugin_utils."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Mapping
from types import ModuleType
from typing import Any, NamedTuple


class Context(NamedTuple):
    """The first argument of a function that the lookup C(call) runs."""

    templar: Any
    variables: Mapping[str, Any]


def import_file(path: str) -> ModuleType:
    """Import a file such as _report/_summary_step.py."""
    return importlib.import_module(f"..{path.removesuffix('.py').replace('/', '.')}", __package__)


def find_function(reference: str) -> Callable[..., Any]:
    """Return a function such as _report/_timers.py:choose_name."""
    path, _colon, name = reference.partition(":")
    return getattr(import_file(path), name)
