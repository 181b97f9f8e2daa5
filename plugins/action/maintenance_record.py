# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module maintenance_record."""

from __future__ import annotations

import time
from collections.abc import Mapping
from typing import Any, ClassVar

from ..module_utils import _diff
from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._settings import _record
from ..plugin_utils._settings._hosts import _expulsion, _maintenance
from ..plugin_utils._state._records import _files, _inventory_records


class ActionModule(_base.LocalAction):
    """Change the record of the hosts that are out for maintenance, and store it in the cluster."""

    ERRORS = (_record.RecordError,)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "hosts": {"type": "list", "elements": "str", "required": True},
        "state": {"type": "str", "choices": ["present", "absent"], "required": True},
        "store": {"type": "bool", "default": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        directory = _cluster_topology.get_topology(task_vars)["directory"]
        hosts = arguments["hosts"]
        recorded = _inventory_records.read_maintenance(directory)
        if arguments["state"] == "present":
            wanted = {**dict.fromkeys(hosts, _expulsion.format_time(time.time())), **recorded}
            plan = [f"record that {name} is out for maintenance" for name in hosts if name not in recorded]
        else:
            wanted = {name: since for name, since in recorded.items() if name not in hosts}
            plan = [f"record that {name} is no longer out for maintenance" for name in hosts if name in recorded]

        if plan and not self._task.check_mode:
            _files.write(directory, _maintenance.FILE, _maintenance.render(wanted))
        # Also without a change, because an interrupted run may have written only the file.
        if arguments["store"]:
            self.perform_other("quorate.kubernetes.cluster_records", {"required": True}, task_vars)
        return {"changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan)}
