# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: orders the add-ons of a cluster whose CNI is one of them."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Sequence

from ..._settings._addon_table import Addon

DNS = "coredns"


def put_network_first(
    addons: Sequence[Addon], *, network: Collection[str], has_network: bool, check_mode: bool
) -> list[Addon]:
    """Move the CNI and what it needs before the other add-ons, so that no wait for their pods prevents its repair.

    Args:
        addons: all add-ons, each after those that it needs.
        network: the names of those that make up the CNI.
        has_network: whether pods can run already.
        check_mode: whether the run only compares. Then each add-on has one turn.
    """
    first = set(network)
    for addon in reversed(addons):
        if addon.name in first:
            first.update(addon.needs)

    early = []
    late = []
    pending = set(network)
    for addon in addons:
        if addon.name in network:
            early.append(addon)
            pending.remove(addon.name)
        elif addon.name in first and addon.name != DNS:
            early.append(dataclasses.replace(addon, wait=addon.wait and has_network))
        elif pending and _may_serve_network(addon):
            # Its pods need the CNI, so only its second turn waits.
            early.append(dataclasses.replace(addon, wait=False))
            if not check_mode:
                late.append(addon)
        else:
            late.append(addon)
    return early + late


def _may_serve_network(addon: Addon) -> bool:
    """Return whether the CNI may need an add-on without saying so: DNS for Hubble Relay, or a Secret with its keys."""
    return addon.name == DNS or (bool(addon.manifests) and not addon.needs)
