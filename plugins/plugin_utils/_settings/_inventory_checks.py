# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of checks that an inventory must pass before its topology is built."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils._problem import Problem
from . import _addon_table, _cluster_checks
from ._hosts import _expulsion, _group_checks, _host_checks, _label_checks, _pool_checks
from ._model import Inventory
from ._network import _isolation, _network_checks
from ._versions import _version_checks


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in an inventory."""
    yield from _group_checks.find_problems(inventory)
    yield from _host_checks.find_problems(inventory)
    yield from _expulsion.find_problems(inventory.hosts, inventory.expulsions)
    yield from _label_checks.find_problems(inventory)
    yield from _cluster_checks.find_problems(inventory)
    yield from _network_checks.find_problems(inventory)
    yield from _isolation.find_problems(inventory)
    yield from _pool_checks.find_problems(inventory)
    yield from _version_checks.check_package_names(inventory, addons=_addon_table.list_node_kinds(inventory))
