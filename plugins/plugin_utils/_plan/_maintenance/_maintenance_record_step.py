# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to record which hosts are out for maintenance.

Writes C(hosts_in_maintenance.txt) beside the inventory. A host that is out already keeps its time.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Sequence
from typing import Any, Literal

from ....module_utils import _diff
from ..._action import _base
from ..._common._facts import _cluster_topology
from ..._settings import _record
from ..._settings._hosts import _expulsion, _maintenance
from ..._state._records import _cluster_records_step, _files, _inventory_records

ERRORS = (_record.RecordError,)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        store: whether to store the record on the masters and etcd members at once, and to fail unless most of them have
            it. Other control nodes and their watchers read it there.
    """

    state: Literal["present", "absent"]
    hosts: Sequence[str]
    store: bool = True


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    directory = _cluster_topology.get_topology(task.variables)["directory"]
    hosts = arguments.hosts
    recorded = _inventory_records.read_maintenance(directory)
    if arguments.state == "present":
        wanted = {**dict.fromkeys(hosts, _expulsion.format_time(time.time())), **recorded}
        plan = [f"record that {name} is out for maintenance" for name in hosts if name not in recorded]
    else:
        wanted = {name: since for name, since in recorded.items() if name not in hosts}
        plan = [f"record that {name} is no longer out for maintenance" for name in hosts if name in recorded]

    if plan and not task.check_mode:
        _files.write(directory, _maintenance.FILE, _maintenance.render(wanted))
    # Also without a change, because an interrupted run may have written only the file.
    if arguments.store:
        _cluster_records_step.run(task, _cluster_records_step.Arguments(required=True))
    return {"changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan)}
