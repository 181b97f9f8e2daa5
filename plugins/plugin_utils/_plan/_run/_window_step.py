# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to keep a run within its maintenance window.

Takes the hosts that a run has not begun out of its plan, once the window has ended. In check mode the window never
ends.
"""

from __future__ import annotations

import dataclasses
import datetime
import json
import os
from collections.abc import Sequence
from typing import Any, Literal

from ansible.errors import AnsibleConnectionFailure

from ....module_utils._problem import show, show_hosts
from ..._action import _base
from ..._common import _local
from ..._common._arguments import LocalPath
from ..._report import _window_report
from ..._settings._values import _empty_values, _window_end
from . import _postpone, _run_plan, _window


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        state: C(opened) fails if the window has ended already, and deletes C(file). C(checked) notes that hosts are
            begun, or postpones them and all that follows. C(written) writes C(file), unless a host was unreachable or
            has failed. C(ended) reports the host as unreachable, so that the run ends with the exit code 4.
        before: what the run is about to begin. For C(state=checked).
        end: the time after which no host is begun, as in C(cluster_window_end). It may differ from call to call.
        file: file on the control node that tells a script what is left. Empty for none.
        hosts: the batch that the run is about to begin. The plan has the hosts of the control plane.
        timezone: the time zone of C(end). By default that of the control node.
    """

    state: Literal["opened", "checked", "written", "ended"]
    before: Literal["control_plane", "nodes", "pool_nodes"] | None = None
    end: str = ""
    file: LocalPath = ""
    hosts: Sequence[str] = ()
    timezone: str = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    state = arguments.state
    if state == "opened":
        _open(task, arguments)
    elif state == "checked":
        _check(task, arguments)
    elif state == "written":
        _write_file(task, arguments.file)
    else:
        left = show_hosts(_run_plan.load().postponed.hosts)
        raise AnsibleConnectionFailure(f"The window has ended before {left}. The same command goes on.")
    return {"postponed": list(_run_plan.load().postponed.hosts)}


def _open(task: _base.Action, arguments: Arguments) -> None:
    start = datetime.datetime.now(datetime.UTC)
    end = _read_end(arguments, start=start)
    text = _window_report.describe_opening(end, start=start)
    # People read a preview during the day.
    if not task.check_mode:
        if end <= start:
            raise _base.Refused(f"Nothing was changed. {text}")
        if arguments.file:
            _prepare_file(arguments.file)
    _window.save_start(start)
    task.display.display(text)


def _check(task: _base.Action, arguments: Arguments) -> None:
    """Note that some hosts are begun now, or take them out of the plan."""
    plan = _run_plan.load()
    is_control_plane = arguments.before == "control_plane"
    hosts = _postpone.list_control_plane_hosts(plan) if is_control_plane else arguments.hosts
    if task.check_mode or not hosts:
        return
    if not plan.postponed.hosts:
        _window.begin_turn(hosts, is_control_plane=is_control_plane)
        if not _has_ended(arguments):
            return
    if is_control_plane:
        plan = _postpone.postpone_all(plan)
    elif arguments.before == "nodes":
        finished = {name for turn in _window.read_turns() if not turn.is_control_plane for name in turn.hosts}
        plan = _postpone.postpone_nodes(plan, hosts, finished=finished)
    else:
        plan = _postpone.postpone_pool_nodes(plan, hosts)
    _run_plan.save(plan)
    if plan.postponed.hosts:
        task.display.display(f"The window has ended, so the run does not begin {show_hosts(hosts)}.")
    else:
        task.display.display(f"The window has ended, but the run finishes {show_hosts(hosts)}.")


def _write_file(task: _base.Action, path: str) -> None:
    """An unreachable host gives the same exit code, so the file says that there was none."""
    if path and not _run_plan.find_missing_hosts(task.variables):
        document = _window_report.build_document(_run_plan.load().postponed.hosts, turns=_window.read_turns())
        _local.write_private(os.path.abspath(path), f"{json.dumps(document, indent=2)}\n".encode())


def _read_end(arguments: Arguments, *, start: datetime.datetime) -> datetime.datetime:
    """The check of the inventory has seen only the first value. An expression may have another one by now."""
    try:
        return _window_end.resolve(arguments.end, timezone=arguments.timezone, start=start)
    except ValueError:
        raise _base.Refused(
            f"No further host was changed. cluster_window_end is now {show(arguments.end)}, "
            f"but {_window_end.FORMS} is needed. Correct it, and run the same command again."
        ) from None


def _has_ended(arguments: Arguments) -> bool:
    if arguments.end == _empty_values.OFF:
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
