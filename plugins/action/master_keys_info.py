# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module master_keys_info. The result stays masked until the action rebuilt_pki reads it."""

from __future__ import annotations

from typing import Any

from ..module_utils._problem import to_one_line
from ..plugin_utils._action import _base, _host_action
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._operations._rebuild import _master_files


class ActionModule(_host_action.HostAction):
    """Read the files of one master."""

    checks_root = True

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = {
            "mask": _master_files.create_mask(task_vars["inventory_hostname"]),
            "paths": list(_master_files.PATHS),
            "port": _cluster_topology.get_topology(task_vars)["api"]["port"],
        }
        result = self._execute_module(module_args=arguments, task_vars=task_vars)
        if result.get("failed"):
            raise _base.Refused(to_one_line(str(result.get("msg", ""))))
        return {"changed": False, "masked": result.get("masked")}
