# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs the table of checks on the facts about a cluster, and sums up their findings."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._checks import CHECKS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADDONS,
    ADMISSION,
    API,
    BROKEN,
    CATEGORIES,
    DNS,
    HEALTHY,
    INVENTORY,
    LOAD_BALANCERS,
    NODES,
    UNKNOWN,
    WARNING,
    WORKLOADS,
    Finding,
    playbook,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._workloads import category_of


def findings(facts: Facts) -> list[Finding]:
    """All problems of the cluster: what is broken first, then in the order of the categories."""
    if facts.hosts and not any(host.problem or host.units for host in facts.hosts.values()):
        return [
            Finding(
                BROKEN,
                INVENTORY,
                "the cluster is not built yet",
                playbook(facts, "site"),
                tuple(facts.hosts),
                check="inventory",
            )
        ]
    found: list[Finding] = []
    broken: dict[str, set[str]] = {}
    facts = dataclasses.replace(facts, broken=broken)
    for check in CHECKS:
        new = [dataclasses.replace(one, check=check.name) for one in check.verdict(facts)]
        for one in new:
            for category in (one.category, *one.also) if one.state == BROKEN else ():
                broken.setdefault(category, set()).update(one.hosts)
        found += new
    return sorted(found, key=lambda one: (one.state != BROKEN, CATEGORIES.index(one.category)))


def categories(facts: Facts, found: Iterable[Finding]) -> dict[str, str]:
    """The state of each category. It is UNKNOWN if it could not be checked."""
    states = dict.fromkeys(CATEGORIES, HEALTHY)
    if facts.is_locked_out:
        states[API] = UNKNOWN
    if not facts.api.complete:
        states.update(dict.fromkeys((NODES, DNS, ADDONS, ADMISSION, WORKLOADS), UNKNOWN))
    elif not facts.topology.get("addons") and all(category_of(addon.name) == DNS for addon in facts.api.addons):
        del states[ADDONS]
    states.update({category: UNKNOWN for category, _what in _symptoms.unchecked(facts)})
    if not facts.topology["api"]["balanced"]:
        del states[LOAD_BALANCERS]
    if not facts.settings.coredns:
        del states[DNS]
    for one in sorted(found, key=lambda one: one.state == BROKEN):
        states.update(dict.fromkeys((one.category, *one.also), one.state))
    return states


def verdict(found: Iterable[Finding]) -> str:
    """The state of the whole cluster."""
    states = {one.state for one in found}
    return BROKEN if BROKEN in states else WARNING if WARNING in states else HEALTHY
