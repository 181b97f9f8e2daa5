# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs a step of the control node. README.md describes the file of a step."""

from __future__ import annotations

import functools
import typing
from pathlib import PurePosixPath
from types import ModuleType
from typing import Any

from .._common import _arguments, _by_path
from .._common._run_files import _journal
from . import _host_action

ACTION = "quorate.kubernetes.step"


def get_name(path: str) -> str:
    """Return the name of a step, such as run_plan for _plan/_run/_run_plan_step.py."""
    return PurePosixPath(path).stem.removeprefix("_").removesuffix("_step")


class StepAction(_host_action.HostAction):
    """Calls the function C(run) of the file that the argument C(run) names, with the other arguments."""

    @property
    def name(self) -> str:
        return get_name(self._task.args["run"])

    @property
    def arguments(self) -> dict[str, Any]:
        return {name: value for name, value in self._task.args.items() if name != "run"}

    @functools.cached_property
    def _step(self) -> ModuleType:
        return _by_path.import_file(self._task.args["run"])

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        self.is_local = typing.get_type_hints(self._step.run)["task"] is not _host_action.HostAction
        self.errors = getattr(self._step, "ERRORS", ())
        self.place = getattr(self._step, "PLACE", _journal.CONTROL_NODE if self.is_local else None)
        return super().run(tmp, task_vars)

    def perform(self) -> dict[str, Any]:
        arguments = _arguments.parse(self.arguments, self._step.Arguments)
        return {"changed": False, **self._step.run(self, arguments)}
