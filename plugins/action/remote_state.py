# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module remote_state. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ..module_utils import _diff
from ..plugin_utils._action import _base
from ..plugin_utils._common import _local
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._state._lock import _lock_directory
from ..plugin_utils._state._records import _memory
from ..plugin_utils._state._remote import _client, _remote_state, _state, _state_plan

UNCHECKED = (
    "{pki} differs from {remote}. It was not sent, because this run has not compared it with the masters. Run backup."
)


class ActionModule(_base.LocalAction):
    """Send the CAs, keys and records to the backup storage, if they have changed."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "passphrase": {"type": "str", "required": True, "no_log": True},
        "pki_directory": {"type": "path", "required": True},
        "pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "required": {"type": "str", "choices": ["all", "none", "pki"], "default": "all"},
        "settings": {"type": "dict", "default": {}, "no_log": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        if not arguments["passphrase"]:
            raise _base.Refused(_state.NO_PASSPHRASE)
        state = _remote_state.build_state(topology, arguments)
        try:
            return self._send(state, required=arguments["required"], problem=topology["remote"]["problem"])
        except (_client.StorageError, _local.LocalError, OSError) as error:
            raise _base.Refused(str(error)) from error

    def _send(self, state: _state.State, *, required: str, problem: str) -> dict[str, Any]:
        """Return the result of the task. C(problem) says why the fetch at the start of the run has failed, if so."""
        # Without the lock, as in a check of the watcher, another run may be changing the directory.
        may_compare = self._task.check_mode or _lock_directory.get_current().read_claim()
        changes = state.list_changes() if may_compare else []
        if not changes:
            return {"changed": False, "plan": [], "diff": _diff.format_plan([])}
        has_pki_changed = _state_plan.PKI in changes
        if has_pki_changed and not _memory.read().checked:
            return {"plan": [], "warnings": [UNCHECKED.format(pki=state.pki, remote=state.storage.path)]}
        try:
            # After a failed fetch, the passphrase is untested. With a wrong one, nobody could open the new archive.
            if problem:
                raise _client.StorageError(problem)
            if not self._task.check_mode:
                state.send()
        except _client.StorageError as error:
            message = (
                f"{error} {state.directory} has changes that the backup storage lacks. "
                "Keep this directory, and run the playbook from there again."
            )
            if required == "all" or (required == "pki" and has_pki_changed):
                raise _base.Refused(message) from error
            return {"plan": [], "warnings": [message]}
        plan = [f"send the CAs, keys and records to {state.storage.path}"]
        return {"changed": True, "plan": plan, "diff": _diff.format_plan(plan)}
