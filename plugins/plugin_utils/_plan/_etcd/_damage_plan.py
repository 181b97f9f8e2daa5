# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says what to do about members of etcd whose data is damaged."""

from __future__ import annotations

from collections.abc import Collection

from ....module_utils._etcd import _damage, _quorum
from ....module_utils._problem import to_one_line

# The component names of the main etcd, and of the etcd for Events.
MAIN_ETCD = "etcd"
EVENTS_ETCD = "etcd-events"


# The remedies for damaged data.
REJOIN = "rejoin"
START_OTHERS = "start_others"
RESTORE = "restore"


RESTORE_ADVICE = "Run the playbook restore with -e restore_from=members, which shows what data is left."
RECREATE_EVENTS_ADVICE = (
    "Run the playbook site with -e cluster_events_store=shared, and then without. Only the Events are lost."
)


def choose_remedy(damaged: Collection[str], *, members: int, has_quorum: bool) -> str:
    """Return V(rejoin) if the intact members have quorum, V(start_others) if they can get it, or else V(restore)."""
    if members - len(damaged) < _quorum.compute_quorum(members):
        return RESTORE
    return REJOIN if has_quorum else START_OTHERS


def format_repair_option(damaged: Collection[str]) -> str:
    """Return the option with which the playbook maintain_etcd repairs these members.

    It names all of them, because etcd adds no member while another one is down.
    """
    return f"-e etcd_corrupt_member={','.join(sorted(damaged))}"


def describe_damage(component: str, name: str, damage: str) -> str:
    return f"the {component} data on {name} is damaged: {to_one_line(damage)}"


def describe_remedy(chosen_remedy: str, damaged: Collection[str], *, component: str) -> str:
    """Tell the user how to apply a remedy."""
    rejoin = (
        f"run the playbook maintain_etcd with {format_repair_option(damaged)}. "
        "It keeps the data as a copy, and lets the member join again."
    )
    last_resort = RECREATE_EVENTS_ADVICE if component == EVENTS_ETCD else RESTORE_ADVICE
    if chosen_remedy == START_OTHERS:
        return f"Once the other members have quorum, {rejoin} If they cannot get it: {last_resort}"
    if chosen_remedy == REJOIN:
        return f"The other members have quorum, so {rejoin}"
    return f"Too few members have intact data for a quorum. {last_resort}"


def explain_failed_start(component: str, name: str, journal: str) -> str:
    """Return advice to add to the error of a component. It is empty unless the journal shows damaged etcd data."""
    if component not in (MAIN_ETCD, EVENTS_ETCD) or not _damage.find_evidence(journal.splitlines()):
        return ""
    return f"The {component} data on {name} is damaged. {describe_remedy(START_OTHERS, [name], component=component)}"
