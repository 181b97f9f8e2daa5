# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: fetches the state of a cluster from cluster_remote, before the inventory is read with it."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Remote, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _authority_check, _reader

SNAPSHOTS = "snapshots/"
GOES_ON = "{error} The run goes on with the CAs and records in {folder}."
UNUSED = "cluster_remote_settings has no effect without cluster_remote, such as BUCKET/production. This run sends no keys and no backups."


def snapshots(names: list[str]) -> list[str]:
    """The names of the snapshots among the files of a remote, the oldest first."""
    return [name for path in names if path.startswith(SNAPSHOTS) and _snapshot_plan.NAME.fullmatch(name := path.removeprefix(SNAPSHOTS))]


def state_of(topology: Topology, arguments: Mapping[str, Any]) -> _state.State:
    """The state for a task with the options C(passphrase), C(pki_directory), C(pki_passphrase) and C(settings)."""
    known: Remote = plain(topology["remote"])
    return _state.State(
        Path(topology["directory"]),
        Path(arguments["pki_directory"]).absolute(),
        _client.Remote(known["path"], arguments["settings"]),
        arguments["passphrase"],
        known["owner"],
        pki_passphrase=arguments["pki_passphrase"],
    )


def fetch(read: _reader.Read, *, folder: str) -> tuple[Remote, list[str], list[Problem]]:
    """Returns the field C(remote) of the topology, warnings and problems. Does nothing without a remote, or with invalid variables."""
    inventory, path = read.inventory, read.inventory.setting("cluster_remote")
    masters = sorted(inventory.groups.get("masters", ()))
    store = _authority_check.store_of(read.settings, folder=folder) if path and masters and not read.problems else None
    if store is None:
        return {}, [UNUSED] if not path and not read.problems and inventory.setting("cluster_remote_settings") else [], []
    passphrase = inventory.of(masters[0], "pki_archive_passphrase", inventory.of(masters[0], "pki_passphrase", ""))
    remote = _client.Remote(path, inventory.setting("cluster_remote_settings"))
    # A master that leaves still shows whose remote this is. What the run sends names only those that stay.
    owner, next_owner = (
        {"name": inventory.setting("cluster_name"), "masters": [inventory.connection(name) for name in names]}
        for names in (masters, inventory.masters or masters)
    )
    state = _state.State(
        Path(folder),
        Path(store.directory),
        remote,
        passphrase,
        owner,
        take_over=inventory.setting("cluster_remote_take_over"),
        pki_passphrase=inventory.of(masters[0], "pki_passphrase", ""),
        older_keys=inventory.of(masters[0], "restore_older_keys", default=False),
    )
    found: Remote = {"path": path, "owner": next_owner, "snapshot": "", "problem": "", "has_newer_keys": False}
    try:
        if not passphrase:
            raise _client.RemoteError(_state.NO_PASSPHRASE)
        try:
            problems, of_settings = remote.review()
            if problems:
                return {}, [], problems
            names, warnings = state.fetch()
        except _client.Unavailable as error:
            # A cluster has to be repaired also while its remote is down. Its hosts show whether the CAs are outdated.
            if not state.is_known():
                raise
            return {**found, "problem": str(error), "has_newer_keys": state.is_older()}, [GOES_ON.format(error=error, folder=folder)], []
    except (_archive.ArchiveError, _client.RemoteError, _local.LocalError, OSError) as error:
        remedy = "Correct this and run again, or leave the backup storage out of one run with -e cluster_remote=none"
        return {}, [], [Problem(place="cluster_remote", what=str(error).rstrip("."), remedy=remedy)]
    return {**found, "snapshot": max(snapshots(names), default=""), "has_newer_keys": state.is_older()}, [*of_settings, *warnings], []
