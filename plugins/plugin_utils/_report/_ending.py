# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: collects what a callback says at the end of a run: its summaries and its failures."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from .._action import _base, _step
from .._common import _ansible
from .._common._run_files import _run_folder, _vaulted
from . import _run_report

SUMMARIES = "summaries"
IS_REPORTED = "__cluster_is_reported"
"""The variable of a task whose failure only sets the exit code for a report that the run has printed."""
NAMES_HOSTS = "__cluster_names_hosts"
"""The variable of a task whose failure is about other hosts than its own."""


@dataclasses.dataclass(frozen=True)
class Summary:
    """What the step summary has to say.

    Attributes:
        lines: all of it.
        outcome: the lines that still hold if the run fails.
        further_steps: the advice that still holds if it has only left out some hosts.
        absent: the hosts that it has left out or lost.
    """

    lines: Sequence[str]
    outcome: Sequence[str]
    further_steps: Sequence[str]
    absent: Sequence[str]


def add_summary(summary: Summary) -> None:
    _run_folder.append(SUMMARIES, [_vaulted.get_mask().hide_in(dataclasses.asdict(summary))])


def read_summaries() -> list[Summary]:
    return [Summary(**entry) for entry in _run_folder.read_entries(SUMMARIES)]


def get_action(task: Any) -> str:
    """Return the name of the step that a task runs, or else the full name of its action."""
    return _step.get_name(task.args["run"]) if task.action == _step.ACTION else str(task.action)


class Failures:
    """The failures of a run that no rescue section has replaced by one of its own.

    Attributes:
        reported: those that a report of the run has explained already.
        at_window_end: the hosts that Ansible calls unreachable only because the window of the run has ended.
    """

    def __init__(self) -> None:
        self._by_host: dict[str, list[_run_report.Failure]] = {}
        self._last_plays: dict[str, str] = {}
        self._failed_items: dict[tuple[str, str], Mapping[str, Any]] = {}
        self.reported: set[_run_report.Failure] = set()
        self.at_window_end: set[str] = set()

    def add_item(self, result: Any) -> None:
        # The result of the whole loop has no cause, and Ansible may not mark its failed items for callbacks.
        self._failed_items.setdefault(identify_task(result), result.result)

    def forget_items(self, result: Any) -> None:
        self._failed_items.pop(identify_task(result), None)

    def add(self, result: Any, *, play: str) -> None:
        """Note a failed task of a play."""
        action = get_action(result.task)
        failure = _build_failure(result, self._failed_items.get(identify_task(result)) or result.result)
        if action == "window":
            self.at_window_end.add(failure.host)
        if result.task.vars.get(IS_REPORTED):
            self.reported.add(failure)
        earlier = self._by_host.pop(failure.host, [])
        is_same_play = self._last_plays.get(failure.host) == play
        self._last_plays[failure.host] = play
        if action == "left_out" and earlier and not earlier[-1].is_unreachable:
            # It has only the first line of what went wrong.
            failures = earlier
        elif action in _run_report.ASSERTIONS:
            # A rescue section repeats the cause in its assertion.
            failures = [failure]
        else:
            failures = [*earlier, failure] if is_same_play else [failure]
        self._by_host[failure.host] = failures

    def select(self, hosts: Collection[str]) -> list[_run_report.Failure]:
        """Return the failures of these hosts, in their order."""
        return [failure for host, failures in self._by_host.items() if host in hosts for failure in failures]


def identify_task(result: Any) -> tuple[str, str]:
    """Return the host and the ID of the task of a result."""
    return result.host.get_name(), _ansible.get_uuid(result.task)


def _build_failure(result: Any, values: Mapping[str, Any]) -> _run_report.Failure:
    task = result.task
    host = result.host.get_name()
    is_for_all = bool(task.run_once or host == "localhost" or task.vars.get(NAMES_HOSTS))
    has_remedy = _run_report.has_remedy(task.action, values)
    return _run_report.Failure(
        host=host,
        task=task.name or result.task_name,
        message=_run_report.extract_message(values),
        has_remedy=has_remedy,
        is_unreachable=bool(_run_report.find_failed_item(values).get("unreachable")),
        is_of_run=has_remedy and _base.is_in_own_file(task) and is_for_all,
    )
