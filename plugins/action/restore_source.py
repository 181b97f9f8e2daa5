# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module restore_source. It reads a snapshot and pki on the control node. No host is contacted."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils import _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import (
    _backups,
    _encryption,
    _keys,
    _objects,
    _restore_plan,
    _restore_report,
    _snapshot,
    _snapshot_files,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Pool, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _pool_secrets, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _value_checks

SIGNING_KEY_FLAGS = ("service-account-key-file", "service-account-signing-endpoint")
OWN_ENCRYPTION = (
    f"masters_api_server_flags sets {_value_checks.ENCRYPTION_FLAG}, "
    "so the run cannot check or change encrypted values. That file has to have these keys of the snapshot: {names}."
)


class ActionModule(_base.LocalAction):
    """Check that a snapshot can be restored with the current keys, and write the copy that fits them."""

    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        **_backups.ARGUMENT_SPEC,
        "api_server_flags": {"type": "dict", "default": {}},
        "controller_manager_flags": {"type": "dict", "default": {}},
        "encrypted_resources": {"type": "list", "elements": "str", "default": ["secrets"]},
        "lost_keys": {"type": "list", "elements": "str", "default": [], "no_log": False},
        "older_keys": {"type": "bool", "default": False, "no_log": False},
        "snapshot": {"type": "str", "required": True},
        "state": {"type": "str", "choices": ["checked", "prepared"], "default": "checked"},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        backups = _backups.BackupLocations.from_task(arguments, task_vars)
        path, facts = _find_valid_snapshot(backups, arguments["snapshot"])
        try:
            path_to_restore, notes = self._fit_snapshot(
                path, backups, arguments, _cluster_topology.get_topology(task_vars)
            )
        except (_snapshot.SnapshotError, _authority.AuthorityError, _x509.X509Error) as error:
            verb = "changed" if arguments["state"] == "checked" else "stopped"
            raise _base.Refused(f"Nothing was {verb}. {error}") from None

        if arguments["snapshot"] == _backups.LATEST:
            newest = backups.find_newest_local_snapshot()
            if newest and newest.name > path.name:
                notes.append(f"The control node has a newer snapshot than the backup storage: {newest}")
        return {
            "size": facts["size"],
            "sha256": facts["sha256"],
            "modified": facts["modified"],
            "path": str(path_to_restore),
            "notes": notes,
            "snapshot": str(path),
            "minimum_revision": _snapshot_plan.compute_minimum_revision(time.time()),
        }

    def _fit_snapshot(
        self, path: Path, backups: _backups.BackupLocations, arguments: Mapping[str, Any], topology: Topology
    ) -> tuple[Path, list[str]]:
        """Fit the snapshot to the current keys. Return the file to restore, and the notes for the user."""
        store = _authority.AuthorityStore(backups.pki_directory, backups.pki_passphrase)
        has_own_encryption = _value_checks.ENCRYPTION_FLAG in _go_flags.normalize(arguments["api_server_flags"])
        required_keys = _snapshot.list_required_keys(_snapshot.read_values(path))
        if has_own_encryption:
            search = _keys.KeySearch()
            pki_keys = []
            decryption_keys = None
        else:
            search = backups.find_keys(required_keys, snapshot=path)
            pki_keys = _read_encryption_keys(store)
            # Use those of pki too: one damaged value must not make the others of its key unreadable.
            decryption_keys = {key.name: key for key in pki_keys}
            decryption_keys.update(search.keys)
        current = _read_credentials(store, arguments, pki_keys=pki_keys, pools=topology["pools"])

        # The first pass writes nothing. It only collects what the copy would change.
        plan = _restore_plan.RestorePlan(current, decryption_keys)
        for value in _snapshot.read_values(path):
            plan.transform(value)
        _check_restorable(plan, search, arguments, topology)

        newer_in_snapshot = [
            *_find_newer_keys(backups.pki_directory, search, pki_keys),
            *_find_newer_cas(store, plan),
            *_find_newer_tokens(topology["pools"], plan),
        ]
        notes = _check_checkout_age(newer_in_snapshot, allow_older=arguments["older_keys"])
        notes.extend(_restore_report.describe_changes(plan, search))
        if has_own_encryption and required_keys:
            names = ", ".join(f"{key.name} ({key.provider})" for key in required_keys)
            notes.append(OWN_ENCRYPTION.format(names=names))
        if arguments["state"] == "checked" or not plan.has_changes or self._task.check_mode:
            return path, notes

        # Ansible deletes this directory at the end of the run.
        copy = _run_folder.path("restore.db")
        second_pass = _restore_plan.RestorePlan(current, decryption_keys)
        _snapshot.copy(path, copy, change=second_pass.transform)
        return copy, notes


def _find_valid_snapshot(backups: _backups.BackupLocations, name: str) -> tuple[Path, _snapshot_files.SnapshotFacts]:
    try:
        path = backups.find_snapshot(name)
        facts = _snapshot_files.read_facts(path)
        if facts["problem"]:
            raise _snapshot.SnapshotError(facts["problem"])
    except _snapshot.SnapshotError as error:
        usage = (
            f"Name a snapshot with -e restore_snapshot=PATH. The playbooks save them in {backups.snapshot_directory}."
        )
        raise _base.Refused(f"Nothing was changed. {error} {usage}") from None
    return path, facts


