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

from ...module_utils._problem import show, show_hosts, strip_unprintable, to_one_line
from .._action import _contact
from .._action._contact_causes import ContactFailure

# Plays of one file in this directory belong together.
STAGES = "stages"
# Lines about the hosts that were left out, and about a failure.
SHOWN_HOSTS = 8
SHOWN_MESSAGE = 20
# The role that fails with one of these has written the message.
ASSERTIONS = ("ansible.builtin.assert", "ansible.builtin.fail")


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
    """A task that failed on a host, with its message.

    Attributes:
        has_remedy: whether the message says what to do, such as to confirm the run, or to run another playbook.
        is_unreachable: whether Ansible could not connect to the host.
    """

    host: str
    task: str
    message: str
    has_remedy: bool = False
    is_unreachable: bool = False


def number_stages(paths: Sequence[str]) -> list[Stage]:
    """Return the stage of each play of a playbook, given the file of each play."""
    numbers = []
    count = 0
    previous_path = ""
    for path in paths:
        is_stage_file = os.path.basename(os.path.dirname(path)) == STAGES
        if path != previous_path or not is_stage_file:
            count += 1
        numbers.append(count)
        previous_path = path
    return [Stage(number, total=count) for number in numbers]


def describe_start(play: str, *, hosts: Collection[str], done: int, total: int, seconds: float) -> str:
    """Format the line at the start of a play, or of one of its batches.

    Args:
        play: name of the play.
        hosts: hosts of the batch.
        done: number of hosts in earlier batches.
        total: number of hosts in all batches.
        seconds: time since the start of the run.
    """
    position = f"{done + 1}" if len(hosts) == 1 else f"{done + 1}-{done + len(hosts)}"
    batch = f", {position} of {total}" if len(hosts) < total else ""
    return f"{play}{batch}: {show_hosts(hosts)} (after {format_duration(seconds)})"


def describe_step(title: str, *, seconds: float) -> str:
    """Format the line at the start of a step of a play."""
    return f"  {title} (after {format_duration(seconds)})"


def describe_long_tasks(running: Iterable[Started], *, since: float, now: float, interval: float) -> list[str]:
    """Return a line for each task that has completed another interval between two moments, with all its hosts."""

    def count_intervals(start: Started, until: float) -> float:
        return max(until - start.at, 0) // interval

    starts_by_task: dict[str, list[Started]] = {}
    for start in running:
        starts_by_task.setdefault(start.task, []).append(start)
    lines = []
    for task, starts in sorted(starts_by_task.items()):
        if any(count_intervals(start, now) > count_intervals(start, since) for start in starts):
            seconds = now - min(start.at for start in starts)
            hosts = show_hosts(start.host for start in starts)
            lines.append(f"Still running after {format_duration(seconds)} on {hosts}: {to_one_line(task)}")
    return lines


