# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to note a change for the plan file and the summary of a run.

It is for changes that no module describes by itself.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Any

from ....module_utils import _diff
from ..._action import _base
from ..._common._run_files import _journal
from . import _plan_file


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        content: all that decides the result of the change. The plan file gets only a keyed digest of it.
        details: lines for people. They are not compared, and must contain no secret.
        of_cluster: whether the change belongs to the cluster, and not to the host of the task.
    """

    action: str
    content: Sequence[Any]
    kind: str
    name: str
    details: Sequence[str] = ()
    of_cluster: bool = False


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    change = {name: value for name, value in vars(arguments).items() if name != "of_cluster"}
    task.notes.add(**change, host=_journal.CLUSTER if arguments.of_cluster else None)
    return {
        "changed": True,
        "change": _plan_file.describe_change(change),
        "diff": _diff.format_plan(arguments.details),
    }
