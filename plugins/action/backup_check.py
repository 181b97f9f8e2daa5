# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module backup_check. No host is contacted."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _encryption, _keys, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive, _generations
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _remote_state

NOT_CONFIRMED = (
    "Only the snapshot was saved, because no master has confirmed that {pki_directory} is complete and current. Older archives were kept, and no "
    "snapshot was sent. Run backup again when a master is reachable."
)
INCOMPLETE = (
    "Only the snapshot was saved, because {pki_directory} lacks {missing}. Older archives were kept, and no snapshot was sent. Bring that back from "
    "an archive. If the key of a CA is lost, replace the CA with the playbook rotate_ca."
)
NOT_FETCHED = (
    "The snapshot is only on an etcd member, because etcd_snapshot_destination is empty. It was not checked against the keys, and does not count "
    "as a backup."
)
LOCKED = (
    "The snapshot {snapshot} is not a usable backup: {archive} lacks the key {name}, which encrypts its {resources}. {problems}No snapshot was sent. Put "
    "that key into encryption/former.json of pki. If it is lost, delete or replace these objects. Then run backup again."
)
FOREIGN = "The snapshot has values that the provider {provider} encrypts. Its key {name} is not in pki, so keep that safe yourself."
NO_VOLUMES = "The backup does not contain the data of {number} PersistentVolume{s}. Back that up separately."
NOT_LATEST = "The snapshot {later} has a later time than the new one, so it counts as the latest. Correct the clock, or move that file away."


class ActionModule(_base.LocalAction):
    """Say what the backup is worth."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "archive": {"type": "path"},
        "own_encryption": {"type": "bool", "default": False},
        "passphrase": {"type": "str", "required": True, "no_log": True},
        "pki_directory": {"type": "path", "required": True},
        "pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "settings": {"type": "dict", "default": {}, "no_log": True},
        "snapshot": {"type": "path"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        saved = "snapshot" if arguments["snapshot"] else "none"
        if arguments["passphrase"] and not _memory.read().checked:
            return {"backup": saved, "problem": NOT_CONFIRMED.format(**arguments)}
        if arguments["passphrase"] and not arguments["archive"]:
            missing = ", ".join(_generations.missing(_archive.files_of(arguments["pki_directory"])))
            return {"backup": saved, "problem": INCOMPLETE.format(**arguments, missing=missing)}
        if self._task.check_mode:
            return {"backup": "none", "problem": ""}
        if not arguments["snapshot"]:
            return {"backup": "none", "problem": "", "warnings": [NOT_FETCHED]}
        if number := _count_volumes(Path(arguments["snapshot"])):
            self._display.display(NO_VOLUMES.format(number=number, s="s" * (number > 1)))
        topology = _cluster_topology.of(task_vars)
        try:
            warnings = list(_later_snapshot(Path(arguments["snapshot"]), remote=topology.get("remote") or {}))
            if not arguments["archive"]:
                return {"backup": "snapshot", "problem": "", "warnings": warnings}
            needs = _snapshot.needs(_snapshot.values(Path(arguments["snapshot"])))
            files = _saved_keys(arguments, topology)
        except (
            _archive.ArchiveError,
            _client.StorageError,
            _local.LocalError,
            _snapshot.SnapshotError,
            OSError,
        ) as error:
            raise _base.Refused(f"The backup was not recorded, because it could not be checked. {error}") from error
        search = _keys.find(
            needs, [_keys.Place(arguments["archive"], lambda: files)], passphrases=[arguments["pki_passphrase"]]
        )
        if lost := [
            need
            for need in search.missing
            if need.provider == _encryption.SECRETBOX and not arguments["own_encryption"]
        ]:
            details = {
                "name": lost[0].name,
                "resources": ", ".join(lost[0].resources),
                "problems": "".join(f"{one} " for one in search.problems),
            }
            return {"backup": "snapshot", "problem": LOCKED.format(**arguments, **details), "warnings": warnings}
        warnings += [FOREIGN.format(provider=need.provider, name=need.name) for need in search.missing]
        return {"backup": "whole", "problem": "", "warnings": warnings}


def _count_volumes(snapshot: Path) -> int:
    try:
        return sum(value.resource == "persistentvolumes" for value in _snapshot.values(snapshot))
    except _snapshot.SnapshotError:
        # Whether the backup counts is decided by the check of its keys.
        return 0


def _saved_keys(arguments: Mapping[str, Any], topology: Topology) -> dict[str, bytes]:
    """The files of the archive. Raises an error unless the remote has the same."""
    files = _archive.open_archive(_local.read(arguments["archive"]) or b"", arguments["passphrase"])
    if topology.get("remote") and (state := _remote_state.build_state(topology, arguments)).read_newest_keys() != files:
        raise _client.StorageError(
            f"{state.storage.path} has other CAs or keys than {arguments['archive']}. Run backup again."
        )
    return files


def _later_snapshot(snapshot: Path, *, remote: Mapping[str, Any]) -> Iterator[str]:
    later = max(
        [snapshot.name, remote.get("snapshot", ""), *filter(_snapshot_plan.NAME.fullmatch, os.listdir(snapshot.parent))]
    )
    if later != snapshot.name:
        yield NOT_LATEST.format(later=later)
