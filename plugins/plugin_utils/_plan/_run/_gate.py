# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the changes of a run that its preview did not show.

Only host, kind and name are compared. The content may depend on earlier changes of the run, such as a CA that it
creates.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ..._common._run_files import _journal, _run_folder
from . import _plan_file

_BEGIN = "gate/begin"
_APPROVED = "gate/approved"


def begin() -> None:
    """Ignore all changes up to now. They come from the tasks of a playbook that imports ours."""
    _run_folder.write(_BEGIN, _journal.get_position())


def approve(planned: Iterable[_journal.Change]) -> None:
    """Remember the approved changes for L(describe_unapproved)."""
    _run_folder.write(_APPROVED, [change.key for change in planned])


def find_unplanned(changes: Iterable[_journal.Change], planned: Collection[_journal.Key]) -> list[_journal.Change]:
    """Return the changes that are neither planned nor implied by a planned one."""
    unplanned = []
    for change in changes:
        # A plan does not claim to show these.
        if change.host == _journal.CONTROL_NODE or change.task.is_hook:
            continue
        if not any(key in planned for key in (change.key, *change.implied_by)):
            unplanned.append(change)
    return unplanned


def describe_unplanned(planned: Iterable[_journal.Key]) -> list[str]:
    """Return lines about what the run has changed beyond a plan, or would change in check mode."""
    changes = _journal.read_changes(phase=_journal.APPLY, since=_run_folder.read(_BEGIN, 0))
    messages = []
    for change in find_unplanned(changes, set(planned)):
        description = _plan_file.describe_change(vars(change))
        messages.append((change.host, f'"{description}", in the task "{change.task.name}"'))
    return _plan_file.format_by_hosts(messages)


def describe_unapproved() -> list[str]:
    """Return lines about what the run has changed beyond its approved plan, if it has one."""
    approved = _run_folder.read(_APPROVED)
    if approved is None:
        return []
    return describe_unplanned(tuple(key) for key in approved)
