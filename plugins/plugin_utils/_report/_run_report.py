# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a run prints about its stages, about long tasks, and after a failure.

Hosts are not trusted: their texts lose control characters.
"""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any, TypeVar

from ...module_utils._problem import show, show_hosts, strip_unprintable, to_one_line
from .._action import _contact
from .._action._contact_causes import ContactFailure
from .._settings import _repetition

# Plays of one file in this directory belong together.
STAGES = "stages"
SHOWN_HOSTS = 8
SHOWN_FAILURES = 4
SHOWN_MESSAGE = 20
"""The number of lines of a message that the collection has not written."""
# The role that fails with one of these has written the message.
ASSERTIONS = ("ansible.builtin.assert", "ansible.builtin.fail")


_VARYING_WORD = re.compile(r"\b(?=\w*\d)\w+")

Item = TypeVar("Item")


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
        is_of_run: whether the collection has failed for all hosts, so that neither host nor task says anything.
    """

    host: str
    task: str
    message: str
    has_remedy: bool = False
    is_unreachable: bool = False
    is_of_run: bool = False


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
    return f"{title} (after {format_duration(seconds)})"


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
    failed = find_failed_item(result)
    message = str(failed.get("msg") or result.get("censored") or "There is no message.")
    # The message of a command has only its exit code.
    output = str(failed.get("stderr") or failed.get("module_stderr") or failed.get("stdout") or "").strip()
    return message if output in message else f"{message}\n{output}"


def group_alike(items: Iterable[Item], *, describe: Callable[[Item], tuple[str, str]]) -> list[list[Item]]:
    """Group failures whose texts differ only in hosts and numbers. C(describe) returns the host and the text of one."""
    groups: dict[str, list[Item]] = {}
    for item in items:
        host, text = describe(item)
        groups.setdefault(_VARYING_WORD.sub("", text.replace(host, "0")), []).append(item)
    return list(groups.values())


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
        failures: those that count, in their order. One that several hosts have is reported once.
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
    elif _contact.HEADING in failures[0].message and not _is_question(failures[0]):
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


def _is_question(failure: Failure) -> bool:
    """Whether a preview waits for its confirmation. A host must not make its own failure look like that."""
    return failure.is_of_run and _repetition.is_waiting_for_confirmation(_contact.remove_report(failure.message))


def _is_explained(failure: Failure, problems: Mapping[str, ContactFailure]) -> bool:
    return failure.host in problems and failure.message.rstrip().endswith(str(problems[failure.host]))


def format_next_steps(steps: Sequence[str]) -> list[str]:
    """Format what to do after a run: one step on the line of its heading, or several as a list."""
    if len(steps) <= 1:
        return [f"Next: {step}" for step in steps]
    return ["Next:", *(f"  {step}" for step in steps)]


def _describe_left_out(failures: Sequence[Failure], *, took: str) -> list[str]:
    lines = [f"The run took {took}, and has completed its plan on all hosts but these:"]
    groups = _group_failures(failures)
    for alike in groups[:SHOWN_FAILURES]:
        first, *others = _format_message(alike[0])
        lines.append(f"  {_show_hosts(alike)}: {first}")
        lines.extend(f"    {line}" for line in others)
    return lines + _describe_hidden(groups[SHOWN_FAILURES:])


def _describe_failures(failures: Sequence[Failure], *, took: str) -> list[str]:
    lines = []
    unreachable = [failure for failure in failures if failure.is_unreachable]
    if unreachable and not failures[0].is_unreachable:
        lines.append(f"Unreachable or left out: {_show_hosts(unreachable)} ({to_one_line(unreachable[0].message)})")
        failures = [failure for failure in failures if not failure.is_unreachable]
    groups = _group_failures(failures)
    if len(groups) == 1 and _is_question(failures[0]):
        return lines + _format_message(failures[0])
    opening = f"The run failed after {took}"
    for alike in groups[:SHOWN_FAILURES]:
        first = alike[0]
        place = "" if first.is_of_run else f" on {_show_hosts(alike)}, in the task {show(to_one_line(first.task))}"
        lines.append(f"{opening}{place}:")
        lines.extend(f"  {line}" for line in _format_message(first))
        opening = "It also failed"
    return lines + _describe_hidden(groups[SHOWN_FAILURES:])


def _group_failures(failures: Iterable[Failure]) -> list[list[Failure]]:
    return group_alike(failures, describe=lambda failure: (failure.host, failure.message))


def _show_hosts(failures: Iterable[Failure]) -> str:
    return show_hosts({failure.host for failure in failures}, most=SHOWN_HOSTS)


def _describe_hidden(groups: Sequence[Sequence[Failure]]) -> list[str]:
    hidden = [failure for alike in groups for failure in alike]
    return [f"There are other errors on {_show_hosts(hidden)}, which -v shows."] if hidden else []


def _format_message(failure: Failure) -> list[str]:
    lines = split_lines(_contact.remove_report(failure.message).strip()) or [""]
    if failure.has_remedy or len(lines) <= SHOWN_MESSAGE:
        return lines
    half = SHOWN_MESSAGE // 2
    return [*lines[:half], f"({len(lines) - 2 * half} more lines, which -v shows)", *lines[-half:]]


def split_lines(text: str) -> list[str]:
    """Return the lines of a text that may come from a host, without control characters."""
    return [strip_unprintable(line.expandtabs()) for line in text.splitlines()]


def format_duration(seconds: float) -> str:
    """Format a duration in words: 59 s, 12 min 5 s, 1 h 0 min."""
    minutes, rest = divmod(round(seconds), 60)
    hours, minutes_left = divmod(minutes, 60)
    if hours:
        return f"{hours} h {minutes_left} min"
    return f"{minutes} min {rest} s" if minutes else f"{rest} s"
