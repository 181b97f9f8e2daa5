# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks addons_extra before any host is contacted.

No message has a value that may be a secret.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ....module_utils._problem import Problem, show_name
from ..._settings._addon_table import BUILT_IN, EXTRA, is_on_for_host
from ..._settings._model import Inventory


def check(inventory: Inventory, *, directory: str, loader: Any) -> tuple[list[Problem], list[str]]:
    """Return the problems and the warnings of addons_extra. C(directory) is the inventory directory."""
    if not inventory.masters:
        return [], []
    master = inventory.masters[0]
    extra = inventory.get_variable(master, EXTRA, {})
    problems = list(_check_masters_agree(inventory))
    if extra == {}:
        return problems, []

    # Most inventories have no add-ons of their own, and should not pay for loading this code.
    from . import _extra_checks

    built_in = [addon.name for addon in BUILT_IN.values() if is_on_for_host(addon, inventory, master)]
    problems += _extra_checks.check_addons(extra, built_in=built_in, directory=directory)
    if problems:
        return problems, []
    return _extra_checks.check_manifests(extra, directory=directory, loader=loader)


def _check_masters_agree(inventory: Inventory) -> Iterator[Problem]:
    """Check that all masters have the same add-ons.

    Any master may be the one that applies the add-ons. It would delete those that only another one has.
    """
    first, *others = inventory.masters
    expected = inventory.get_variable(first, EXTRA, {})
    hosts = tuple(master for master in others if inventory.get_variable(master, EXTRA, {}) != expected)
    if hosts:
        yield Problem(
            f"{EXTRA} differs from that of {show_name(first)}, but add-ons belong to the cluster",
            "Set it in group_vars/all",
            hosts,
        )
