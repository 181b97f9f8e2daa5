# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module window. No host is contacted."""

from __future__ import annotations

import datetime
import json
import os
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.errors import AnsibleConnectionFailure

from ..module_utils._problem import show, show_hosts
from ..plugin_utils._action import _base
from ..plugin_utils._common import _local
from ..plugin_utils._plan._run import _postpone, _run_plan, _window
from ..plugin_utils._report import _window_report
from ..plugin_utils._settings._values import _empty_values, _window_end


def _read_end(arguments: Mapping[str, Any], *, start: datetime.datetime) -> datetime.datetime:
    """The check of the inventory has seen only the first value. An expression may have another one by now."""
    try:
        return _window_end.resolve(arguments["end"], timezone=arguments["timezone"], start=start)
    except ValueError:
        raise _base.Refused(
            f"No further host was changed. cluster_window_end is now {show(arguments['end'])}, "
            f"but {_window_end.FORMS} is needed. Correct it, and run the same command again."
        ) from None


def _has_ended(arguments: Mapping[str, Any]) -> bool:
    if arguments["end"] == _empty_values.OFF:
        return False
    return datetime.datetime.now(datetime.UTC) >= _read_end(arguments, start=_window.read_start())


def _prepare_file(path: str) -> None:
    """Delete the file of an earlier run, and find out now whether a new one can be written."""
    if not os.access(os.path.dirname(os.path.abspath(path)), os.W_OK):
        raise _base.Refused(
            f"Nothing was changed. cluster_window_file is {path}, but its directory does not exist or is read-only. "
            "Name another file."
        )
    _local.remove(path)


class ActionModule(_base.LocalAction):
    """Keep a run within its window."""

    ERRORS = (_local.LocalError,)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "before": {"type": "str", "choices": ["control_plane", "nodes", "pool_nodes"]},
        "end": {"type": "str", "default": ""},
        "file": {"type": "path", "default": ""},
        "hosts": {"type": "list", "elements": "str", "default": []},
        "state": {"type": "str", "choices": ["opened", "checked", "written", "ended"], "required": True},
        "timezone": {"type": "str", "default": ""},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        state = arguments["state"]
        if state == "opened":
            self._open(arguments)
        elif state == "checked":
            self._check(arguments)
        elif state == "written":
            self._write_file(arguments["file"], task_vars)
        else:
            left = show_hosts(_run_plan.load().postponed.hosts)
            raise AnsibleConnectionFailure(f"The window has ended before {left}. The same command goes on.")
        return {"postponed": list(_run_plan.load().postponed.hosts)}

    def _open(self, arguments: Mapping[str, Any]) -> None:
        start = datetime.datetime.now(datetime.UTC)
        end = _read_end(arguments, start=start)
        text = _window_report.describe_opening(end, start=start)
        # People read a preview during the day.
        if not self._task.check_mode:
            if end <= start:
                raise _base.Refused(f"Nothing was changed. {text}")
            if arguments["file"]:
                _prepare_file(arguments["file"])
        _window.save_start(start)
        self._display.display(text)

    def _check(self, arguments: Mapping[str, Any]) -> None:
        """Note that some hosts are begun now, or take them out of the plan."""
        plan = _run_plan.load()
        is_control_plane = arguments["before"] == "control_plane"
        hosts = _postpone.list_control_plane_hosts(plan) if is_control_plane else arguments["hosts"]
        if self._task.check_mode or not hosts:
            return
        if not plan.postponed.hosts:
            _window.begin_turn(hosts, is_control_plane=is_control_plane)
            if not _has_ended(arguments):
                return
        if is_control_plane:
            plan = _postpone.postpone_all(plan)
        elif arguments["before"] == "nodes":
            finished = {name for turn in _window.read_turns() if not turn.is_control_plane for name in turn.hosts}
            plan = _postpone.postpone_nodes(plan, hosts, finished=finished)
        else:
            plan = _postpone.postpone_pool_nodes(plan, hosts)
        _run_plan.save(plan)
        if plan.postponed.hosts:
            self._display.display(f"The window has ended, so the run does not begin {show_hosts(hosts)}.")
        else:
            self._display.display(f"The window has ended, but the run finishes {show_hosts(hosts)}.")

    def _write_file(self, path: str, task_vars: Mapping[str, Any]) -> None:
        """An unreachable host gives the same exit code, so the file says that there was none."""
        if path and not _run_plan.find_missing_hosts(task_vars):
            document = _window_report.build_document(_run_plan.load().postponed.hosts, turns=_window.read_turns())
            _local.write_private(os.path.abspath(path), f"{json.dumps(document, indent=2)}\n".encode())
