# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to import the CAs and keys of a kubeadm cluster.

It copies all keys from a master or none, and fails if the directory has others. No key reaches a result or a log.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from .....module_utils import _diff
from ...._action import _host_action
from ...._common._arguments import LocalPath, Secret
from ...._common._facts import _cluster_topology
from ...._common._formats import _x509
from ...._common._run_files import _journal
from ...._state._pki import _authority, _workspace
from ...._state._records import _memory
from . import _key_import, _reading

ERRORS = (_authority.AuthorityError, _x509.X509Error, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    pki_directory: LocalPath
    allow_workspace: bool = False
    passphrase: Secret = ""


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    with _reading.read_unmasked(task, {"private": True}) as raw:
        return _import_keys(task, arguments, raw)


def _import_keys(task: _host_action.HostAction, arguments: Arguments, raw: Mapping[str, Any]) -> dict[str, Any]:
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.passphrase)
    answer = _reading.get_registered_answer(task.variables["hostvars"], task.contacted_host) or {}
    keys = _key_import.load_keys(raw, answer)
    if _key_import.is_imported(store, keys):
        return {"changed": False, "plan": []}
    _workspace.refuse(store.directory, task.variables, allowed=arguments.allow_workspace)
    if not task.check_mode:
        record = _key_import.build_initial_defaults(_cluster_topology.get_topology(task.variables))
        _key_import.write(store.directory, keys, passphrase=arguments.passphrase, record=record)
        _memory.refresh_pki(store)
    plan = [f"import the CAs and keys of kubeadm into {store.directory}"]
    task.notes.add(kind="folder", name=store.directory, action="write", details=plan, host=_journal.CONTROL_NODE)
    return {"changed": True, "plan": plan, "diff": _diff.format_plan(plan)}
