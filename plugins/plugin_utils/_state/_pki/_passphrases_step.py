# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to encrypt the keys of a cluster and their archives with new passphrases.

Changes C(pki_directory), the archives on the control node, and those in the backup storage of the fact
C(cluster_topology). It changes nothing unless it can open all of them. Each file is replaced as a whole, so the next
run continues after an interrupted one.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from ....module_utils import _diff
from ..._action import _base
from ..._common import _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._formats import _vault, _x509
from ..._operations._backup import _snapshot_files
from .._records import _document, _memory
from .._remote import _client, _remote_state, _state
from . import _archive, _authority, _folder_owners, _owner, _passphrases, _workspace
from ._authority_apply import AuthorityStep

NO_PKI = "{directory} has no keys. Correct pki_directory, or run site for a new cluster."
NO_PASSPHRASE = "The inventory has no passphrase. Set the new pki_passphrase or pki_archive_passphrase."
NO_PKI_PASSPHRASE = "pki_passphrase is empty, but the keys in {directory} are encrypted. Set it to the new passphrase."
NOT_NEW = (
    "{variable} is one of rotate_former_passphrases. "
    "Give it a new value in the inventory. If it is to stay, take it out of the list."
)
NOTHING_TO_DO = (
    "All keys and archives already have the passphrases of the inventory. "
    "Set new ones there, and list the old ones in rotate_former_passphrases."
)
NOT_CONFIRMED = (
    "No master has confirmed that {directory} is current, so it cannot go to the backup storage. "
    "Make a master reachable. If all are lost, move the directory away, and first run restore with the passphrases "
    "of the newest archive there."
)
SHARED_DIRECTORY = (
    "Another cluster has saved archives in {directory} too, and could no longer open them. "
    "Give each cluster its own pki_archive_directory. Then delete {directory}/{owners}."
)
LINK = "{path} is a link, and others may need its target with the former passphrase. Replace it by a copy."
KEY_NOT_OPENED = "A key in {directory} cannot be opened: {error}. Add its passphrase to rotate_former_passphrases."
ARCHIVE_ADVICE = "Add their passphrases to rotate_former_passphrases. If those are lost, move these files away."
ERRORS = (_authority.AuthorityError, _client.StorageError, _local.LocalError, OSError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_remote_state.Settings):
    """The arguments of the task.

    Attributes:
        former_passphrases: the passphrases to replace. C(pki_directory) keeps a hash of each, and is never archived
            with one of them again.
    """

    archive_directory: LocalPath
    allow_workspace: bool = False
    former_passphrases: Sequence[Secret] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    _workspace.refuse(arguments.pki_directory, task.variables, allowed=arguments.allow_workspace)
    try:
        steps = _plan_steps(task, arguments)
    except (_base.Refused, _client.StorageError) as error:
        raise _base.Refused(f"No passphrase was changed. {error}") from error
    if not task.check_mode:
        _apply_steps(task, steps)
        _record_change(arguments.pki_directory)
    plan = [step.description for step in steps]
    return {"changed": bool(plan), "plan": plan, "diff": _diff.format_plan(plan)}


def _plan_steps(task: _base.Action, arguments: Arguments) -> list[AuthorityStep]:
    directory = arguments.pki_directory
    files = _archive.read_directory(directory)
    former = [passphrase for passphrase in arguments.former_passphrases if passphrase]
    _check_passphrases(arguments, files, former=former)
    state = _open_storage(arguments, task.variables)
    local_archives = _read_local_archives(arguments.archive_directory, task.variables)
    change = _passphrases.PassphraseChange(
        pki_passphrase=arguments.pki_passphrase, archive_passphrase=arguments.passphrase, former=former
    )

    task.display.display(f"Opening the keys in {directory}")
    steps = _plan_pki(change, files, directory=directory)
    if state:
        storage_steps = _plan_archives(task, change, _read_stored_archives(state.storage))
        if steps or storage_steps:
            # With this one write, all control nodes need the new passphrases, and can fetch the keys with them.
            steps.append(AuthorityStep(f"send the keys to {state.storage.path}", state.send))
        steps += _plan_renames(state.storage) + storage_steps
    steps += _plan_archives(task, change, local_archives)
    if not steps and not former:
        raise _base.Refused(NOTHING_TO_DO)
    return steps


def _plan_archives(
    task: _base.Action, change: _passphrases.PassphraseChange, archives: list[_Archive]
) -> list[AuthorityStep]:
    steps = []
    problems = []
    for archive in archives:
        task.display.display(f"Opening {archive.place}")
        try:
            content = change.convert_archive(archive.content)
        except _passphrases.PassphraseError as error:
            problems.append(f"  {archive.place}: {error}")
            continue
        if content != archive.content:
            steps.append(AuthorityStep(f"encrypt {archive.place}", partial(archive.write, content)))
    if problems:
        raise _base.Refused("\n".join(["These archives cannot be opened:", *problems, ARCHIVE_ADVICE]))
    return steps


