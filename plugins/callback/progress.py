# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: progress
type: aggregate
short_description: Print the progress of a run, its slow tasks, and the cause of a failure
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - At the start of each play it prints the stage, the hosts and the time since the start. Plays without hosts print nothing. Each step
    and each batch of a play prints a line too.
  - Ansible prints nothing about a task before it ends. Draining a node or adding an etcd member can take minutes. So the callback prints a
    line at each interval, with the name of the task and the hosts on which it still runs.
  - At the end it prints how long the run took. After a failure it prints the cause, the changes until then, and what to do next.
  - The other output of Ansible stays as it is. Each line is written at once, also to a pipe or a file, such as the log of a CI job.
  - It runs nothing on the hosts.
requirements:
  - Enable it, as C(ansible.cfg) of this collection does with C(callbacks_enabled = quorate.kubernetes.progress).
options:
  interval:
    description:
      - Interval in seconds between two lines about the same task.
    type: float
    default: 20
    env:
      - name: QUORATE_PROGRESS_INTERVAL
    ini:
      - section: callback_progress
        key: interval
"""

import io
import sys
import threading
import time
from collections.abc import Mapping
from typing import Any

from ansible.plugins.callback import CallbackBase

from ..plugin_utils._action import _contact, _step
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._run_files import _journal, _new_hosts, _vaulted
from ..plugin_utils._report import _run_report, _summary


def _get_action(task: Any) -> str:
    """Return the name of the step that a task runs, or else the full name of its action."""
    return _step.get_name(task.args["run"]) if task.action == _step.ACTION else str(task.action)


def _identify_task(result: Any) -> tuple[str, str]:
    """Return the host and the ID of the task of a result."""
    return result.host.get_name(), _ansible.get_uuid(result.task)


class CallbackModule(CallbackBase):
    """Records the plays, tasks and failures of a run. A thread prints the tasks that take long."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorate.kubernetes.progress"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        self._display = _vaulted.HidingDisplay()
        self._running: dict[tuple[str, str], _run_report.Started] = {}
        self._running_lock = threading.Lock()

    def v2_playbook_on_start(self, playbook: Any) -> None:
        # Otherwise Python keeps lines for a pipe until Ansible starts the next task.
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)
        plays = playbook.get_plays()
        stages = _run_report.number_stages([play.get_path().rpartition(":")[0] for play in plays])
        self._stages = {_ansible.get_uuid(play): stage for play, stage in zip(plays, stages)}
        self._stage = _run_report.Stage(0, len(stages))
        self._started_at = time.monotonic()
        self._play = ""
        self._step = ""
        self._hosts_done = 0
        self._has_summary = False
        self._failures: dict[str, _run_report.Failure] = {}
        self._failed_items: dict[tuple[str, str], Mapping[str, Any]] = {}
        self._left_out: set[str] = set()
        self._ends_window: set[str] = set()
        self._next_step = ""
        self._further_steps: list[str] = []
        self._finished = threading.Event()
        # The thread shares only the lock of the display with Ansible. Ansible holds that lock when it forks,
        # so no worker inherits it from the thread.
        threading.Thread(target=self._report_long_tasks, args=(self._finished,), daemon=True).start()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        hosts = _ansible.get_play_hosts(play)
        if not hosts:
            return
        play_id = _ansible.get_uuid(play)
        # A play with batches starts once for each batch.
        if play_id != self._play:
            self._play = play_id
            self._hosts_done = 0
        self._stage = self._stages[play_id]
        self._step = ""
        line = _run_report.describe_start(
            play.get_name().strip(),
            hosts=hosts,
            done=self._hosts_done,
            total=len(_ansible.get_play_hosts(play, all_batches=True)),
            seconds=time.monotonic() - self._started_at,
        )
        self._hosts_done += len(hosts)
        self._display.display(f"{self._stage} {line}", color=_ansible.get_setting("COLOR_HIGHLIGHT"))

    def v2_playbook_on_task_start(self, task: Any, *_arguments: object, **_options: object) -> None:
        step = _ansible.get_task_variable(task, "__cluster_step")
        if isinstance(step, Mapping) and step["title"] != self._step:
            self._step = str(step["title"])
            line = _run_report.describe_step(self._step, seconds=time.monotonic() - self._started_at)
            self._display.display(self._with_stage(line), color=_ansible.get_setting("COLOR_HIGHLIGHT"))

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        started = _run_report.Started(task=task.name or task.get_name(), host=host.get_name(), at=time.monotonic())
        with self._running_lock:
            self._running[started.host, _ansible.get_uuid(task)] = started

    def v2_runner_on_ok(self, result: Any) -> None:
        self._forget_task(result)
        # Ansible converts the values when they are read, which takes long for an observation.
        action = _get_action(result.task)
        if action == "summary" and "absent" in result.result:
            self._has_summary = True
            self._left_out = set(result.result["absent"])
            self._further_steps = list(result.result["next"])
        if action != "quorate.kubernetes.host_facts":
            self._next_step = _run_report.suggest_next_step(action, result.result) or self._next_step

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._forget_task(result)

    def v2_runner_item_on_failed(self, result: Any) -> None:
        # The result of the whole loop has no cause, and Ansible may not mark its failed items for callbacks.
        self._failed_items.setdefault(_identify_task(result), result.result)

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        failed_item = self._failed_items.get(_identify_task(result))
        self._forget_task(result)
        if not ignore_errors:
            host = result.host.get_name()
            # The failure that counts is the last one, because a rescue section may have handled the earlier ones.
            self._failures.pop(host, None)
            values = failed_item or result.result
            self._failures[host] = _run_report.Failure(
                host=host,
                task=result.task_name,
                message=_run_report.extract_message(values),
                has_remedy=_run_report.has_remedy(result.task.action, values),
                is_unreachable=bool(_run_report.find_failed_item(values).get("unreachable")),
            )

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self.v2_runner_on_failed(result)
        if _get_action(result.task) == "window":
            self._ends_window.add(result.host.get_name())

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._finished.set()
        failures = [failure for host, failure in self._failures.items() if host in stats.failures or host in stats.dark]
        seconds = time.monotonic() - self._started_at
        if not failures:
            self._display.display(f"The run took {_run_report.format_duration(seconds)}.")
            return
        if all(failure.host in self._ends_window for failure in failures):
            self._display.display(_run_report.describe_window_end(seconds=seconds))
            return
        changes = [] if self._has_summary else _journal.read_changes(phase=_journal.APPLY)
        changed_hosts = {change.host for change in changes}
        new_hosts = {host for host in changed_hosts if _new_hosts.is_new(host)}
        lines = _run_report.summarize(
            _summary.format_changes(_summary.Run(changes, new=new_hosts)),
            failures,
            seconds=seconds,
            check=bool(_ansible.get_command_line().get("check")),
            finished=not stats.failures and self._left_out.union(self._ends_window).issuperset(stats.dark),
            then=self._next_step,
            further_steps=[] if stats.failures else self._further_steps,
            contact_failures=_contact.read_failures(),
        )
        self._display.banner("SUMMARY")
        for line in lines:
            self._display.display(line)

    def _with_stage(self, line: str) -> str:
        return f"{self._stage} {line}"

    def _forget_task(self, result: Any) -> None:
        task = _identify_task(result)
        self._failed_items.pop(task, None)
        with self._running_lock:
            self._running.pop(task, None)

    def _report_long_tasks(self, finished: threading.Event) -> None:
        """Print the tasks that still run at each interval, until the playbook has finished."""
        interval = self.get_option("interval")
        since = time.monotonic()
        # A line is late by at most a tenth of the interval.
        while not finished.wait(interval / 10):
            now = time.monotonic()
            with self._running_lock:
                running = list(self._running.values())
            for line in _run_report.describe_long_tasks(running, since=since, now=now, interval=interval):
                self._display.display(self._with_stage(line), color=_ansible.get_setting("COLOR_VERBOSE"))
            since = now
