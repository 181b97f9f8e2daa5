# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module addon_records. It adds the deleted objects to the journal."""

from __future__ import annotations

from typing import Any

from ..module_utils._addons import _model
from ..plugin_utils._action import _api
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._settings._manifests import _object_diff
from ..plugin_utils._state._pki import _authority


class ActionModule(_api.ApiAction):
    """Send a client certificate to the host."""

    ERRORS = (_authority.AuthorityError,)

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self.build_arguments(task_vars)
        result = self.poll(
            arguments,
            task_vars=task_vars,
            timeout=float(arguments.get("wait_timeout", 300)),
            merge=_api.merge_wait_status,
        )
        reported = result.get("objects") or ()
        for entry in arguments.get("delete") or ():
            if {**entry, "action": "deleted"} in reported:
                name = str(_model.parse_identity(entry))
                self.notes.add(kind="object", name=name, action="delete", host=_journal.CLUSTER)
        if self._task.diff and isinstance(result.get("diff"), list):
            result["diff"] = _object_diff.shorten_module_diff(result["diff"], is_verbose=self.is_verbose)
        return result
