# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to rebuild a lost PKI directory from the masters.

It writes all or nothing, and renames what is left of the directory. It fails if the masters disagree, or if the control
node has a copy. Check mode fails after all checks, because later tasks need the directory.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Mapping
from typing import Any, Literal

from ....module_utils import _diff
from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common import _ansible, _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._formats import _x509
from ..._common._run_files import _journal
from ..._settings import _record
from ..._state import _local_backup_step
from ..._state._pki import _authority, _authority_apply, _staging, _workspace
from ..._state._records import _files
from ..._state._remote._state import REPLACED_DIRECTORY
from .._backup import _snapshot_files
from . import _copies, _directory, _master_files

LOSSES_FILE = "lost.txt"
REGISTERED_VARIABLE = "__rotate_master_keys"
ERRORS = (_authority.AuthorityError, _x509.X509Error, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        key_type: type of the new key for the tokens of pools.
        lost: what is lost. Only C(passphrase) goes on beside copies that cannot be opened.
    """

    archive_directory: LocalPath
    key_type: str
    lost: Literal["passphrase", "pki"]
    pki_directory: LocalPath
    allow_workspace: bool = False
    archive_passphrase: Secret = ""
    passphrase: Secret = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.passphrase)
    if _copies.is_being_recovered(store):
        # The run that has rebuilt it may have been killed before anybody has read its list.
        report = _local.decode_text(store.read(LOSSES_FILE) or b"")
        task.display.display(f"An earlier run has rebuilt {store.directory} from the masters. {report}")
        return {"plan": [], "lost": []}
    try:
        pki = _check(store, arguments, task.variables)
    except (_authority.AuthorityError, _record.RecordError) as error:
        raise _base.Refused(f"Nothing was changed. {error}") from error
    _workspace.refuse(store.directory, task.variables, allowed=arguments.allow_workspace)

    losses = pki.list_losses()
    report = "\n".join(["This is lost:", *(f"- {loss}" for loss in losses)])
    if task.check_mode:
        raise _base.Refused(
            f"A real run rebuilds {store.directory} from the masters, and begins to replace the CAs. "
            f"The preview stops here, because the rest needs this directory. {report}"
        )
    # The rotation creates the CAs, with their own lifetime.
    settings = _authority_apply.AuthoritySettings(arguments.passphrase, days=0, key_type=arguments.key_type)
    cluster_directory = _cluster_topology.get_topology(task.variables)["directory"]
    update = _files.update(cluster_directory, pki.document.records, source="the cluster")
    with _staging.create_store(store.directory, arguments.passphrase) as staging:
        pki.fill(staging, settings)
        _local.write_private(staging.path(LOSSES_FILE), report.encode())
        plan = _keep_remains(task, store.directory)
    plan.append(f"rebuild {store.directory} from the masters")
    task.notes.add(kind="folder", name=store.directory, action="write", details=plan, host=_journal.CONTROL_NODE)
    # A warning of Ansible would lose the line breaks.
    task.display.display(f"{store.directory} is rebuilt from the masters. {report}")
    return {
        "changed": True,
        "plan": plan,
        "lost": losses,
        "warnings": update.warnings,
        "diff": _diff.format_plan(plan),
    }


def _keep_remains(task: _base.Action, directory: str) -> list[str]:
    """Rename what is left of the directory, because its passphrase may turn up again."""
    if not os.path.isdir(directory) or not os.listdir(directory):
        return []
    paths = [os.path.realpath(directory)]
    result = _local_backup_step.run(task, _local_backup_step.Arguments(paths=paths))
    if result.get("failed"):
        raise _base.Refused(result["msg"])
    return list(result["plan"])


def _check(store: _authority.AuthorityStore, arguments: Arguments, task_vars: dict[str, Any]) -> _directory.RebuiltPki:
    """Return what the masters have, unless they disagree or the control node has a copy."""
    is_passphrase_lost = arguments.lost == "passphrase"
    _copies.refuse_directory(store, is_passphrase_lost=is_passphrase_lost)
    topology = _cluster_topology.get_topology(task_vars)
    pki = _directory.RebuiltPki.from_masters(_read_answers(topology["masters"], task_vars["hostvars"]))
    passphrases = [arguments.passphrase, arguments.archive_passphrase]
    _copies.refuse_copy_of_masters(pki.document.key_copy, pki.keys, passphrases=passphrases)
    sources = task_vars.get("ansible_inventory_sources") or []
    directories = {
        arguments.archive_directory,
        _snapshot_files.choose_safe_directory(arguments.archive_directory, sources=sources),
        topology["directory"],
        os.path.join(topology["directory"], REPLACED_DIRECTORY),
    }
    _copies.refuse_archives(
        directories,
        pki.keys,
        passphrase=arguments.archive_passphrase,
        pki_passphrase=arguments.passphrase,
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
