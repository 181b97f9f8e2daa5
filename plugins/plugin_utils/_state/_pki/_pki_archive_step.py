# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to back up the CAs and keys of the control node in an encrypted archive.

The archive is a compressed tar archive in the format of ansible-vault, and also has the records. It is read back before
older ones are deleted. A directory that is older than the newest archive is refused, unless masters have confirmed it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ....module_utils import _diff
from ..._action import _base
from ..._common import _git, _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._formats import _x509
from ..._operations._backup import _snapshot_files, _snapshot_origin
from .._records import _files, _memory
from . import _archive, _authority, _folder_owners, _generations, _passphrases, _snapshot_keys

INCOMPLETE = (
    "{path} is not a usable backup, because pki lacks {missing}. No archive was deleted. "
    "Restore the files, and run the playbook backup."
)
NOT_OPENED = (
    "{folder} has old archives that this passphrase does not open: {names}. "
    "They are kept, because they may have the only keys of a snapshot. "
    "Run the playbook rotate_passphrases on this control node, or delete them when you no longer keep a snapshot of their time."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        passphrase: encrypts the archive. If it is empty, nothing is saved, which the step backup_check reports.
        confirmed_only: whether to save nothing unless the directory is complete, and masters have confirmed in this run
            that it is current.
        keep: how many archives to keep in the directory of C(path). Only files that are named after a time in UTC are
            deleted, such as C(20261121T120000Z.pki.vault). C(0) keeps all. An older archive stays if it has keys that
            no other one has, if it cannot be opened, or if the directory is incomplete.
        snapshot: a snapshot of the cluster. Archives from before this cluster was built are never deleted.
    """

    passphrase: Secret
    path: LocalPath
    pki_directory: LocalPath
    confirmed_only: bool = False
    keep: int = 0
    pki_passphrase: Secret = ""
    snapshot: LocalPath | None = None


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    directory, name = os.path.split(os.path.abspath(arguments.path))
    # The archive stays beside the snapshot.
    sources = task.variables.get("ansible_inventory_sources") or []
    path = os.path.join(_snapshot_files.choose_safe_directory(directory, sources=sources), name)
    if not arguments.passphrase:
        return {"changed": False, "plan": [], "removed": []}
    try:
        if arguments.confirmed_only and not _is_confirmed(arguments.pki_directory):
            return {"changed": False, "plan": [], "removed": []}
        sharing_warnings = _folder_owners.claim_backups(
            os.path.dirname(path), task.variables, apply=not task.check_mode
        )
        if sharing_warnings:
            arguments = dataclasses.replace(arguments, keep=0)
        key_steps = _create_snapshot_keys(task, arguments)
        result = _save(task, path, arguments, records=_read_records(task.variables))
        result["plan"] = key_steps + result["plan"]
    except (_archive.ArchiveError, _authority.AuthorityError, _local.LocalError, OSError) as error:
        return {
            "failed": True,
            "msg": f"Saving {arguments.pki_directory} in {path} failed: {error} No archive was deleted.",
        }
    warnings = sharing_warnings + result.pop("warnings", [])
    result.update(path=path, diff=_diff.format_plan(result["plan"]))
    if warnings:
        result["warnings"] = warnings
    return result


def _create_snapshot_keys(task: _base.Action, arguments: Arguments) -> list[str]:
    """Create the keys with which the playbook backup sends its snapshot, if they are missing. Return the plan."""
    topology = _cluster_topology.find_topology(task.variables)
    remote = topology.get("remote", {}) if topology else {}
    sends_snapshot = arguments.confirmed_only and remote and not remote["problem"]
    directory = arguments.pki_directory
    if not sends_snapshot or _snapshot_keys.read(directory, arguments.pki_passphrase):
        return []
    if not task.check_mode:
        _snapshot_keys.add_generation(directory, arguments.pki_passphrase)
    return [f"make {os.path.join(directory, _authority.SNAPSHOT_KEYS)}"]


def _save(task: _base.Action, path: str, arguments: Arguments, *, records: Mapping[str, str]) -> dict[str, Any]:
    files = _read_pki(arguments.pki_directory, arguments.passphrase)
    is_saved = os.path.lexists(path)
    if is_saved and _read_archive(path, arguments.passphrase) != files:
        raise _archive.ArchiveError("There is another archive of that name. Choose another name.")

    directory, new_name = os.path.split(path)
    archives = _read_archives(directory, arguments.passphrase)
    missing = _generations.find_missing_files(files)
    expired = []
    warnings = []
    if missing:
        warnings.append(INCOMPLETE.format(path=path, missing=", ".join(missing)))
    else:
        names = _list_names(directory)
        if arguments.snapshot:
            names = _snapshot_origin.exclude_former_clusters(names, snapshot=Path(arguments.snapshot))
        expired = _archive.select_expired({*names, new_name}, arguments.keep, new=new_name)
        unreadable = [name for name in expired if name not in archives]
        if unreadable:
            warnings.append(NOT_OPENED.format(folder=directory, names=", ".join(unreadable)))

    pki_passphrase = arguments.pki_passphrase
    # Only masters can show that the cluster has returned to older keys.
    if archives and not _memory.read().checked:
        newest = max(archives)
        _refuse_older(files, archives[newest], name=newest, pki_passphrase=pki_passphrase)

    to_delete = _archive.select_deletable({**archives, new_name: files}, among=expired, pki_passphrase=pki_passphrase)
    if not task.check_mode:
        if not is_saved:
            _write(path, files, passphrase=arguments.passphrase, records=records)
        for name in to_delete:
            os.unlink(os.path.join(directory, name))
    plan = [] if is_saved else [f"save {len(files)} files in {path}"]
    plan += [f"delete {name}" for name in to_delete]
    return {"changed": bool(plan), "plan": plan, "removed": to_delete, "warnings": warnings}


def _write(path: str, files: dict[str, bytes], *, passphrase: str, records: Mapping[str, str]) -> None:
    _snapshot_files.make_directory(os.path.dirname(path))
    _git.ignore_file(path)
    _local.write_private(path, _archive.create_archive(files, passphrase, records=records))
    if _read_archive(path, passphrase) != files:
        os.unlink(path)
        raise _archive.ArchiveError("The new archive was damaged, so it was deleted. Check the disk.")


def _read_records(task_vars: Mapping[str, Any]) -> dict[str, str]:
    topology = _cluster_topology.find_topology(task_vars)
    return _files.read_all(topology["directory"]) if topology else {}


def _read_pki(directory: str, passphrase: str) -> dict[str, bytes]:
    """Return the files of pki. Fail if they cannot be saved with this passphrase."""
    if not _x509.HAS_LIBRARY:
        raise _archive.ArchiveError(_x509.MISSING_LIBRARY)
    files = _archive.read_directory(directory)
    if not files:
        raise _archive.ArchiveError("The directory is empty. Run site first, or correct pki_directory.")
    if _passphrases.is_retired(passphrase, files):
        raise _archive.ArchiveError(_passphrases.ARCHIVE_RETIRED)
    return files


def _is_confirmed(directory: str) -> bool:
    """Return whether masters have confirmed the directory, and it is complete.

    Masters do not have the keys of the CAs, so they cannot tell that one is missing.
    """
    return _memory.read().checked and not _generations.find_missing_files(_archive.read_directory(directory))


def _refuse_older(files: dict[str, bytes], newest: dict[str, bytes], *, name: str, pki_passphrase: str) -> None:
    local = _generations.read_generations(files, pki_passphrase)
    archived = _generations.read_generations(newest, pki_passphrase)
    reasons = _generations.find_outdated(local, archived)
    if reasons:
        raise _archive.ArchiveError(
            f"The directory is older than the archive {name}: {', '.join(reasons)}. "
            "Get the current one, or run the playbook backup, which asks the masters."
        )


def _read_archives(directory: str, passphrase: str) -> dict[str, dict[str, bytes]]:
    """Return the files of each archive that can be opened."""
    archives = {}
    for name in _list_names(directory):
        if _archive.NAME_PATTERN.fullmatch(name):
            with contextlib.suppress(_archive.ArchiveError, _local.LocalError):
                archives[name] = _read_archive(os.path.join(directory, name), passphrase)
    return archives


def _read_archive(path: str, passphrase: str) -> dict[str, bytes]:
    return _archive.open_archive(_local.read(path) or b"", passphrase)


def _list_names(directory: str) -> list[str]:
    return os.listdir(directory) if os.path.isdir(directory) else []
