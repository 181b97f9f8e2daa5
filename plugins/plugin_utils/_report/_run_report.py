# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run prints about its stages, about long tasks, and at its end.

Hosts are not trusted: their texts lose control characters, and only known actions on known components are reported.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, printable, show, show_hosts

# Plays of one file in this folder belong together.
STAGES = "stages"
# Actions of the module components, as the summary words them.
ACTIONS = {"restart": "restarted", "stop": "stopped", "start": "started", "reload": "reloaded", "update": "changed"}
COMPONENTS = frozenset(component.name for component in _component_table.components())
# Lines of the summary about changes, and about a failure.
SHOWN_CHANGES = 8
SHOWN_MESSAGE = 20


@dataclasses.dataclass(frozen=True)
class Stage:
    """The position of a play in its playbook."""

    number: int
    total: int

    def __str__(self) -> str:
        return f"[{self.number}/{self.total}]"


@dataclasses.dataclass(frozen=True)
class Started:
    """A task on a host, with its start time on the monotonic clock."""

    task: str
    host: str
    at: float


@dataclasses.dataclass(frozen=True)
class Change:
    """Something that a run has changed on a host.

    Attributes:
        host: name of the host.
        what: name of a component, or of a task.
        action: what happened to the component, such as C(restarted). Empty for a task.
    """

    host: str
    what: str
    action: str


@dataclasses.dataclass(frozen=True)
class Failure:
    """A task that failed on a host, with its message."""

    host: str
    task: str
    message: str


def stages(paths: Sequence[str]) -> list[Stage]:
    """The stage of each play of a playbook.

    Args:
        paths: the file of each play.
    """
    numbers = [0]
    for former, path in zip(["", *paths], paths):
        same = path == former and os.path.basename(os.path.dirname(path)) == STAGES
        numbers.append(numbers[-1] + (not same))
    return [Stage(number, numbers[-1]) for number in numbers[1:]]


def describe_start(play: str, *, hosts: Collection[str], done: int, total: int, seconds: float) -> str:
    """The line at the start of a play, or of one of its batches.

    Args:
        play: name of the play.
        hosts: hosts of the batch.
        done: number of hosts in earlier batches.
        total: number of hosts in all batches.
        seconds: time since the start of the run.
    """
    position = f"{done + 1}" if len(hosts) == 1 else f"{done + 1}-{done + len(hosts)}"
    batch = f", {position} of {total}" if len(hosts) < total else ""
    return f"{play}{batch}: {show_hosts(hosts)} (after {duration(seconds)})"


def describe_step(title: str, *, seconds: float) -> str:
    """The line at the start of a step of a play."""
    return f"  {title} (after {duration(seconds)})"