def _read_encryption_keys(store: _authority.AuthorityStore) -> list[_encryption.EncryptionKey]:
    """Read the keys that the masters get. The first one encrypts."""
    if not store.read(_authority.ENCRYPTION_KEYS):
        return []
    return [_encryption.EncryptionKey.from_entry(entry) for entry in store.read_encryption_entries()]


def _read_credentials(
    store: _authority.AuthorityStore,
    arguments: Mapping[str, Any],
    *,
    pki_keys: list[_encryption.EncryptionKey],
    pools: Mapping[str, Pool],
) -> _restore_plan.CurrentCredentials:
    """Read from pki which CAs, keys and tokens the cluster has after the restore."""
    has_token_key = store.read(_authority.TOKEN_KEY) is not None
    ca_bundle = "".join(store.read_chain(name) for name in _model.ALL_AUTHORITIES)

    api_flags = _go_flags.normalize(arguments["api_server_flags"])
    signing_keys = None
    if not any(flag in api_flags for flag in SIGNING_KEY_FLAGS):
        signing_keys = _tokens.compute_key_ids(store.read_service_account_public_keys())

    pool_tokens = {}
    if has_token_key:
        pool_tokens = {
            name: _pool_secrets.derive_token(store, name, pool["token_version"]) for name, pool in pools.items()
        }
    return _restore_plan.CurrentCredentials(
        key=pki_keys[0] if pki_keys else None,
        resources=arguments["encrypted_resources"],
        certificates=frozenset(_objects.find_certificates(ca_bundle.encode())),
        signing_keys=signing_keys,
        pool_tokens=pool_tokens,
    )


def _check_restorable(
    plan: _restore_plan.RestorePlan, search: _keys.KeySearch, arguments: Mapping[str, Any], topology: Topology
) -> None:
    """Raise an error if the snapshot has other networks than the inventory, or values that no key decrypts."""
    network_problem = _restore_report.explain_network_mismatch(
        plan,
        pods=topology["network"]["pods"],
        services=topology["network"]["services"],
        api_flags=_go_flags.normalize(arguments["api_server_flags"]),
        controller_flags=_go_flags.normalize(arguments["controller_manager_flags"]),
    )
    if network_problem:
        raise _snapshot.SnapshotError(network_problem)
    key_problem = _restore_report.explain_missing_keys(plan.unreadable, search, lost=arguments["lost_keys"])
    if key_problem:
        raise _snapshot.SnapshotError(key_problem)


def _check_checkout_age(reasons: list[str], *, allow_older: bool) -> list[str]:
    """Raise an error if these reasons show that the checkout is older than the snapshot. If allowed, return notes."""
    if reasons and not allow_older:
        raise _snapshot.SnapshotError(
            "This checkout is older than the snapshot, so CAs, keys or tokens that were dropped could return. "
            f"{' '.join(reasons)} Get the newest pki directory and inventory first. "
            "To use the older ones on purpose, add -e restore_older_keys=true"
        )
    return [f"This checkout is older than the snapshot. {reason}" for reason in reasons]


def _find_newer_keys(
    directory: str, search: _keys.KeySearch, pki_keys: list[_encryption.EncryptionKey]
) -> Iterator[str]:
    """Yield a sentence for each encryption key of the snapshot that is newer than all in pki."""
    newest_in_pki = max((key.created for key in pki_keys), default=-1.0)
    for name, key in search.keys.items():
        source = search.found_in[name]
        if key.created > newest_in_pki and source != directory:
            yield f"{directory} lacks the newer key {name}, which is in {source}."


def _find_newer_cas(store: _authority.AuthorityStore, plan: _restore_plan.RestorePlan) -> Iterator[str]:
    """Yield a sentence for each CA of the snapshot that is newer than all in pki."""
    pki_cas = store.read_known("kubernetes")
    if not pki_cas or not _objects.find_certificates(plan.root_bundle):
        return
    snapshot_cas = _x509.read_bundle(plan.root_bundle)
    # A snapshot from the middle of a rotation has a CA of pki too.
    if any(certificate in pki_cas for certificate in snapshot_cas):
        return
    newest_in_pki = max(certificate.not_valid_before_utc for certificate in pki_cas)
    for certificate in snapshot_cas:
        if certificate.not_valid_before_utc > newest_in_pki:
            yield f"{store.directory} lacks the newer CA {_x509.describe_subject(certificate)}."


def _find_newer_tokens(pools: Mapping[str, Pool], plan: _restore_plan.RestorePlan) -> Iterator[str]:
    """Yield a sentence for each pool that has a newer token in the snapshot than in the inventory."""
    for name, version in plan.token_versions.items():
        if name in pools and pools[name]["token_version"] < version:
            yield (
                f"The pool {name} has token_version {pools[name]['token_version']} in the inventory, "
                f"but {version} in the snapshot."
            )
