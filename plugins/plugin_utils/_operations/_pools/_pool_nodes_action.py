# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module pool_nodes.

It sends a client certificate with the module, and reports what the module waits for.
"""

from __future__ import annotations

from typing import Any

from ..._action import _api
from ..._common._facts import _cluster_topology
from ..._common._run_files import _journal
from . import _update_plan


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Run the module until the agents have applied the revision, or have reset their machines."""
    arguments = task.build_arguments()
    result = task.poll(arguments, timeout=float(arguments.get("wait_timeout", 600)), merge=_merge_results)
    if result.get("changed"):
        action = "reset" if arguments.get("state") == "absent" else "update"
        implied_by = _update_plan.list_causes(_cluster_topology.find_topology(task.variables))
        task.notes.add(
            kind="pools",
            name="nodes",
            action=action,
            details=arguments["names"],
            host=_journal.CLUSTER,
            implied_by=implied_by,
        )
    return result


def _merge_results(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    """Keep the changes of the first call of the module. Later calls only wait."""
    changes: dict[str, Any] = {key: earlier[key] for key in ("changed", "diff") if key in earlier}
    return {**latest, **changes}
