# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: fetches pki and the records from the backup storage, before a run reads them."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ....module_utils._problem import Problem
from ..._common import _local
from ..._common._arguments import LocalPath, Secret, SecretSettings
from ..._common._facts._cluster_topology import Remote, Topology
from ..._common._plain import to_plain
from ..._settings._model import Inventory
from ..._settings._variables import _reader
from .._pki import _archive, _authority, _ca_check
from . import _client, _options, _snapshots, _state, _uploads

MAX_MISDATED = 3
IGNORED = (
    "{file} in {remote} does not count as a backup, because no key in pki has encrypted it under this name. "
    "If a control node with an earlier version of this collection has sent it, update that one. "
    "Otherwise somebody else can write there: see docs/backup.md#the-key-of-the-bucket-has-leaked."
)
UNUSED = (
    "cluster_remote_settings has no effect without cluster_remote, such as BUCKET/production. "
    "This run sends no keys and no backups."
)
UNUSED_BY_MEMBERS = (
    "cluster_remote_member_settings has no effect without cluster_remote. "
    "If this run configures etcd members, they stop uploading snapshots until site runs with both."
)


class FetchResult(NamedTuple):
    """The field C(remote) of the topology, with the warnings and the problems of the fetch."""

    remote: Remote
    warnings: list[str]
    problems: list[Problem]


@dataclasses.dataclass(frozen=True, kw_only=True)
class Settings:
    """The arguments of all steps that open the state. C(passphrase) is that of the archives, and C(settings) are for rclone."""

    passphrase: Secret
    pki_directory: LocalPath
    pki_passphrase: Secret = ""
    settings: SecretSettings = dataclasses.field(default_factory=dict)


def build_state(topology: Topology, arguments: Settings) -> _state.State:
    remote: Remote = to_plain(topology["remote"])
    return _state.State(
        directory=Path(topology["directory"]),
        pki=Path(arguments.pki_directory).absolute(),
        storage=_client.BackupStorage(remote["path"], arguments.settings),
        passphrase=arguments.passphrase,
        owner=remote["owner"],
        pki_passphrase=arguments.pki_passphrase,
    )


def fetch(read: _reader.ParsedInventory, *, directory: str, other_passphrases: Sequence[str] = ()) -> FetchResult:
    """Update the directory of a cluster. Do nothing without a backup storage, or with invalid variables."""
    inventory = read.inventory
    path = inventory.get_setting("cluster_remote")
    member_settings = inventory.get_setting(_options.MEMBER_SETTINGS)
    if read.problems:
        return FetchResult({}, warnings=[], problems=[])
    if not path:
        warnings = [UNUSED] if inventory.get_setting("cluster_remote_settings") else []
        if member_settings:
            warnings.append(UNUSED_BY_MEMBERS)
        return FetchResult({}, warnings, problems=[])
    masters = sorted(inventory.groups.get("masters", ()))
    store = _ca_check.find_ca_store(read.settings, folder=directory) if masters else None
    if store is None:
        return FetchResult({}, warnings=[], problems=[])

    pki_passphrase = inventory.get_variable(masters[0], "pki_passphrase", "")
    state = _state.State(
        directory=Path(directory),
        pki=Path(store.directory),
        storage=_client.BackupStorage(path, inventory.get_setting("cluster_remote_settings")),
        passphrase=inventory.get_variable(masters[0], "pki_archive_passphrase", pki_passphrase),
        owner=_describe_owner(inventory, masters),
        take_over=inventory.get_setting("cluster_remote_take_over"),
        pki_passphrase=pki_passphrase,
        older_keys=inventory.get_variable(masters[0], "restore_older_keys", default=False),
        other_passphrases=other_passphrases,
    )
    # A master that leaves still shows whose storage this is. What the run sends names only those that stay.
    next_owner = _describe_owner(inventory, inventory.masters or masters)
    remote: Remote = {"path": path, "owner": next_owner, "snapshot": "", "problem": "", "has_newer_keys": False}
    if member_settings:
        remote["uploads"] = {}
    try:
        return _validate_and_fetch(state, remote, directory=directory, member_settings=member_settings)
    except (
        _archive.ArchiveError,
        _authority.AuthorityError,
        _client.StorageError,
        _local.LocalError,
        OSError,
    ) as error:
        remedy = "Correct this and run again, or leave the backup storage out of one run with -e cluster_remote=none"
        problem = Problem(place="cluster_remote", what=str(error).rstrip("."), remedy=remedy)
        return FetchResult({}, warnings=[], problems=[problem])


def _validate_and_fetch(
    state: _state.State, remote: Remote, *, directory: str, member_settings: Mapping[str, Any]
) -> FetchResult:
    """Contact the backup storage, and complete C(remote) with what it has."""
    if not state.passphrase:
        raise _client.StorageError(_state.NO_PASSPHRASE)
    try:
        problems, settings_warnings = state.storage.validate()
        if member_settings and not problems:
            problems = _uploads.check_settings(member_settings, state.storage)
        if problems:
            return FetchResult({}, warnings=[], problems=problems)
        names, fetch_warnings = state.fetch()
    except _client.Unavailable as error:
        if not state.is_known():
            raise
        if member_settings:
            # The members of a copy may reach the storage that this control node does not.
            state.check_last_owner()
        # A cluster has to be repaired also while its storage is down. Its hosts show whether the CAs are outdated.
        remote["problem"] = str(error)
        warnings = [f"{error} The run goes on with the CAs and records in {directory}."]
    else:
        store = _snapshots.SnapshotStore(state.storage, state.read_snapshot_keys())
        warnings = settings_warnings + fetch_warnings + _read_latest(store, names, remote)
        if member_settings:
            warnings += _read_uploads(store, remote)
    remote["has_newer_keys"] = state.is_older()
    return FetchResult(remote, warnings, problems=[])


def _read_latest(store: _snapshots.SnapshotStore, files: list[str], remote: Remote) -> list[str]:
    """Complete C(remote) with the latest snapshot of the playbook backup, and return warnings."""
    latest = _snapshots.find_latest(_snapshots.identify(files, store.generations))
    if latest is None:
        return []
    remote["snapshot"] = latest.base_name
    ignored = _snapshots.find_ignored(files, latest=latest)
    return [IGNORED.format(file=ignored[-1], remote=store.storage.path)] if ignored else []


def _read_uploads(store: _snapshots.SnapshotStore, remote: Remote) -> list[str]:
    """Complete C(remote) with the uploads of the members, and return warnings. Their files never stop a run."""
    try:
        uploads = _uploads.list_uploads(store)
    except _client.StorageError as error:
        return [f"The uploads of the members cannot be listed. {error}"]
    remote["uploads"] = _uploads.find_newest_files(uploads)
    remote["misdated_uploads"] = [upload.name for upload in uploads if upload.is_misdated][:MAX_MISDATED]
    return []


def _describe_owner(inventory: Inventory, masters: Iterable[str]) -> dict[str, Any]:
    return {
        "name": inventory.get_setting("cluster_name"),
        "masters": [inventory.get_connection(name) for name in masters],
    }
