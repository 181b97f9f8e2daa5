# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to keep the CAs, keys and records of a cluster in the backup storage.

Sends them as a new encrypted archive, if this control node has changed them. The step topology fetches them. Changed
CAs and keys are sent only after masters have confirmed them. Older ones than the backup storage has also need
C(restore_older_keys). The backup storage is that of the fact C(cluster_topology).
"""

from __future__ import annotations

import dataclasses
from typing import Any, Literal

from ....module_utils import _diff
from ..._action import _base
from ..._common._facts import _cluster_topology
from .._lock import _lock_directory
from .._records import _memory
from . import _client, _remote_state, _state, _state_plan

UNCHECKED = (
    "{pki} differs from {remote}. It was not sent, because this run has not compared it with the masters. Run backup."
)

ERRORS = (_client.StorageError, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_remote_state.Settings):
    """The arguments of the task.

    Attributes:
        required: which changes fail the task if they cannot be sent. The others give a warning.
    """

    required: Literal["all", "none", "pki"] = "all"


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    if not arguments.passphrase:
        raise _base.Refused(_state.NO_PASSPHRASE)
    state = _remote_state.build_state(topology, arguments)
    return _send(task, state, required=arguments.required, problem=topology["remote"]["problem"])


def _send(task: _base.Action, state: _state.State, *, required: str, problem: str) -> dict[str, Any]:
    """Return the result of the task. C(problem) says why the fetch at the start of the run has failed, if so."""
    # Without the lock, as in a check of the watcher, another run may be changing the directory.
    may_compare = task.check_mode or _lock_directory.get_current().read_claim()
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
        if not task.check_mode:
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
