# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says what to do about members of etcd whose data is damaged."""

from __future__ import annotations

from collections.abc import Collection

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _damage, _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

OBJECTS, EVENTS = "etcd", "etcd-events"
"""The components of both clusters."""

REJOIN, START_OTHERS, RESTORE = "rejoin", "start_others", "restore"

START_ANEW = "Run the playbook site with -e cluster_events_store=shared, and then without. Only the Events are lost."


def remedy(damaged: Collection[str], *, members: int, has_quorum: bool) -> str:
    """V(rejoin) if the others have quorum, V(start_others) if they can get it, and V(restore) if too few have their data."""
    if members - len(damaged) < _quorum.quorum(members):
        return RESTORE
    return REJOIN if has_quorum else START_OTHERS


def option(damaged: Collection[str]) -> str:
    """The option of the playbook maintain_etcd. It names all, because etcd adds no member while another one is down."""
    return f"-e etcd_corrupt_member={','.join(sorted(damaged))}"


def finding(component: str, name: str, damage: str) -> str:
    return f"the {component} data on {name} is damaged: {one_line(damage)}"


def advice(chosen: str, damaged: Collection[str], *, component: str) -> str:
    """A remedy in words."""
    rejoin = f"run the playbook maintain_etcd with {option(damaged)}. It keeps the data as a copy, and lets the member join again."
    give_up = START_ANEW if component == EVENTS else "Run the playbook restore with a snapshot."
    if chosen == START_OTHERS:
        return f"Once the other members have quorum, {rejoin} If they cannot get it: {give_up}"
    return (
        f"The other members have quorum, so {rejoin}"
        if chosen == REJOIN
        else f"Too few members have intact data for a quorum. {give_up}"
    )


def after_failed_start(component: str, name: str, journal: str) -> str:
    """What to add to the error of a component on a host; empty unless its journal shows damaged data of etcd."""
    if component not in (OBJECTS, EVENTS) or not _damage.among(journal.splitlines()):
        return ""
    return f"The {component} data on {name} is damaged. {advice(START_OTHERS, [name], component=component)}"
