# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module kubeadm_keys. It imports the keys of a master into pki_directory."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff
from ..plugin_utils._action import _arguments
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._formats import _x509
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._adoption._survey import _key_import, _reading
from ..plugin_utils._state._pki import _authority, _workspace
from ..plugin_utils._state._records import _memory

ARGUMENT_SPEC: dict[str, Any] = {
    "allow_workspace": {"type": "bool", "default": False},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "pki_directory": {"type": "path", "required": True},
}


class ActionModule(_reading.KubeadmInfoAction):
    """Import all keys, or none."""

    ERRORS = (_authority.AuthorityError, _x509.X509Error, OSError)

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.read_host({"private": True}, task_vars)

    def handle_answer(self, raw: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = _arguments.validate(self, ARGUMENT_SPEC)
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        master = self._task.delegate_to or task_vars["inventory_hostname"]
        answer = _reading.get_registered_answer(task_vars["hostvars"], master) or {}
        keys = _key_import.load_keys(raw, answer)
        if _key_import.is_imported(store, keys):
            return {"changed": False, "plan": []}
        _workspace.refuse(store.directory, task_vars, allowed=arguments["allow_workspace"])
        if not self._task.check_mode:
            record = _key_import.build_initial_defaults(_cluster_topology.get_topology(task_vars))
            _key_import.write(store.directory, keys, passphrase=arguments["passphrase"], record=record)
            _memory.refresh_pki(store)
        plan = [f"import the CAs and keys of kubeadm into {store.directory}"]
        self.notes.add(kind="folder", name=store.directory, action="write", details=plan, host=_journal.CONTROL_NODE)
        return {"changed": True, "plan": plan, "diff": _diff.format_plan(plan)}
