# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: count_executions
type: aggregate
short_description: Count the remote executions of a playbook
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Counts the modules and the commands that a playbook runs on each host, and prints both after the recap.
  - Remote executions take most of the time of a run. One of them takes about as long as fifteen tasks that run only on the control node.
  - The actions of this collection count each call. An action that runs three modules counts as three, and one that runs none counts as zero.
  - Any other task counts as one module and one command, except those of C(ansible.builtin) that contact no host, such as M(ansible.builtin.debug).
  - Modules over a C(local) connection are not counted. A delegated module counts for the host that it runs on.
  - Each item of a loop and each retry is counted.
requirements:
  - Enable it, for example with E(ANSIBLE_CALLBACKS_ENABLED=quorate.kubernetes.count_executions).
options:
  output_path:
    description:
      - A file on the control node. Each run of a playbook appends one line of JSON.
      - The line has C(playbook), which is the file name of the playbook, C(check_mode) and C(hosts).
      - C(hosts) maps each host to C(modules), C(commands), C(repeats) and C(by_module), which is the number of runs of each module.
      - C(repeats) counts those of the modules that only continue a long wait, such as a drain. So it depends on the speed of the cluster.
      - C(commands) counts the commands over the connection. With pipelining, a module needs one. Without it, a module needs several.
    type: path
    env:
      - name: QUORATE_EXECUTIONS_PATH
    ini:
      - section: callback_count_executions
        key: output_path
"""

import json
import os
from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import Any, TypedDict

from ansible.plugins.callback import CallbackBase

from ..plugin_utils._common import _ansible
from ..plugin_utils._common._run_files import _executions
from ..plugin_utils._common._run_files._executions import COMMAND, MODULE, REPEAT

ON_CONTROL_NODE = frozenset(
    {
        "add_host",
        "assert",
        "debug",
        "fail",
        "group_by",
        "include_role",
        "include_tasks",
        "include_vars",
        "meta",
        "pause",
        "set_fact",
        "set_stats",
        "validate_argument_spec",
    }
)
"""The actions of ansible.builtin that contact no host."""


class HostCounts(TypedDict):
    """The executions on one host. The option output_path describes the fields."""

    modules: int
    commands: int
    repeats: int
    by_module: dict[str, int]


def count_by_host(executions: Iterable[list[str]], *, hosts: Iterable[str]) -> dict[str, HostCounts]:
    """Count the executions of each host. Hosts without executions get zeros."""
    names = set(hosts)
    counters: dict[tuple[str, str], Counter[str]] = defaultdict(Counter)
    for host, kind, module in executions:
        names.add(host)
        counters[host, kind][module] += 1

    counts = {}
    for host in sorted(names):
        modules = counters[host, MODULE]
        counts[host] = HostCounts(
            modules=modules.total(),
            commands=counters[host, COMMAND].total(),
            repeats=counters[host, REPEAT].total(),
            by_module=dict(sorted(modules.items())),
        )
    return counts


def format_counts(name: str, counts: HostCounts, *, width: int) -> str:
    """Format the line of a host in the summary."""
    modules = ", ".join(f"{module} {number}" for module, number in counts["by_module"].items())
    return f"{name:<{width}} : modules={counts['modules']:<4} commands={counts['commands']:<4} {modules}".rstrip()


class CallbackModule(CallbackBase):
    """Counts the executions of a playbook and prints them at its end."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorate.kubernetes.count_executions"
    CALLBACK_NEEDS_ENABLED = True

    _playbook = ""

    def v2_playbook_on_start(self, playbook: Any) -> None:
        self._playbook = os.path.basename(_ansible.get_playbook_path(playbook))
        _executions.begin()

    def v2_runner_on_ok(self, result: Any, **_options: Any) -> None:
        # The items of a loop were counted one by one.
        if not result.task.loop:
            self._count(result)

    v2_runner_on_failed = v2_runner_on_ok

    def _count(self, result: Any) -> None:
        task = result.task
        name = str(task.resolved_action or task.action)
        # The actions of the collection count their executions themselves.
        if name.startswith("quorate.kubernetes.") or name.rpartition(".")[2] in ON_CONTROL_NODE:
            return
        host = str(task.delegate_to or result.host.get_name())
        if host != "localhost" and str(task.connection).rpartition(".")[2] != "local":
            for kind in (MODULE, COMMAND):
                _executions.record(host=host, kind=kind, name=name)

    v2_runner_item_on_ok = v2_runner_item_on_failed = v2_runner_retry = _count

    def v2_playbook_on_stats(self, stats: Any) -> None:
        hosts = count_by_host(_executions.end(), hosts=stats.processed)
        self._display.banner("REMOTE EXECUTIONS")
        width = max((len(name) for name in hosts), default=0)
        for name, counts in hosts.items():
            self._display.display(format_counts(name, counts, width=width))
        if path := self.get_option("output_path"):
            run = {
                "playbook": self._playbook,
                "check_mode": bool(_ansible.get_command_line().get("check")),
                "hosts": hosts,
            }
            with open(path, "a", encoding="utf-8") as file:
                file.write(json.dumps(run) + "\n")
