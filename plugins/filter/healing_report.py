# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: healing_report
short_description: Internal. Tell the user what the playbook heal has done
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The report names the spares, and what is left to do.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The spare of each replaced member.
    type: dict
    required: true
  directory:
    description:
      - The inventory directory.
    type: str
    required: true
  advice:
    description:
      - How to change the inventory.
    type: list
    elements: str
    required: true
  unreachable_masters:
    description:
      - Masters that did not answer.
    type: list
    elements: str
    required: true
  differing_masters:
    description:
      - Masters whose API servers were not restarted, because they have other changes too.
    type: list
    elements: str
    required: true
  check_mode:
    description:
      - Whether the run only shows what it would do.
    type: bool
    required: true
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils._settings._hosts import _replacement


def healing_report(
    _input: Mapping[str, str],
    *,
    directory: str,
    advice: Sequence[str],
    unreachable_masters: Sequence[str],
    differing_masters: Sequence[str],
    check_mode: bool,
) -> list[str]:
    """Return the closing lines of the playbook heal. The input has the spare of each replaced member."""
    outcome = "etcd would be healed as follows" if check_mode else "etcd is healed"
    replacements = ", ".join(f"{spare} has taken the place of {member}" for member, spare in _input.items())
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


class FilterModule:
    """The filter healing_report."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"healing_report": healing_report}
