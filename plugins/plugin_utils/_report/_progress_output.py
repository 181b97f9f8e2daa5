# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the callback that prints how far a run is, and why it has failed."""

from __future__ import annotations

import io
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ansible.plugins.callback import CallbackBase

from .._action import _contact
from .._common import _ansible
from .._common._run_files import _journal, _new_hosts, _vaulted
from . import _ending, _run_report, _summary


class ProgressOutput(CallbackBase):
    """Records the plays, tasks and failures of a run. A thread prints the tasks that take long."""

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        self._display = _vaulted.HidingDisplay()
        self._running: dict[tuple[str, str], _run_report.Started] = {}
        self._running_lock = threading.Lock()
        self._failures = _ending.Failures()
        self._finished = threading.Event()
        self._started_at = time.monotonic()
        self._described_at = self._started_at
        self._stages: dict[str, _run_report.Stage] = {}
        self._stage = _run_report.Stage(0, 0)
        self._play: Any = None
        self._play_id = ""
        self._has_batches = False
        self._hosts_done = 0
        self._step = ""
        self._next_step = ""

    def v2_playbook_on_start(self, playbook: Any) -> None:
        # Otherwise Python keeps lines for a pipe until Ansible starts the next task.
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)
        plays = playbook.get_plays()
        stages = _run_report.number_stages([play.get_path().rpartition(":")[0] for play in plays])
        self._stages = {_ansible.get_uuid(play): stage for play, stage in zip(plays, stages)}
        # A second playbook of the same command has the same callback.
        self._finished = threading.Event()
        self._failures = _ending.Failures()
        # The thread shares only the lock of the display with Ansible. Ansible holds that lock when it forks,
        # so no worker inherits it from the thread.
        threading.Thread(target=self._report_long_tasks, args=(self._finished,), daemon=True).start()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        hosts = _ansible.get_play_hosts(play)
        if not hosts:
            return
        # A play with batches starts once for each batch.
        if _ansible.get_uuid(play) != self._play_id:
            self._hosts_done = 0
        self._play = play
        self._play_id = _ansible.get_uuid(play)
        self._stage = self._stages[self._play_id]
        self._step = ""
        total = len(_ansible.get_play_hosts(play, all_batches=True))
        self._has_batches = len(hosts) < total
        name = play.get_name().strip()
        line = _run_report.describe_start(name, hosts=hosts, done=self._hosts_done, total=total, seconds=self._seconds)
        self._hosts_done += len(hosts)
        self._announce_play(line)

    def v2_playbook_on_task_start(self, task: Any, *_arguments: object, **_options: object) -> None:
        step = _ansible.get_task_variable(task, "__cluster_step")
        if isinstance(step, Mapping) and step["title"] != self._step:
            self._step = str(step["title"])
            self._announce_step(step)

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        started = _run_report.Started(task=task.name or task.get_name(), host=host.get_name(), at=time.monotonic())
        with self._running_lock:
            self._running[started.host, _ansible.get_uuid(task)] = started

    def v2_runner_on_ok(self, result: Any) -> None:
        self._forget_task(result)
        action = _ending.get_action(result.task)
        # Ansible converts the values when they are read, which takes long for an observation.
        if action != "quorate.kubernetes.host_facts":
            self._next_step = _run_report.suggest_next_step(action, result.result) or self._next_step

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._forget_task(result)

    def v2_runner_item_on_failed(self, result: Any) -> None:
        self._failures.add_item(result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        if not ignore_errors:
            self._failures.add(result, play=self._play_id)
        self._forget_task(result)

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self.v2_runner_on_failed(result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._finished.set()
        hosts = {*stats.failures, *stats.dark}
        if hosts and self._play:
            # A run that stops does not get to name them.
            hosts.update(_ansible.list_group(self._play, "workers_left_out"))
        self._end(self._failures.select(hosts), stats)

    @property
    def _seconds(self) -> float:
        return time.monotonic() - self._started_at

    def _announce_play(self, line: str) -> None:
        self._announce(line)

    def _announce_step(self, _step: Mapping[str, Any]) -> None:
        self._announce(f"  {_run_report.describe_step(self._step, seconds=self._seconds)}")

    def _announce(self, line: str, *, color: str = "COLOR_HIGHLIGHT") -> None:
        self._display.display(f"{self._stage} {line}", color=_ansible.get_setting(color))

    def _end(self, failures: Sequence[_run_report.Failure], stats: Any) -> None:
        if not failures:
            self._display.display(f"The run took {_run_report.format_duration(self._seconds)}.")
        elif all(failure.host in self._failures.at_window_end for failure in failures):
            self._display.display(_run_report.describe_window_end(seconds=self._seconds))
        else:
            self._display.banner("SUMMARY")
            self._display.display("\n".join(self._format_failures(failures, stats)))

    def _format_failures(self, failures: Sequence[_run_report.Failure], stats: Any) -> list[str]:
        summaries = _ending.read_summaries()
        absent = self._failures.at_window_end.union(*(summary.absent for summary in summaries))
        return _run_report.summarize(
            [] if summaries else _summary.format_changes(read_journal()),
            failures,
            seconds=self._seconds,
            check=is_check(),
            finished=not stats.failures and absent.issuperset(stats.dark),
            then=self._next_step,
            further_steps=summaries[-1].further_steps if summaries and not stats.failures else [],
            contact_failures=_contact.read_failures(),
        )

    def _forget_task(self, result: Any) -> None:
        self._failures.forget_items(result)
        with self._running_lock:
            self._running.pop(_ending.identify_task(result), None)

    def _report_long_tasks(self, finished: threading.Event) -> None:
        """Print the tasks that still run at each interval, until the playbook has finished."""
        interval = self.get_option("interval")
        # A line is late by at most a tenth of the interval.
        while not finished.wait(interval / 10):
            with self._running_lock:
                running = list(self._running.values())
            for line in self._describe_running(running, interval=interval):
                self._announce(line, color="COLOR_VERBOSE")

    def _describe_running(self, running: Sequence[_run_report.Started], *, interval: float) -> list[str]:
        since = self._described_at
        self._described_at = time.monotonic()
        return _run_report.describe_long_tasks(running, since=since, now=self._described_at, interval=interval)


def is_check() -> bool:
    return bool(_ansible.get_command_line().get("check"))


def read_journal() -> _summary.Run:
    """Return the changes so far, for a run that has not come to a summary."""
    changes = _journal.read_changes(phase=_journal.APPLY)
    changed_hosts = {change.host for change in changes}
    return _summary.Run(changes, is_check=is_check(), new={host for host in changed_hosts if _new_hosts.is_new(host)})
