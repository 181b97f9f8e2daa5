# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the manifests that an inventory names, so that a mistake stops a run before it changes a host."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _reader

SETS = tuple(
    _reader.Names(f"{set_}_objects", f"{set_}_text", f"{set_}_files")
    for set_ in ("addons_network", "addons_cloud", "addons")
)


def check(inventory: Inventory, *, directory: str, loader: Any) -> tuple[list[Problem], list[str]]:
    """The problems and the warnings. C(directory) is that of the inventory."""
    problems: list[Problem] = []
    warnings: list[str] = []
    for given in _given(inventory, directory):
        reading = _reader.read(given, loader=loader)
        # A problem of a file does not name the variable itself.
        own = dataclasses.astuple(given.names)
        problems += [
            dataclasses.replace(one, place="" if one.what.startswith(own) else given.names.files)
            for one in reading.problems
        ]
        warnings += reading.warnings
    return problems, warnings


def _given(inventory: Inventory, directory: str) -> Iterator[_reader.Given]:
    """Any master may be the one that applies them. Mostly all have the same."""
    seen = []
    for names in SETS:
        for master in inventory.masters:
            objects, text, files = (inventory.of(master, name, None) for name in dataclasses.astuple(names))
            given = _reader.Given.of(objects, text, files, directory=directory, names=names)
            if (objects or text or files) and given not in seen:
                seen.append(given)
                yield given
