# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module addon_records.

It adds the deleted objects to the journal.
"""

from __future__ import annotations

from typing import Any

from ....module_utils._addons import _model
from ..._action import _api
from ..._common._run_files import _journal
from ..._settings._manifests import _object_diff


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Send a client certificate to the host."""
    arguments = task.build_arguments()
    result = task.poll(
        arguments,
        timeout=float(arguments.get("wait_timeout", 300)),
        merge=_api.merge_wait_status,
    )
    reported = result.get("objects") or ()
    for entry in arguments.get("delete") or ():
        if {**entry, "action": "deleted"} in reported:
            name = str(_model.parse_identity(entry))
            task.notes.add(kind="object", name=name, action="delete", host=_journal.CLUSTER)
    if task.diff_mode and isinstance(result.get("diff"), list):
        result["diff"] = _object_diff.shorten_module_diff(result["diff"], is_verbose=task.is_verbose)
    return result
