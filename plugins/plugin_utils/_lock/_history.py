# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes the record of a run from its events, and the report of the playbook history from records."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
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


def record(claim: _claim.Claim, events: Sequence[Mapping[str, Any]], *, over: bool, now: str) -> dict[str, Any] | None:
    """The record of a run; None if it has changed nothing.

    An event has C(host) with C(changed) or C(failed), which name a module, or with C(planned) or C(restarted), which have reasons by component.
    The last one of a finished run has C(absent).
    """
    changes: dict[str, dict[str, None]] = {}
    for event in events:
        if "changed" in event:
            changes.setdefault(event["changed"], {})[event["host"]] = None
    restarts = _restarts(events)
    if not changes and not restarts:
        return None
    end = next((event for event in events if "absent" in event), None)
    failures = [f"{event['failed']} on {event['host']}" for event in events if "failed" in event]
    return {
        "run": claim.run,
        **claim.holder,
        "until": now,
        "state": FINISHED if end else FAILED if over else RUNNING,
        "failure": failures[-1] if failures and not end else "",
        "absent": end["absent"] if end else [],
        "changes": {module: list(hosts) for module, hosts in changes.items()},
        "restarts": restarts,
    }


def _restarts(events: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """The reasons that each host has reported. If it has not, because the run ended meanwhile, those of the plan."""
    unanswered = {event["host"]: event for event in events if "planned" in event or "restarted" in event}
    hosts: dict[tuple[str, str], dict[str, None]] = {}
    for event in events:
        reasons = event.get("planned", {}) if unanswered.get(event.get("host")) is event else {}
        for component, reason in event.get("restarted", reasons).items():
            hosts.setdefault((component, reason), {})[event["host"]] = None
    return [{"component": component, "reason": reason, "hosts": list(names)} for (component, reason), names in hosts.items()]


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
