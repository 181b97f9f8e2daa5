# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes the history record of a run, and the report of the playbook history."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._problem import show_hosts, to_one_line
from ..._common._facts._observation_shape import TEXT, expect_fields, expect_list, expect_mapping
from ..._common._plain import to_plain
from ..._common._run_files import _journal
from . import _claim

RUNNING = "running"
FINISHED = "finished"
FAILED = "failed"

_TEXT_FIELDS = ("run", "user", "machine", "since", "playbook", "limit", "commit", "until", "state", "failure")
_FIELDS = {
    **dict.fromkeys(_TEXT_FIELDS, TEXT),
    "absent": expect_list(TEXT),
    "changes": expect_mapping(expect_list(TEXT)),
    "restarts": expect_list(expect_fields({"component": TEXT, "reason": TEXT, "hosts": expect_list(TEXT)})),
}
"""Hosts keep their records, so a later version may only add fields."""
_WINDOW = "has_window_ended"
"""An optional field of a finished run."""
_OPTIONS = "options"
"""An optional field with the extra variables of a run."""

_ACCESS = "access_record"
"""The only module that changes the cluster without contacting a host."""

_PHRASES = {
    _ACCESS: "recorded a new or revoked kubeconfig",
    "addon_records": "changed add-ons",
    "addons": "changed add-ons",
    "adopted_host": "moved components from or to kubeadm",
    "adopted_objects": "changed Kubernetes objects",
    "artifacts": "changed binaries or images",
    "bundled_packages": "changed packages",
    "command": "ran a command",
    "copy": "changed files",
    "encrypted_objects": "encrypted stored objects",
    "etcd_access": "changed etcd users or roles",
    "etcd_data": "copied the etcd data",
    "etcd_drill": "tested an etcd snapshot",
    "etcd_fence": "fenced former etcd members",
    "etcd_maintenance": "maintained the etcd database",
    "etcd_member": "changed the etcd membership",
    "etcd_quorum": "transferred the etcd leadership",
    "etcd_snapshot": "saved or restored an etcd snapshot",
    "expelled_nodes": "deleted banned Nodes",
    "file": "changed files",
    "host_reset": "removed the installation",
    "lineinfile": "changed files",
    "manifests": "changed Kubernetes objects",
    "node": "changed Node objects",
    "package": "changed packages",
    "reboot": "rebooted the system",
    "restored_dns": "replaced CoreDNS pods",
    "restored_objects": "restored Kubernetes objects",
    "systemd_service": "changed systemd services",
    "timer": "changed systemd timers",
    "trust_store": "changed the trusted CAs",
    "user_binding": "changed the role bindings of a user",
}
"""Better words than "changed MODULE" for the names in stored records. A new module needs no row."""


class RunRecorder:
    """Collects from the journal what a run has done to its hosts so far.

    Attributes:
        absent: The hosts that the run has finished without, or None while it has not finished.
        has_window_ended: Whether its window has ended before some of these.
    """

    def __init__(self) -> None:
        self.absent: list[str] | None = None
        self.has_window_ended = False
        self._tasks: dict[str, tuple[_journal.Task, dict[str, str]]] = {}

    def read(self, notes: Iterable[tuple[str, _journal.Task, Sequence[_journal.Change]]]) -> None:
        """Take in new entries of the journal. A restart without an answer stays, with the reason of the plan."""
        for task_id, task, changes in notes:
            if task.is_check or (task.is_local and task.module != _ACCESS):
                continue
            restart_reasons = {change.name: change.reason for change in changes if change.reason}
            self._tasks[task_id] = (task, restart_reasons)

    def build_record(self, claim: _claim.Claim, *, over: bool, now: str) -> dict[str, Any] | None:
        """Return the record of the run, or None if it has ended without a change.

        C(over) says that the run has ended, well or not. The record has no messages, because they may have secrets.
        """
        changes: dict[str, list[str]] = {}
        restarts: dict[tuple[str, str], list[str]] = {}
        last_failure = ""
        interrupted = ""
        for task, restart_reasons in self._tasks.values():
            if task.has_changed:
                changes.setdefault(task.module, []).append(task.host)
            for component, reason in restart_reasons.items():
                restarts.setdefault((component, reason), []).append(task.host)
            if task.has_failed:
                last_failure = f"{task.module} on {task.host}"
            if task.is_waiting:
                interrupted = f"{task.module} on {task.host}"
        # A module that has not answered may have changed something.
        if over and not (changes or restarts or (interrupted and self.absent is None)):
            return None

        if self.absent is not None:
            state = FINISHED
        elif over:
            state = FAILED
        else:
            state = RUNNING
        window = {_WINDOW: True} if self.has_window_ended else {}
        return {
            "run": claim.run,
            **claim.holder,
            "until": now,
            "state": state,
            "failure": (interrupted or last_failure) if state == FAILED else "",
            "absent": self.absent or [],
            **window,
            "changes": {module: _deduplicate(hosts) for module, hosts in changes.items()},
            "restarts": [
                {"component": component, "reason": reason, "hosts": _deduplicate(hosts)}
                for (component, reason), hosts in restarts.items()
            ],
        }


