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

TOKEN_KEY_FLAGS = ("service-account-key-file", "service-account-signing-endpoint")
OWN_ENCRYPTION = (
    f"masters_api_server_flags sets {_value_checks.ENCRYPTION_FLAG}, so the run cannot check or change encrypted values. That file has to have these "
    "keys of the snapshot: {names}."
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
        backups = _backups.Backups.of(arguments, task_vars)
        try:
            path = backups.snapshot(arguments["snapshot"])
            facts = _snapshot_files.facts(path)
            if facts["problem"]:
                raise _snapshot.SnapshotError(facts["problem"])
        except _snapshot.SnapshotError as error:
            usage = f"Name a snapshot with -e restore_snapshot=PATH. The playbooks save them in {backups.snapshot_directory}."
            raise _base.Refused(f"Nothing was changed. {error} {usage}") from None
        try:
            found = self._fit(path, backups, arguments, topology=_cluster_topology.of(task_vars))
        except (_snapshot.SnapshotError, _authority.AuthorityError, _x509.X509Error) as error:
            raise _base.Refused(
                f"Nothing was {'changed' if arguments['state'] == 'checked' else 'stopped'}. {error}"
            ) from None
        newest = backups.newest_local() if arguments["snapshot"] == _backups.LATEST else None
        if newest and newest.name > path.name:
            found["notes"].append(f"The control node has a newer snapshot than the backup storage: {newest}")
        del facts["problem"]
        return {**facts, **found, "snapshot": str(path), "minimum_revision": _snapshot_plan.revision_at(time.time())}

    def _fit(
        self, path: Path, backups: _backups.Backups, arguments: Mapping[str, Any], *, topology: Topology
    ) -> dict[str, Any]:
        pools, network = topology["pools"], topology["network"]
        store = _authority.AuthorityStore(backups.pki_directory, backups.pki_passphrase)
        is_own = _value_checks.ENCRYPTION_FLAG in _go_flags.normalize(arguments["api_server_flags"])
        needs = _snapshot.needs(_snapshot.values(path))
        search = backups.keys([] if is_own else needs, snapshot=path)
        own_keys = [] if is_own else _keys_of(store)
        current = _current(store, arguments, key=next(iter(own_keys), None), pools=pools)
        # Those of pki too: one damaged value must not make the others of its key unreadable.
        keys = None if is_own else {**{key.name: key for key in own_keys}, **search.keys}
        plan = _restore_plan.Plan(current, keys)
        for value in _snapshot.values(path):
            plan.content(value)
        flags = {
            "api_flags": _go_flags.normalize(arguments["api_server_flags"]),
            "controller_flags": _go_flags.normalize(arguments["controller_manager_flags"]),
        }
        if problem := _restore_report.other_networks(plan, pods=network["pods"], services=network["services"], **flags):
            raise _snapshot.SnapshotError(problem)
        if problem := _restore_report.missing_keys(plan.unreadable, search, lost=arguments["lost_keys"]):
            raise _snapshot.SnapshotError(problem)
        older = [
            *_older_keys(backups.pki_directory, search, own_keys),
            *_older_authority(store, plan),
            *_older_tokens(pools, plan),
        ]
        if older and not arguments["older_keys"]:
            raise _snapshot.SnapshotError(
                f"This checkout is older than the snapshot, so CAs, keys or tokens that were dropped could return. {' '.join(older)} Get the newest "
                "pki directory and inventory first. To use the older ones on purpose, add -e restore_older_keys=true"
            )
        notes = [
            *(f"This checkout is older than the snapshot. {reason}" for reason in older),
            *_restore_report.steps(plan, search),
        ]
        if is_own and needs:
            notes.append(OWN_ENCRYPTION.format(names=", ".join(f"{need.name} ({need.provider})" for need in needs)))
        if arguments["state"] == "checked" or not plan.changes or self._task.check_mode:
            return {"path": str(path), "notes": notes}
        # Ansible deletes this folder at the end of the run.
        copy = _run_folder.path("restore.db")
        _snapshot.copy(path, copy, change=_restore_plan.Plan(current, keys).content)
        return {"path": str(copy), "notes": notes}


def _keys_of(store: _authority.AuthorityStore) -> list[_encryption.Key]:
    """The keys that the masters get. The first one encrypts."""
    return (
        [_encryption.Key.of(entry) for entry in store.encryption_entries()]
        if store.read(_authority.ENCRYPTION_KEYS)
        else []
    )


def _current(
    store: _authority.AuthorityStore,
    arguments: Mapping[str, Any],
    *,
    key: _encryption.Key | None,
    pools: Mapping[str, Pool],
) -> _restore_plan.Current:
    has_own_signing_keys = any(flag in _go_flags.normalize(arguments["api_server_flags"]) for flag in TOKEN_KEY_FLAGS)
    has_tokens = store.read(_authority.TOKEN_KEY) is not None
    return _restore_plan.Current(
        key=key,
        resources=arguments["encrypted_resources"],
        certificates=frozenset(_objects.certificates("".join(map(store.chain, _model.ALL_AUTHORITIES)).encode())),
        signing_keys=None if has_own_signing_keys else _tokens.key_ids(store.service_account_trusted()),
        pool_tokens={
            name: _pool_secrets.token(store, name, pool["token_version"]) for name, pool in pools.items() if has_tokens
        },
    )


def _older_keys(directory: str, search: _keys.Search, own: list[_encryption.Key]) -> Iterator[str]:
    newest = max((key.created for key in own), default=-1.0)
    for name, key in search.keys.items():
        if key.created > newest and search.places[name] != directory:
            yield f"{directory} lacks the newer key {name}, which is in {search.places[name]}."


def _older_authority(store: _authority.AuthorityStore, plan: _restore_plan.Plan) -> Iterator[str]:
    """The CA of the snapshot is newer than all that pki has. In the middle of a rotation a snapshot has one of these too."""
    known = store.known("kubernetes")
    then = _x509.read_bundle(plan.root_bundle) if known and _objects.certificates(plan.root_bundle) else []
    for certificate in () if any(one in known for one in then) else then:
        if certificate.not_valid_before_utc > max(one.not_valid_before_utc for one in known):
            yield f"{store.directory} lacks the newer CA {_x509.subject_name(certificate)}."


def _older_tokens(pools: Mapping[str, Pool], plan: _restore_plan.Plan) -> Iterator[str]:
    for name, version in plan.token_versions.items():
        if name in pools and pools[name]["token_version"] < version:
            yield f"The pool {name} has token_version {pools[name]['token_version']} in the inventory, but {version} in the snapshot."
