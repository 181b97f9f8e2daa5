# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reports hosts whose address has changed, with the playbook that moves them."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ....module_utils._problem import ERROR, Finding, show_hosts
from ..._state._etcd_data import _move_plan, _recovery_plan
from ._model import ClusterFacts
from ._terms import API, ETCD, NODES, format_playbook

KIND_CATEGORIES = {"etcd": ETCD, "master": API, "node": NODES}


def check_addresses(facts: ClusterFacts) -> Iterator[Finding]:
    """Report all hosts in one finding that lack the address of their components."""
    moved = tuple(name for name, host in facts.hosts.items() if host.lost_address)
    if not moved:
        return
    what = f"the address has changed on {show_hosts(moved)} ({moved[0]} had {facts.hosts[moved[0]].lost_address})"
    command = format_playbook(facts, "site")
    has_quorum = not facts.etcd.problem or facts.api.is_ready
    if _move_plan.needs_restore(facts.topology["etcd"], moved=moved, has_quorum=has_quorum):
        what += ", so etcd has no quorum"
        command = format_playbook(facts, "restore", _recovery_plan.OPTION)
    outdated = [name for name in moved if facts.topology["hosts"][name]["address"] not in facts.hosts[name].addresses]
    if outdated:
        what += f". First set node_address of {show_hosts(outdated)} to the new one"
    category, *others = _list_categories(facts, moved)
    yield Finding(ERROR, what, command, moved, category=category, also=tuple(others))


def _list_categories(facts: ClusterFacts, names: Collection[str]) -> list[str]:
    kinds = {kind for name in names for kind in facts.topology["hosts"][name]["kinds"]}
    return [category for kind, category in KIND_CATEGORIES.items() if kind in kinds]