def long_tasks(running: Iterable[Started], *, since: float, now: float, interval: float) -> list[str]:
    """Lines to print for the time between two moments. There is one for each task that has completed another interval, with all its hosts."""
    tasks: dict[str, list[Started]] = {}
    for one in running:
        tasks.setdefault(one.task, []).append(one)
    return [
        f"Still running after {duration(now - min(one.at for one in started))} on {show_hosts(one.host for one in started)}: {one_line(task)}"
        for task, started in sorted(tasks.items())
        if any((now - one.at) // interval > max(since - one.at, 0) // interval for one in started)
    ]


def changes(host: str, task: str, result: Mapping[str, Any]) -> list[Change]:
    """What a task has changed on a host: its components, or else the task itself."""
    actions = result.get("actions")
    found = actions.items() if isinstance(actions, Mapping) else ()
    components = [Change(host, str(name), ACTIONS[str(action)]) for name, action in found if name in COMPONENTS and str(action) in ACTIONS]
    return components or [Change(host, one_line(task), "")]


def message(result: Mapping[str, Any]) -> str:
    """The message of a failed task, or of the first failed item of its loop."""
    items = result.get("results")
    failed = [item for item in items if isinstance(item, Mapping) and item.get("failed")] if isinstance(items, Sequence) else []
    return str((failed[0] if failed else result).get("msg") or result.get("censored") or "There is no message.")


def next_step(action: str, result: Mapping[str, Any]) -> str:
    """What to do after a failure, if a task has done something that the same command would do again. Otherwise empty."""
    if action == "quorate.kubernetes.rotation" and result.get("ended"):
        return "run the playbook backup. The rotation is finished, and the same command would begin another one"
    if action == "quorate.kubernetes.restored_nodes":
        return "run the playbook site. etcd is restored, and the same command would lose what was written since"
    return ""


def summary(
    done: Iterable[Change], failures: Sequence[Failure], *, seconds: float, check: bool, finished: bool = False, then: str = ""
) -> list[str]:
    """The report at the end of a run.

    Args:
        done: all changes.
        failures: the last failure of each failed host. The first one is reported in full.
        seconds: duration of the run.
        check: whether the run was in check mode.
        finished: whether the run has done its plan on all other hosts.
        then: what to do after a failure, instead of running the same command again.
    """
    lines = _describe_changes(done, would="would be " if check else "")
    took = duration(seconds)
    if failures:
        return [
            *(_describe_left_out if finished else _describe_failures)(failures, took=took),
            *([f"{'Planned changes' if check else 'Changes'}{'' if finished else ' until then'}:", *lines] if lines else []),
            f"Next: remove the cause, then {then or 'run the same command again'}.",
        ]
    if not lines:
        return [
            f"Nothing would have to be changed. The check took {took}." if check else f"Nothing had to be changed. The run took {took}."
        ]
    return [f"The check took {took} and changed nothing. Planned changes:" if check else f"The run took {took}. Changes:", *lines]


def _describe_changes(done: Iterable[Change], *, would: str) -> list[str]:
    """A line for the components with the same action on the same hosts, and one for each other task. Components come first."""
    hosts: dict[tuple[str, str], set[str]] = {}
    for change in done:
        hosts.setdefault((change.what, change.action), set()).add(change.host)
    components: dict[tuple[str, frozenset[str]], list[str]] = {}
    for (what, action), names in hosts.items():
        if action:
            components.setdefault((action, frozenset(names)), []).append(what)
    lines = [f"  {', '.join(whats)}: {would}{action} on {show_hosts(names)}" for (action, names), whats in components.items()]
    lines += [f"  {what} ({show_hosts(names)})" for (what, action), names in hosts.items() if not action]
    more = len(lines) - SHOWN_CHANGES
    return lines if more <= 1 else [*lines[:SHOWN_CHANGES], f"  and {more} more, see above"]


def _describe_left_out(failures: Sequence[Failure], *, took: str) -> list[str]:
    reasons = [f"  {one.host}: {one_line(one.message)}" for one in failures[:SHOWN_CHANGES]]
    rest = [f"  and {show_hosts(one.host for one in failures[SHOWN_CHANGES:])}, see above"] if failures[SHOWN_CHANGES:] else []
    return [f"The run took {took}, and has done its plan on all hosts but these:", *reasons, *rest]


def _describe_failures(failures: Sequence[Failure], *, took: str) -> list[str]:
    first, *others = failures
    text = [f"  {printable(line.expandtabs())}" for line in first.message.strip().splitlines()]
    if len(text) > SHOWN_MESSAGE:
        # The end often says what to do.
        half = SHOWN_MESSAGE // 2
        text = [*text[:half], f"  ({len(text) - 2 * half} more lines, see above)", *text[-half:]]
    further = [f"It also failed on {show_hosts(failure.host for failure in others)}."] if others else []
    return [f"The run failed after {took} on {first.host}, in the task {show(one_line(first.task))}:", *text, *further]


def duration(seconds: float) -> str:
    """A duration in words: 59 s, 12 min 5 s, 1 h 0 min."""
    minutes, rest = divmod(round(seconds), 60)
    hours, minutes_left = divmod(minutes, 60)
    if hours:
        return f"{hours} h {minutes_left} min"
    return f"{minutes} min {rest} s" if minutes else f"{rest} s"