def find_failed_item(result: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the first failed item of a loop, whose own message has no cause. Without a loop, return the result."""
    items = result.get("results")
    if isinstance(items, Sequence):
        for item in items:
            if isinstance(item, Mapping) and (item.get("failed") or item.get("unreachable")):
                return item
    return result


def extract_message(result: Mapping[str, Any]) -> str:
    """Return the message of a failed task, or of the first failed item of its loop."""
    return str(find_failed_item(result).get("msg") or result.get("censored") or "There is no message.")


def has_remedy(action: str, result: Mapping[str, Any]) -> bool:
    """Whether the collection has written the message of a failed task. Then it has any remedy that is known."""
    failed = find_failed_item(result)
    if failed.get("unreachable") or "module_stderr" in failed or not failed.get("msg"):
        return False
    is_own_module = action.startswith("quorate.kubernetes.") and action != "quorate.kubernetes.builtin"
    return is_own_module or action in ASSERTIONS


def suggest_next_step(action: str, result: Mapping[str, Any]) -> str:
    """Say what to do after a later failure, if this task must not be repeated. Otherwise return an empty string."""
    if action == "rotation" and result.get("ended"):
        return "run the playbook backup. The rotation is finished, and the same command would begin another one"
    if action == "quorate.kubernetes.restored_nodes":
        return "run the playbook site. etcd is restored, and the same command would lose what was written since"
    return ""


def summarize(
    done: Sequence[str],
    failures: Sequence[Failure],
    *,
    seconds: float,
    check: bool,
    finished: bool = False,
    then: str = "",
    further_steps: Sequence[str] = (),
    contact_failures: Mapping[str, ContactFailure] | None = None,
) -> list[str]:
    """Format the report at the end of a run that has failed.

    Args:
        done: lines about the changes until then.
        failures: the last failure of each failed host. The first one on a reachable host is reported in full.
        seconds: duration of the run.
        check: whether the run was in check mode.
        finished: whether the run has completed its plan on all other hosts.
        then: what to do instead of running the same command again.
        further_steps: what the playbook has advised in its own summary.
        contact_failures: why the run could not work on some hosts.
    """
    took = format_duration(seconds)
    problems = contact_failures or {}
    report = _contact.format_report(problems)
    # The report has these, with all their commands.
    failures = [failure for failure in failures if not _is_explained(failure, problems)]
    # A run goes on without unreachable hosts, until a check refuses. That check says why, and what to do.
    failures.sort(key=lambda failure: failure.is_unreachable)
    if not failures:
        outcome = "has completed its plan on the other hosts" if finished else "has failed"
        lines = [f"The run took {took}, and {outcome}.", *report]
    elif finished:
        lines = [*_describe_left_out(failures, took=took), *report]
    elif _contact.HEADING in failures[0].message:
        lines = [*_describe_failures(failures, took=took), *report]
    else:
        # The failure has another cause, which belongs in the last lines.
        lines = [*report, *_describe_failures(failures, took=took)]
    if done:
        lines.append("Planned changes before the failure:" if check else "Changes before the failure:")
        lines.extend(done)
    if finished or then or not failures or not failures[0].has_remedy:
        steps = [f"remove the cause, then {then or 'run the same command again'}."]
    elif done:
        steps = ["do what the error says. If it names no other command, repeat this one."]
    else:
        # The remedy is the last line already.
        steps = []
    return lines + format_next_steps([*steps, *further_steps])


def describe_window_end(*, seconds: float) -> str:
    """Format the last line of a run whose window has ended. Ansible has just called one host unreachable."""
    return (
        f"The run took {format_duration(seconds)}, and has stopped at the end of its window. "
        "Nothing has failed, and no host is unreachable."
    )


def _is_explained(failure: Failure, problems: Mapping[str, ContactFailure]) -> bool:
    return failure.host in problems and failure.message.rstrip().endswith(str(problems[failure.host]))


def format_next_steps(steps: Sequence[str]) -> list[str]:
    """Format what to do after a run: one step on the line of its heading, or several as a list."""
    if len(steps) <= 1:
        return [f"Next: {step}" for step in steps]
    return ["Next:", *(f"  {step}" for step in steps)]


def _describe_left_out(failures: Sequence[Failure], *, took: str) -> list[str]:
    lines = [f"The run took {took}, and has completed its plan on all hosts but these:"]
    lines.extend(f"  {failure.host}: {to_one_line(failure.message)}" for failure in failures[:SHOWN_HOSTS])
    hidden_hosts = [failure.host for failure in failures[SHOWN_HOSTS:]]
    if hidden_hosts:
        lines.append(f"  and {show_hosts(hidden_hosts)}, see above")
    return lines


def _describe_failures(failures: Sequence[Failure], *, took: str) -> list[str]:
    first, *others = failures
    lines = []
    unreachable = [failure for failure in others if failure.is_unreachable]
    if unreachable and not first.is_unreachable:
        hosts = show_hosts(failure.host for failure in unreachable)
        lines.append(f"Unreachable or left out: {hosts} ({to_one_line(unreachable[0].message)})")
        others = [failure for failure in others if not failure.is_unreachable]
    lines.append(f"The run failed after {took} on {first.host}, in the task {show(to_one_line(first.task))}:")
    message = _contact.remove_report(first.message)
    text = [f"  {strip_unprintable(line.expandtabs())}" for line in message.strip().splitlines()]
    if len(text) > SHOWN_MESSAGE:
        # The end often says what to do.
        half = SHOWN_MESSAGE // 2
        text = [*text[:half], f"  ({len(text) - 2 * half} more lines, see above)", *text[-half:]]
    if others:
        text.append(f"It also failed on {show_hosts(failure.host for failure in others)}.")
    return lines + text


def format_duration(seconds: float) -> str:
    """Format a duration in words: 59 s, 12 min 5 s, 1 h 0 min."""
    minutes, rest = divmod(round(seconds), 60)
    hours, minutes_left = divmod(minutes, 60)
    if hours:
        return f"{hours} h {minutes_left} min"
    return f"{minutes} min {rest} s" if minutes else f"{rest} s"
