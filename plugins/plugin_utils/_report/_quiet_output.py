# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the callback that prints the progress of a run and its answer, and nothing else."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils._problem import show, show_hosts, to_one_line
from .._action import _base
from .._common import _ansible
from . import _ending, _progress_output, _run_report


class QuietOutput(_progress_output.ProgressOutput):
    """Replaces the output of Ansible. Summaries and failures wait for the end, so that they are the last lines."""

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        self._announced_at = time.monotonic()
        self._is_first_play = True
        self._has_own_tasks = False
        # The hosts that have each message of the current task, so that it is printed once.
        self._messages: dict[str, list[str]] = {}

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._print_messages()
        super().v2_playbook_on_play_start(play)

    def v2_playbook_on_task_start(self, task: Any, *_arguments: object, **_options: object) -> None:
        self._print_messages()
        self._has_own_tasks = self._has_own_tasks or _base.is_in_own_file(task)
        super().v2_playbook_on_task_start(task)

    def v2_playbook_on_handler_task_start(self, _task: Any) -> None:
        self._print_messages()

    def v2_runner_on_ok(self, result: Any) -> None:
        self.v2_runner_item_on_ok(result)
        super().v2_runner_on_ok(result)
        # The summary has the changes of the collection.
        if result.is_changed() and not _base.is_in_own_file(result.task):
            self._add_message(result, f"changed by the task {show(to_one_line(result.task_name))}")

    def v2_runner_item_on_ok(self, result: Any) -> None:
        _ansible.print_warnings(self, result)
        if message := _ansible.format_message(self, result):
            self._add_message(result, message)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        _ansible.print_warnings(self, result)
        super().v2_runner_on_failed(result, ignore_errors)

    def v2_on_file_diff(self, result: Any) -> None:
        items = result.result.get("results") if result.task.loop else None
        for values in items or [result.result]:
            if values.get("changed") and (diff := _ansible.format_diff(self, values.get("diff") or [])):
                self._display.display(f"{result.host.get_name()}: {result.task.name or result.task_name}\n{diff}")

    def _add_message(self, result: Any, message: str) -> None:
        hosts = self._messages.setdefault(message, [])
        host = result.host.get_name()
        if not result.task.run_once and host != "localhost":
            hosts.append(host)

    def _print_messages(self) -> None:
        for message, hosts in self._messages.items():
            text = "\n".join(_run_report.split_lines(message))
            self._display.display(f"{show_hosts(hosts)}: {text}" if hosts else text)
        self._messages.clear()

    def _announce_play(self, line: str) -> None:
        """The first play shows that the run has begun, unless it only reports. Batches show how far it is."""
        has_begun = self._is_first_play and self._play.vars.get("__cluster_purpose") != "report"
        self._is_first_play = False
        if has_begun or (self._has_batches and not _progress_output.is_check()):
            self._announce(line)

    def _announce_step(self, step: Mapping[str, Any]) -> None:
        if not (step["is_routine"] or self._has_batches or _progress_output.is_check()):
            self._announce(_run_report.describe_step(self._step, seconds=self._seconds))

    def _announce(self, line: str, *, color: str = "COLOR_HIGHLIGHT") -> None:
        self._announced_at = time.monotonic()
        super()._announce(line, color=color)

    def _describe_running(self, running: Sequence[_run_report.Started], *, interval: float) -> list[str]:
        """Say what the run is doing if it has been silent, in one long task or in many short ones."""
        if not running or time.monotonic() - self._announced_at < interval:
            return []
        task = running[0].task
        hosts = [started.host for started in running if started.task == task]
        return [_run_report.describe_start(task, hosts=hosts, done=0, total=len(hosts), seconds=self._seconds)]

    def _end(self, failures: Sequence[_run_report.Failure], stats: Any) -> None:
        self._print_messages()
        unexplained = [
            failure
            for failure in failures
            if failure not in self._failures.reported and failure.host not in self._failures.at_window_end
        ]
        summaries = _ending.read_summaries()
        if unexplained:
            lines = [line for summary in summaries for line in summary.outcome]
            lines.extend(self._format_failures(unexplained, stats))
        elif summaries:
            lines = [line for summary in summaries for line in summary.lines]
        elif not self._has_own_tasks:
            lines = [f"The run took {_run_report.format_duration(self._seconds)}."]
        else:
            # Such a playbook has printed a report of its own.
            lines = []
        if lines:
            self._display.display("\n".join(lines))