def _deduplicate(hosts: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(hosts))


def merge_records(records: Iterable[Any], *, limit: int) -> list[dict[str, Any]]:
    """Return the newest runs among the records of all hosts, the oldest first.

    Of several copies of a record, the one that was written last counts. Invalid records are left out.
    """
    find_problems = expect_fields(_FIELDS)
    valid: list[dict[str, Any]] = []
    for record in records:
        if not isinstance(record, Mapping):
            continue
        known_fields = {name: record.get(name) for name in _FIELDS}
        if not any(find_problems("record", known_fields)):
            optional_fields = {name: record[name] for name in (_WINDOW, _OPTIONS) if record.get(name)}
            valid.append({**known_fields, **optional_fields})
    valid.sort(key=lambda record: (record["state"] != RUNNING, record["until"]))
    by_run = {record["run"]: record for record in valid}
    newest_runs = sorted(by_run)[-limit:]
    return [by_run[run] for run in newest_runs]


def format_report(records: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return the lines that the playbook history shows for the result of C(merge_records)."""
    lines: list[str] = []
    for record in records:
        lines.extend(_format_record(record))
    return lines or ["No run that has changed the cluster is recorded."]


def _format_changes(hosts_by_module: Mapping[str, Sequence[str]]) -> Iterator[str]:
    hosts_by_phrase: dict[str, list[str]] = {}
    for module, hosts in hosts_by_module.items():
        phrase = _PHRASES.get(module) or f"changed {to_one_line(module).replace('_', ' ')}"
        hosts_by_phrase.setdefault(phrase, []).extend(hosts)
    for phrase, hosts in hosts_by_phrase.items():
        yield f"  {phrase} on {show_hosts(_deduplicate(hosts))}"


def _format_record(record: Mapping[str, Any]) -> Iterator[str]:
    text = {name: to_one_line(record[name]) for name in _TEXT_FIELDS}
    limit = f" --limit {text['limit']}" if text["limit"] else ""
    commit = f", commit {text['commit']}" if text["commit"] else ""
    yield f"{text['since']} {text['playbook']}{limit}, by {text['user']} on {text['machine']}{commit}"
    if _OPTIONS in record:
        yield f"  with {to_one_line(str(record[_OPTIONS]))}"
    yield from _format_changes(record["changes"])
    for restart in record["restarts"]:
        component = to_one_line(restart["component"])
        yield f"  restarted {component} on {show_hosts(restart['hosts'])} ({to_one_line(restart['reason'])})"
    if record["state"] == FINISHED:
        absent = f", without {show_hosts(record['absent'])}" if record["absent"] else ""
        ending = "stopped at the end of its window" if record.get(_WINDOW) else "finished"
        yield f"  {ending} at {text['until']}{absent}"
    elif record["state"] == RUNNING:
        yield f"  has not finished: it still runs, or its control node was lost after {text['until']}"
    else:
        failure = f"; the last failure was in the module {text['failure']}" if text["failure"] else ""
        yield f"  failed or was interrupted at {text['until']}{failure}"


def format_newest(records: Sequence[Any], *, most: int) -> list[str]:
    """Return the report from the records of all hosts. Invalid records are left out."""
    return format_report(merge_records(to_plain(records), limit=int(most)))
