# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run prints about its stages, about long tasks, and after a failure.

Hosts are not trusted: their texts lose control characters.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, printable, show, show_hosts

# Plays of one file in this folder belong together.
STAGES = "stages"
# Lines about the hosts that were left out, and about a failure.
SHOWN_HOSTS = 8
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
    done: Sequence[str], failures: Sequence[Failure], *, seconds: float, check: bool, finished: bool = False, then: str = ""
) -> list[str]:
    """The report at the end of a run that has failed.

    Args:
        done: lines about the changes until then.
        failures: the last failure of each failed host. The first one is reported in full.
        seconds: duration of the run.
        check: whether the run was in check mode.
        finished: whether the run has done its plan on all other hosts.
        then: what to do instead of running the same command again.
    """
    return [
        *(_describe_left_out if finished else _describe_failures)(failures, took=duration(seconds)),
        *([f"{'Planned changes' if check else 'Changes'} until then:", *done] if done else []),
        f"Next: remove the cause, then {then or 'run the same command again'}.",
    ]


def _describe_left_out(failures: Sequence[Failure], *, took: str) -> list[str]:
    reasons = [f"  {one.host}: {one_line(one.message)}" for one in failures[:SHOWN_HOSTS]]
    rest = [f"  and {show_hosts(one.host for one in failures[SHOWN_HOSTS:])}, see above"] if failures[SHOWN_HOSTS:] else []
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
