# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: stops a run that cannot bring back a cluster whose hosts have new addresses."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import ERROR, Finding, show_hosts
from ..._state._etcd_data import _move_plan, _recovery_plan
from ._model import PreflightFacts


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Refuse to start etcd members that would not find each other."""
    lost = {name for name, observation in facts.observations.items() if observation.get("lost_address")}
    if facts.restores or not lost:
        return
    members = facts.topology["etcd"]
    moved = lost.intersection(members)
    unobserved = set(members).difference(facts.observations)
    states = [facts.observations[name]["etcd"] for name in members if name not in unobserved]
    has_quorum = any(state and state["quorum"] for state in states)
    if _move_plan.needs_restore(members, moved=moved, has_quorum=has_quorum):
        yield Finding(
            ERROR,
            f"etcd has no quorum, because the address has changed on {show_hosts(moved)}. Nothing was changed. "
            f"With the new addresses in the inventory, run the playbook restore with {_recovery_plan.OPTION}. "
            "It rebuilds etcd from the data of the members. See docs/masters.md#move-to-new-addresses.",
        )
    elif moved and _move_plan.needs_restore(members, moved=moved | unobserved, has_quorum=has_quorum):
        yield Finding(
            ERROR,
            f"The address has changed on {show_hosts(moved)}, and no etcd member of this run has a quorum. "
            f"Nothing was changed. Make {show_hosts(unobserved)} reachable, and run without --limit.",
        )
