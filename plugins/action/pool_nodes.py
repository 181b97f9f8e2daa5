# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module pool_nodes.

It sends a client certificate with the module, and reports what the module waits for.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils._action import _api
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._pools import _update_plan
from ..plugin_utils._state._pki import _authority


def _merge_results(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    """Keep the changes of the first call of the module. Later calls only wait."""
    changes: dict[str, Any] = {key: earlier[key] for key in ("changed", "diff") if key in earlier}
    return {**latest, **changes}


class ActionModule(_api.ApiAction):
    """Run the module until the agents have applied the revision, or have reset their machines."""

    GROUP = _api.NODE_OPERATORS

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            arguments = self.build_arguments(task_vars)
        except _authority.AuthorityError as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        result = self.poll(
            arguments, task_vars=task_vars, timeout=float(arguments.get("wait_timeout", 600)), merge=_merge_results
        )
        if result.get("changed"):
            action = "reset" if arguments.get("state") == "absent" else "update"
            implied_by = _update_plan.list_causes(_cluster_topology.find_topology(task_vars))
            self.notes.add(
                kind="pools",
                name="nodes",
                action=action,
                details=arguments["names"],
                host=_journal.CLUSTER,
                implied_by=implied_by,
            )
        return result
