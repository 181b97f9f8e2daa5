# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: holds what the real stages of a run change against its preview.

Only host, kind and name are compared. The content may depend on earlier changes of the run, such as a CA that it creates.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _plan_file

_BEGIN, _APPROVED = "gate/begin", "gate/approved"


def begin() -> None:
    """Changes before this moment do not count. They are tasks of a playbook that imports ours."""
    _run_folder.write(_BEGIN, _journal.get_position())


def approve(planned: Iterable[_journal.Change]) -> None:
    _run_folder.write(_APPROVED, [change.key for change in planned])


def unplanned(changes: Iterable[_journal.Change], planned: Collection[_journal.Key]) -> list[_journal.Change]:
    """The changes that are not planned, and serve no planned one. A plan says that it does not show what hooks change."""
    return [
        change
        for change in changes
        if change.host != _journal.CONTROL_NODE
        and not change.task.is_hook
        and not any(key in planned for key in (change.key, *change.serves))
    ]


def beyond(planned: Iterable[_journal.Key]) -> list[str]:
    """What the real stages have changed beyond a plan, or would change, for people."""
    found = unplanned(_journal.read_changes(phase=_journal.APPLY, since=_run_folder.read(_BEGIN, 0)), set(planned))
    return _plan_file.by_hosts((change.host, f'"{_plan_file.words(vars(change))}", in the task "{change.task.name}"') for change in found)


def beyond_approved() -> list[str]:
    """Empty if the run has no approved plan."""
    planned = _run_folder.read(_APPROVED)
    return [] if planned is None else beyond(map(tuple, planned))
