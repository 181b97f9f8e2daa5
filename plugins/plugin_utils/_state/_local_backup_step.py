# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to back up files and directories on the control node by renaming them."""

from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Iterable, Sequence
from typing import Any

from ...module_utils import _diff
from ...module_utils._reset import _reset_plan
from ...module_utils._timestamp import format_timestamp
from .._action import _base
from .._common import _git
from .._common._arguments import LocalPath


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    paths: Sequence[LocalPath]


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    moves = choose_backup_names(arguments.paths, now=time.time())
    plan = [f"rename {path} to {target}" for path, target in moves.items()]
    result: dict[str, Any] = {"changed": bool(plan), "plan": plan, "backed_up": {}, "diff": _diff.format_plan(plan)}
    if task.check_mode:
        return result

    for path, target in moves.items():
        _git.ignore_file(target)
        try:
            os.rename(path, target)
        except OSError as error:
            message = (
                f"Renaming {path} on the control node failed: {error.strerror}. It was not moved. "
                "Fix the cause and run again."
            )
            result.update(failed=True, msg=message)
            break
        result["backed_up"][path] = target
    return result


def choose_backup_names(paths: Iterable[str], *, now: float) -> dict[str, str]:
    """Choose a new name for each existing path. It ends with .bak, so that Ansible does not read it as inventory."""
    existing = [os.path.abspath(path) for path in paths if os.path.lexists(path)]
    names = {}
    for path in _reset_plan.select_outermost(existing):
        names[path] = _find_unused_name(f"{path}.backup-{format_timestamp(now)}", ".bak")
    return names


def _find_unused_name(stem: str, suffix: str) -> str:
    number = 0
    candidate = stem + suffix
    while os.path.lexists(candidate):
        number += 1
        candidate = f"{stem}-{number}{suffix}"
    return candidate
