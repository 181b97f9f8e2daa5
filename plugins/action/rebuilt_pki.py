# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module rebuilt_pki. It writes a lost pki_directory. No host is contacted."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff
from ..module_utils._problem import show_hosts
from ..plugin_utils._action import _base
from ..plugin_utils._common import _ansible
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._formats import _x509
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._operations._backup import _snapshot_files
from ..plugin_utils._operations._rebuild import _copies, _directory, _master_files
from ..plugin_utils._settings import _record
from ..plugin_utils._state._pki import _authority, _authority_apply, _staging, _workspace
from ..plugin_utils._state._records import _files
from ..plugin_utils._state._remote._state import REPLACED_DIRECTORY

ARGUMENT_SPEC: dict[str, Any] = {
    "allow_workspace": {"type": "bool", "default": False},
    "archive_directory": {"type": "path", "required": True},
    "archive_passphrase": {"type": "str", "default": "", "no_log": True},
    "key_type": {"type": "str", "required": True},
    "lost": {"type": "str", "choices": ["passphrase", "pki"], "required": True},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "pki_directory": {"type": "path", "required": True},
}
REGISTERED_VARIABLE = "__rotate_master_keys"


class ActionModule(_base.LocalAction):
    """Rebuild the directory from the answers of the masters, unless an interrupted run has done so."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC
    ERRORS = (_authority.AuthorityError, _x509.X509Error, OSError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        if _copies.is_being_recovered(store):
            return {"plan": [], "lost": []}
        try:
            pki = _check(store, arguments, task_vars)
        except (_authority.AuthorityError, _record.RecordError) as error:
            raise _base.Refused(f"Nothing was changed. {error}") from error
        _workspace.refuse(store.directory, task_vars, allowed=arguments["allow_workspace"])

        losses = pki.list_losses()
        report = "\n".join(["This is lost:", *(f"- {loss}" for loss in losses)])
        if self._task.check_mode:
            raise _base.Refused(
                f"A real run rebuilds {store.directory} from the masters, and begins to replace the CAs. "
                f"The preview stops here, because the rest needs this directory. {report}"
            )
        # The rotation creates the CAs, with their own lifetime.
        settings = _authority_apply.AuthoritySettings(arguments["passphrase"], days=0, key_type=arguments["key_type"])
        cluster_directory = _cluster_topology.get_topology(task_vars)["directory"]
        update = _files.update(cluster_directory, pki.document.records, source="the cluster")
        with _staging.create_store(store.directory, arguments["passphrase"]) as staging:
            pki.fill(staging, settings)
            plan = self._keep_remains(store.directory, task_vars)
        plan.append(f"rebuild {store.directory} from the masters")
        self.notes.add(kind="folder", name=store.directory, action="write", details=plan, host=_journal.CONTROL_NODE)
        # A warning of Ansible would lose the line breaks.
        self._display.display(f"{store.directory} is rebuilt from the masters. {report}")
        return {
            "changed": True,
            "plan": plan,
            "lost": losses,
            "warnings": update.warnings,
            "diff": _diff.format_plan(plan),
        }

    def _keep_remains(self, directory: str, task_vars: dict[str, Any]) -> list[str]:
        """Rename what is left of the directory, because its passphrase may turn up again."""
        if not os.path.isdir(directory) or not os.listdir(directory):
            return []
        paths = [os.path.realpath(directory)]
        result = self.perform_other("quorate.kubernetes.local_backup", {"paths": paths}, task_vars)
        if result.get("failed"):
            raise _base.Refused(result["msg"])
        return list(result["plan"])


def _check(
    store: _authority.AuthorityStore, arguments: Mapping[str, Any], task_vars: dict[str, Any]
) -> _directory.RebuiltPki:
    """Return what the masters have, unless they disagree or the control node has a copy."""
    is_passphrase_lost = arguments["lost"] == "passphrase"
    _copies.refuse_directory(store, is_passphrase_lost=is_passphrase_lost)
    topology = _cluster_topology.get_topology(task_vars)
    pki = _directory.RebuiltPki.from_masters(_read_answers(topology["masters"], task_vars["hostvars"]))
    sources = task_vars.get("ansible_inventory_sources") or []
    directories = {
        arguments["archive_directory"],
        _snapshot_files.choose_safe_directory(arguments["archive_directory"], sources=sources),
        topology["directory"],
        os.path.join(topology["directory"], REPLACED_DIRECTORY),
    }
    _copies.refuse_archives(
        directories,
        pki.keys,
        passphrase=arguments["archive_passphrase"],
        pki_passphrase=arguments["passphrase"],
        is_passphrase_lost=is_passphrase_lost,
    )
    return pki


def _read_answers(masters: list[str], hostvars: Mapping[str, Any]) -> list[_master_files.MasterFiles]:
    results = {host: _ansible.get_raw_variables(hostvars, host).get(REGISTERED_VARIABLE) or {} for host in masters}
    if silent := [host for host, result in results.items() if "masked" not in result]:
        raise _authority.AuthorityError(
            f"All masters have to confirm the keys, but there is no answer of {show_hosts(silent)}. Start them, and "
            "leave out --limit. For a master that is lost for good, see docs/recover.md#a-host-is-lost-too."
        )
    return [_master_files.parse(host, results[host]["masked"]) for host in sorted(masters)]