def _apply_steps(task: _base.Action, steps: list[AuthorityStep]) -> None:
    for number, step in enumerate(steps, start=1):
        task.display.display(f"Step {number} of {len(steps)}: {step.description}")
        try:
            step.do()
        except ERRORS as error:
            raise _base.Refused(
                f"Step {number} has failed, so some files still have a former passphrase. {error} "
                "Correct this, and run the same command again."
            ) from error


class _Archive(NamedTuple):
    """An archive on the control node or in the backup storage."""

    place: str
    content: bytes
    write: Callable[[bytes], None]


def _check_passphrases(arguments: Arguments, files: _passphrases.Files, *, former: list[str]) -> None:
    """Refuse new passphrases that are missing, or are not new."""
    directory = arguments.pki_directory
    if _authority.SIGNING_KEY not in files:
        raise _base.Refused(NO_PKI.format(directory=directory))
    if not arguments.passphrase:
        raise _base.Refused(NO_PASSPHRASE)
    if not arguments.pki_passphrase and _x509.is_encrypted(files[_authority.SIGNING_KEY]):
        raise _base.Refused(NO_PKI_PASSPHRASE.format(directory=directory))
    variables = {"pki_passphrase": arguments.pki_passphrase, "pki_archive_passphrase": arguments.passphrase}
    for variable, passphrase in variables.items():
        if _vault.strip_passphrase(passphrase) in map(_vault.strip_passphrase, former):
            raise _base.Refused(NOT_NEW.format(variable=variable))
        if _passphrases.is_retired(passphrase, files):
            raise _base.Refused(_passphrases.RETIRED.format(variable=variable))


def _plan_pki(
    change: _passphrases.PassphraseChange, files: _passphrases.Files, *, directory: str
) -> list[AuthorityStep]:
    try:
        changed = change.convert_pki(files)
    except _passphrases.PassphraseError as error:
        raise _base.Refused(KEY_NOT_OPENED.format(directory=directory, error=error)) from error
    steps = []
    for name, content in changed.items():
        path = os.path.join(directory, name)
        if os.path.islink(path):
            raise _base.Refused(LINK.format(path=path))
        verb = "encrypt" if name in _authority.SECRET_FILES else "write"
        steps.append(AuthorityStep(f"{verb} {path}", partial(_local.write_private, path, content)))
    return steps


def _open_storage(arguments: Arguments, task_vars: dict[str, Any]) -> _state.State | None:
    """Return the state in the backup storage, if the cluster has one. Fail unless pki may be sent there."""
    topology = _cluster_topology.get_topology(task_vars)
    if not topology["remote"]:
        return None
    if topology["remote"]["problem"]:
        raise _base.Refused(topology["remote"]["problem"])
    if not _memory.read().checked:
        raise _base.Refused(NOT_CONFIRMED.format(directory=arguments.pki_directory))
    state = _remote_state.build_state(topology, arguments)
    return dataclasses.replace(state, other_passphrases=[*arguments.former_passphrases, arguments.pki_passphrase])


def _plan_renames(storage: _client.BackupStorage) -> list[AuthorityStep]:
    return [
        AuthorityStep(f"finish the upload of {name} to {storage.path}", partial(storage.finish_upload, name))
        for name in _state.find_half_replaced(storage.list_files())
    ]


def _record_change(directory: str) -> None:
    """Let the cluster know, so that no copy of pki from before this change begins a rotation."""
    changes = _passphrases.list_change_ids(_archive.read_directory(directory))
    with _memory.edit() as memory:
        recorded = memory.document.passphrases
        if changes and changes[-1] != recorded["change"]:
            status = _document.PassphraseStatus(number=recorded["number"] + 1, change=changes[-1])
            memory.document = dataclasses.replace(memory.document, passphrases=status)


def _read_stored_archives(storage: _client.BackupStorage) -> list[_Archive]:
    names = [name for name in storage.list_files() if _state.ARCHIVE_NAME.fullmatch(name)]
    contents = storage.read_directory(_state.ARCHIVE_DIRECTORY) if names else {}
    return [
        _Archive(f"{name} in {storage.path}", contents.get(name) or storage.read(name), partial(storage.write, name))
        for name in names
    ]


def _read_local_archives(archive_directory: str, task_vars: dict[str, Any]) -> list[_Archive]:
    """Return the archives of the playbook backup, and those of each pki that a fetch has replaced."""
    sources = task_vars.get("ansible_inventory_sources") or []
    backups = _snapshot_files.choose_safe_directory(archive_directory, sources=sources)
    if _folder_owners.claim_backups(backups, task_vars, apply=False):
        raise _base.Refused(SHARED_DIRECTORY.format(directory=backups, owners=_owner.FILE))
    replaced = os.path.join(_cluster_topology.get_topology(task_vars)["directory"], _state.REPLACED_DIRECTORY)
    paths: set[Path] = set()
    for directory in (archive_directory, backups, replaced):
        paths.update(path.resolve() for path in Path(directory).glob("*.pki.vault"))
    return [
        _Archive(path, _local.read(path) or b"", partial(_local.write_private, path))
        for path in sorted(map(str, paths))
    ]
