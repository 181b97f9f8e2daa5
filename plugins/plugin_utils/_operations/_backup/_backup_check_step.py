# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to check that the saved keys of a backup decrypt its snapshot.

It decrypts one value for each key that the snapshot needs. It uses the archive and not C(pki_directory), because a
backup has to work without that. Check mode has no snapshot, so it only checks that masters have confirmed the keys.
"""

from __future__ import annotations

import dataclasses
import json
import os
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils._etcd import _snapshot_plan
from ....module_utils._pki import _model
from ....module_utils._problem import show_name
from ..._action import _base
from ..._common import _local
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._state._pki import _archive, _authority, _generations
from ..._state._records import _memory
from ..._state._remote import _client, _remote_state
from . import _encryption, _keys, _snapshot

NO_PASSPHRASE = (
    "The backup is incomplete: it has no CAs and keys, because they are never saved without a passphrase. "
    "Without them, nobody can read the Secrets in the snapshot. "
    "Set pki_archive_passphrase, and run backup again. See docs/backup.md#make-a-backup."
)
NOT_CONFIRMED = (
    "Only the snapshot was saved, because no master has confirmed that {pki_directory} is complete and current. "
    "Older archives were kept, and no snapshot was sent. Run backup again when a master is reachable."
)
INCOMPLETE = (
    "Only the snapshot was saved, because {pki_directory} lacks {missing}. "
    "Older archives were kept, and no snapshot was sent. Restore that from an archive. "
    "If the key of a CA is lost, replace the CA with the playbook rotate_ca."
)
NOT_FETCHED = (
    "The snapshot is only on an etcd member, because etcd_snapshot_destination is empty. "
    "It was not checked against the keys, and does not count as a backup."
)
MISSING_KEY = (
    "The snapshot {snapshot} is not a usable backup: {archive} lacks the key {name}, which encrypts its {resources}. "
    "{problems}No snapshot was sent. Put that key into encryption/former.json of pki. "
    "If it is lost, delete or replace these objects. Then run backup again."
)
EXTERNAL_KEYS = (
    "The backup is incomplete: a restore also needs {keys}. No archive can have these keys. "
    "Make sure that you still have them after the loss of all hosts and of the control node. "
    "Then confirm that in the inventory, and run backup again: pki_archive_external_keys: {names}"
)
NO_VOLUMES = "The backup does not contain the data of {number} PersistentVolume{s}. Back that up separately: see docs/volumes.md#install-velero."
NOT_LATEST = (
    "The snapshot {later} has a later time than the new one, so it counts as the latest. "
    "Correct the clock, or move that file away."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_remote_state.Settings):
    """The arguments of the task.

    Attributes:
        external_keys: the keys outside of the archive that the user keeps, as in C(pki_archive_external_keys).
        own_encryption: whether the API servers have an encryption configuration of the user. A key that the archive
            lacks then has to be in C(external_keys).
    """

    archive: LocalPath = ""
    external_keys: Sequence[str] = ()
    own_encryption: bool = False
    snapshot: LocalPath = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    problem = _explain_missing_archive(arguments)
    if problem:
        saved = "snapshot" if arguments.snapshot else "none"
        return {"backup": saved, "fits": False, "problem": problem}
    if task.check_mode:
        signed = _list_signer_keys(_archive.read_directory(arguments.pki_directory))
        return {"backup": "none", "fits": True, "problem": _explain_external_keys(signed, arguments)}
    if not arguments.snapshot:
        return {"backup": "none", "fits": False, "problem": "", "warnings": [NOT_FETCHED]}

    snapshot = Path(arguments.snapshot)
    volumes = _count_volumes(snapshot)
    if volumes:
        plural = "s" if volumes > 1 else ""
        task.display.display(NO_VOLUMES.format(number=volumes, s=plural))
    result = _check_backup(snapshot, arguments, _cluster_topology.get_topology(task.variables))
    return {**result, "has_volumes": volumes > 0}


def _explain_missing_archive(arguments: Arguments) -> str:
    """Explain why the keys were not saved. Return an empty string if they were."""
    if not arguments.passphrase:
        return NO_PASSPHRASE
    pki_directory = arguments.pki_directory
    if not _memory.read().checked:
        return NOT_CONFIRMED.format(pki_directory=pki_directory)
    if not arguments.archive:
        missing = _generations.find_missing_files(_archive.read_directory(pki_directory))
        return INCOMPLETE.format(pki_directory=pki_directory, missing=", ".join(missing))
    return ""


def _check_backup(snapshot: Path, arguments: Arguments, topology: Topology) -> dict[str, Any]:
    """Decrypt a value of the snapshot with each key from the archive. Return the result of the task."""
    try:
        warnings = _check_is_latest(snapshot, topology)
        required_keys = _snapshot.list_required_keys(_snapshot.read_values(snapshot))
        files = _read_saved_archive(arguments, topology)
    except (_archive.ArchiveError, _client.StorageError, _local.LocalError, _snapshot.SnapshotError, OSError) as error:
        raise _base.Refused(f"The backup was not recorded, because it could not be checked. {error}") from error

    archive = _keys.KeySource(arguments.archive, lambda: files)
    search = _keys.find_keys(required_keys, [archive], passphrases=[arguments.pki_passphrase])
    lost_keys = [key for key in search.missing if key.provider == _encryption.SECRETBOX]
    if lost_keys and not arguments.own_encryption:
        message = MISSING_KEY.format(
            snapshot=arguments.snapshot,
            archive=arguments.archive,
            name=lost_keys[0].name,
            resources=", ".join(lost_keys[0].resources),
            problems="".join(f"{problem} " for problem in search.problems),
        )
        return {"backup": "snapshot", "fits": False, "problem": message, "warnings": warnings}

    external_keys = _list_signer_keys(files)
    for key in search.missing:
        external_keys[key.name] = f"the key {show_name(key.name)} of the encryption provider {show_name(key.provider)}"
    problem = _explain_external_keys(external_keys, arguments)
    return {"backup": "snapshot" if problem else "whole", "fits": True, "problem": problem, "warnings": warnings}


def _list_signer_keys(files: Mapping[str, bytes]) -> dict[str, str]:
    """Describe the key of each CA that only an external signer has, by the name of the CA."""
    return {
        name: f"the external signer of the CA {name}"
        for name in _model.ALL_AUTHORITIES
        if f"{name}/{_authority.EXTERNAL_SIGNER}" in files and f"{name}/{_authority.KEY}" not in files
    }


def _explain_external_keys(descriptions: Mapping[str, str], arguments: Arguments) -> str:
    """Name the keys outside of the archive that the user has not confirmed to keep. Empty if there are none."""
    unconfirmed = [name for name in descriptions if name not in arguments.external_keys]
    if not unconfirmed:
        return ""
    return EXTERNAL_KEYS.format(
        keys=", ".join(descriptions[name] for name in unconfirmed),
        names=json.dumps([*arguments.external_keys, *unconfirmed]),
    )


def _count_volumes(snapshot: Path) -> int:
    try:
        return sum(value.resource == "persistentvolumes" for value in _snapshot.read_values(snapshot))
    except _snapshot.SnapshotError:
        # Whether the backup counts is decided by the check of its keys.
        return 0


def _read_saved_archive(arguments: Arguments, topology: Topology) -> dict[str, bytes]:
    """Return the files of the archive. Raise an error if the backup storage has other ones."""
    content = _local.read(arguments.archive) or b""
    files = _archive.open_archive(content, arguments.passphrase)
    if topology.get("remote"):
        state = _remote_state.build_state(topology, arguments)
        if state.read_newest_keys() != files:
            raise _client.StorageError(
                f"{state.storage.path} has other CAs or keys than {arguments.archive}. Run backup again."
            )
    return files


def _check_is_latest(snapshot: Path, topology: Topology) -> list[str]:
    """Return a warning if the name of another snapshot, here or in the backup storage, has a later time."""
    names = [name for name in os.listdir(snapshot.parent) if _snapshot_plan.SNAPSHOT_NAME.fullmatch(name)]
    storage = topology.get("remote")
    if storage:
        names.append(storage.get("snapshot", ""))
    latest = max(names, default="")
    if latest > snapshot.name:
        return [NOT_LATEST.format(later=latest)]
    return []
