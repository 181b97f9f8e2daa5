# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module etcd_data.

It keeps the result and the snapshot on the control node.
"""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleError

from ..._action import _host_action
from ..._common import _local
from . import _snapshot_files, _survivors


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module, and fetch its snapshot."""
    host = str(task.variables["inventory_hostname"])
    arguments = dict(task.arguments)
    target = _survivors.get_snapshot_path(host)
    if arguments.get("snapshot"):
        arguments["path"] = task.remote_path("snapshot.db")
        target.unlink(missing_ok=True)
    result = task.run_module("etcd_data", arguments)
    if result.get("failed"):
        return result

    facts = dict(result["member"])
    if arguments.get("snapshot") and facts.get("sha256"):
        try:
            _snapshot_files.receive(
                str(target.parent),
                target.name,
                fetch=lambda path: task.connection.fetch_file(arguments["path"], path),
                sha256=str(facts["sha256"]),
                keep=0,
            )
        except (_snapshot_files.SnapshotError, _local.LocalError, AnsibleError, OSError) as error:
            facts["problem"] = f"Copying it to {target.parent} on the control node failed: {error}"
    before = _survivors.load(host)
    _survivors.store(host, facts)
    after = _survivors.load(host)
    return {**result, "has_new_entries": bool(before and after and before.position != after.position)}
