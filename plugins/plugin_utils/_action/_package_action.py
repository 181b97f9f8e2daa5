# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the base class of the actions that use the package manager of a host."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...module_utils._host._host import HostError
from ...module_utils._packages import _locks
from ...module_utils._problem import strip_unprintable, to_one_line
from .._common._run_files import _executions
from . import _base, _host_action

MODULE = "package_locks_info"
TIMEOUT_VARIABLE = "node_package_lock_timeout"
MAX_HOLDERS = 5


class PackageAction(_host_action.HostAction):
    """Waits for automatic updates, and prints what it waits for."""

    def run_when_unlocked(self, work: Callable[[], dict[str, Any]]) -> dict[str, Any]:
        """The result of some work that needs the locks. It is repeated if another process takes one first."""
        if self._task.check_mode:
            return work()
        result: dict[str, Any] = {}
        for _attempt in range(_locks.MAX_ATTEMPTS):
            self._wait_for_locks()
            result = work()
            errors = f"{result.get('msg')} {result.get('stderr')}"
            if not (result.get("failed") and _locks.LOCK_ERROR.search(errors)):
                break
        return result

    def _wait_for_locks(self) -> None:
        def watch(seconds: float) -> list[str]:
            if seconds:
                _host_action.count_execution(self, kind=_executions.REPEAT, name=f"quorate.kubernetes.{MODULE}")
            answer = self.run_module(MODULE, {"wait": seconds})
            if answer.get("failed"):
                cause = to_one_line(str(answer.get("msg")))
                raise _base.Refused(f"Reading the locks of the package manager failed: {cause}")
            holders = answer.get("holders")
            if not isinstance(holders, list):
                return []
            return [to_one_line(str(holder)) for holder in holders[:MAX_HOLDERS]]

        def report(line: str) -> None:
            self._display.detail(f"{self.notes.task.host}: {line}")

        timeout = float(self._templar.template(self.variables.get(TIMEOUT_VARIABLE, _locks.TIMEOUT)))
        try:
            _locks.wait(timeout=timeout, report=report, watch=watch)
        except HostError as error:
            raise _base.Refused(f"{error} To wait longer, raise {TIMEOUT_VARIABLE}.") from error


def list_upgrades(task: PackageAction) -> dict[str, Any]:
    """Run the module package_upgrades_info. Dependencies look broken in the middle of an update, so it waits for one."""
    result = task.run_when_unlocked(lambda: task.run_module("package_upgrades_info", task.arguments))
    if result.get("failed"):
        cause = strip_unprintable(" ".join(str(result.get("msg")).split()))
        raise _base.Refused(
            f"Looking for upgrades of packages failed: {cause}\n"
            "Repair the package manager or its sources on this host, or omit reboot_upgrade_packages."
        )
    return result
