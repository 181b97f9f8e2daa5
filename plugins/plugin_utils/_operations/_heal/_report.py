# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells the user what the playbook heal has done."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..._settings._hosts import _replacement


def format_lines(
    spares: Mapping[str, str],
    *,
    directory: str,
    advice: Sequence[str],
    unreachable_masters: Sequence[str],
    differing_masters: Sequence[str],
    check_mode: bool,
) -> list[str]:
    """C(spares) has the spare of each replaced member. C(advice) says how to change the inventory."""
    outcome = "etcd would be healed as follows" if check_mode else "etcd is healed"
    replacements = ", ".join(f"{spare} has taken the place of {member}" for member, spare in spares.items())
    summary = (
        f"{outcome}: {replacements}. {directory}/{_replacement.FILE} records it, and every playbook reads that file. "
        "Keep it with the inventory. Change the inventory accordingly when you have time:"
    )
    next_steps = "Reset a replaced host before you use it again."
    if unreachable_masters:
        next_steps += (
            f" {', '.join(unreachable_masters)} did not answer, so no API server was restarted. "
            "They use the remaining members. Run site when all masters are reachable, or remove those that are dead."
        )
    elif differing_masters:
        next_steps += (
            f" Run site: the API servers of {', '.join(differing_masters)} were not restarted with the new member, "
            "because these hosts also differ from the inventory in other ways."
        )
    return [summary, *advice, next_steps]
