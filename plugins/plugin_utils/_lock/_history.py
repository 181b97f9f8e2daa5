# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes the record of a run from its journal, and the report of the playbook history from records."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _claim
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed._observation_shape import TEXT, by_name, fields, items

RUNNING, FINISHED, FAILED = "running", "finished", "failed"

_TEXTS = ("run", "user", "machine", "since", "playbook", "limit", "commit", "until", "state", "failure")
_FIELDS = {
    **dict.fromkeys(_TEXTS, TEXT),
    "absent": items(TEXT),
    "changes": by_name(items(TEXT)),
    "restarts": items(fields({"component": TEXT, "reason": TEXT, "hosts": items(TEXT)})),
}
"""Hosts keep their records, so a later version may only add fields."""


class Run:
    """What the journal says about the hosts of a run so far.

    Attributes:
        absent: the hosts that the run has finished without; None while it has not finished.
    """

    def __init__(self) -> None:
        self.absent: list[str] | None = None
        self._tasks: dict[str, tuple[_journal.Task, dict[str, str]]] = {}

    def read(self, notes: Iterable[tuple[str, _journal.Task, Sequence[_journal.Change]]]) -> None:
        """A restart that a host has never answered stays, with the reason of the plan."""
        for identity, task, changes in notes:
            if not task.is_check and not task.is_local:
                self._tasks[identity] = task, {change.name: change.reason for change in changes if change.reason}

    def record(self, claim: _claim.Claim, *, over: bool, now: str) -> dict[str, Any] | None:
        """The record of the run; None if it has changed nothing. It has no messages, because they may have secrets."""
        changes: dict[str, dict[str, None]] = {}
        restarts: dict[tuple[str, str], dict[str, None]] = {}
        failure = ""
        for task, reasons in self._tasks.values():
            if task.has_changed:
                changes.setdefault(task.module, {})[task.host] = None
            for restart in reasons.items():
                restarts.setdefault(restart, {})[task.host] = None
            failure = f"{task.module} on {task.host}" if task.has_failed else failure
        if not changes and not restarts:
            return None
        has_finished = self.absent is not None
        return {
            "run": claim.run,
            **claim.holder,
            "until": now,
            "state": FINISHED if has_finished else FAILED if over else RUNNING,
            "failure": "" if has_finished else failure,
            "absent": self.absent or [],
            "changes": {module: list(hosts) for module, hosts in changes.items()},
            "restarts": [{"component": name, "reason": reason, "hosts": list(hosts)} for (name, reason), hosts in restarts.items()],
        }


def merged(records: Iterable[Any], *, most: int) -> list[dict[str, Any]]:
    """The newest runs, the oldest first. Of the copies of a record the last one counts. Invalid ones are left out."""
    known = ({name: one.get(name) for name in _FIELDS} for one in records if isinstance(one, Mapping))
    valid: list[dict[str, Any]] = [one for one in known if not any(fields(_FIELDS)("record", one))]
    latest = {one["run"]: one for one in sorted(valid, key=lambda one: (one["state"] != RUNNING, one["until"]))}
    return [latest[run] for run in sorted(latest)[-most:]]


def lines(records: Sequence[Mapping[str, Any]]) -> list[str]:
    return [line for one in records for line in _lines(one)] or ["No run that has changed the cluster is recorded."]


def _lines(one: Mapping[str, Any]) -> Iterator[str]:
    text = {name: one_line(one[name]) for name in _TEXTS}
    limit, commit = text["limit"] and f" --limit {text['limit']}", text["commit"] and f", commit {text['commit']}"
    yield f"{text['since']} {text['playbook']}{limit}, by {text['user']} on {text['machine']}{commit}"
    for module, hosts in one["changes"].items():
        yield f"  changed {one_line(module)} on {show_hosts(hosts)}"
    for restart in one["restarts"]:
        yield f"  restarted {one_line(restart['component'])} on {show_hosts(restart['hosts'])} ({one_line(restart['reason'])})"
    if one["state"] == FINISHED:
        yield f"  finished at {text['until']}" + (f", without {show_hosts(one['absent'])}" if one["absent"] else "")
    elif one["state"] == RUNNING:
        yield f"  has no end: it still runs, or its control node was lost after {text['until']}"
    else:
        yield f"  failed or was interrupted at {text['until']}" + (text["failure"] and f"; the last failure was {text['failure']}")
