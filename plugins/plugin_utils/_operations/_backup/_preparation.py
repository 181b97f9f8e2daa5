# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether a snapshot can be restored, and fits it to the current keys.

The playbooks restore and drill both take this path. Add each refusal of a snapshot here, so that a drill finds it.
"""

from __future__ import annotations

import dataclasses
import functools
import hashlib
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ....module_utils import _go_flags
from ....module_utils._kubernetes import _tokens
from ....module_utils._pki import _model
from ..._common._facts._cluster_topology import Pool, Topology
from ..._common._formats import _x509
from ..._settings._variables import _value_checks
from ..._settings._versions._trial import OUTDATED_RECORD
from ..._state._pki import _authority, _pool_secrets
from . import _backups, _encryption, _keys, _objects, _progress, _restore_plan, _restore_report, _snapshot

SIGNING_KEY_FLAGS = ("service-account-key-file", "service-account-signing-endpoint")
OWN_ENCRYPTION = (
    f"masters_api_server_flags sets {_value_checks.ENCRYPTION_FLAG}, "
    "so the run cannot check or change encrypted values. That file has to have these keys of the snapshot: {names}."
)


ERRORS = (_snapshot.SnapshotError, _authority.AuthorityError, _x509.X509Error)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Settings(_backups.Settings):
    """The arguments of the steps that prepare a snapshot.

    Attributes:
        api_server_flags: those of the user. Keys that they name are not those of C(pki_directory).
        controller_manager_flags: those of the user. If they change who assigns the subnets of Nodes, these are not checked.
    """

    api_server_flags: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    controller_manager_flags: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    encrypted_resources: Sequence[str] = ("secrets",)


@dataclasses.dataclass(frozen=True)
class Overrides:
    """The refusals that the user overrides, as the arguments of the step restore_source. A drill has none."""

    lost_keys: Sequence[str] = ()
    older_keys: bool = False
    skip_damaged: bool = False


@dataclasses.dataclass(frozen=True)
class PreparedSnapshot:
    """A snapshot that can be restored.

    Attributes:
        path: the file to restore, which is the snapshot or its copy.
        notes: a sentence for each way in which the restored data differs from the snapshot.
        decrypted: the number of values that were decrypted.
    """

    path: Path
    notes: list[str]
    decrypted: int


@dataclasses.dataclass(frozen=True)
class SnapshotPreparer:
    """Prepares snapshots for the keys of a cluster. Its methods raise ERRORS."""

    backups: _backups.BackupLocations
    arguments: Settings = dataclasses.field(repr=False)
    topology: Topology
    display: Display
    overrides: Overrides = dataclasses.field(default_factory=Overrides)

    @property
    def has_own_encryption(self) -> bool:
        return _value_checks.ENCRYPTION_FLAG in _go_flags.normalize(self.arguments.api_server_flags)

    @functools.cached_property
    def _store(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(self.backups.pki_directory, self.backups.pki_passphrase)

    @functools.cached_property
    def _pki_keys(self) -> list[_encryption.EncryptionKey]:
        return [] if self.has_own_encryption else _read_encryption_keys(self._store)

    @functools.cached_property
    def _current(self) -> _restore_plan.CurrentCredentials:
        return _read_credentials(self._store, self.arguments, pki_keys=self._pki_keys, pools=self.topology["pools"])

    def hash_inputs(self) -> str:
        """Return a digest of the credentials and settings. While it stays the same, a prepared snapshot still fits."""
        credentials = dataclasses.asdict(self._current)
        credentials["certificates"] = sorted(self._current.certificates)
        settings = [
            self.arguments.api_server_flags,
            self.arguments.controller_manager_flags,
            self.arguments.encrypted_resources,
        ]
        network = self.topology["network"]
        inputs = [credentials, settings, network["pods"], network["services"], self.overrides]
        return hashlib.sha256(repr(inputs).encode()).hexdigest()

    def prepare(self, path: Path, *, copy: Path | None) -> PreparedSnapshot:
        """Check a snapshot. Each value is decrypted once, and encrypted at most once.

        Args:
            path: the snapshot. The caller has verified its checksum.
            copy: the file to write if a value has to change. With None, the snapshot is only checked.
        """
        progress = _progress.Progress(self.display.display, "Finding the keys of the snapshot")
        required_keys = _snapshot.list_required_keys(_snapshot.read_values(path, progress=progress))
        search = _keys.KeySearch()
        keys = None
        if not self.has_own_encryption:
            search = self.backups.find_keys(required_keys, snapshot=path)
            # Damaged samples must not make the other values of their key unreadable.
            keys = {**search.unproved, **search.keys}

        plan = _restore_plan.RestorePlan(self._current, keys, preview=copy is None)
        path_to_restore = self._transform_values(path, plan, copy=copy)
        self._check_networks(plan)
        self._check_values(plan, search)
        notes = self._check_checkout_age(plan, search)
        notes += self._check_version(plan)

        notes.extend(_restore_report.describe_changes(plan, search))
        if self.has_own_encryption and required_keys:
            names = ", ".join(f"{key.name} ({key.provider})" for key in required_keys)
            notes.append(OWN_ENCRYPTION.format(names=names))
        return PreparedSnapshot(path_to_restore, notes, decrypted=plan.decrypted.total())

    def _transform_values(self, path: Path, plan: _restore_plan.RestorePlan, *, copy: Path | None) -> Path:
        """Give each value to the plan. Return the copy if it was written, or else the snapshot."""
        if copy is None:
            progress = _progress.Progress(self.display.display, "Checking the objects of the snapshot")
            for value in _snapshot.read_values(path, progress=progress):
                plan.transform(value)
            return path
        progress = _progress.Progress(self.display.display, "Fitting the snapshot to the current keys")
        is_copied = _snapshot.copy_if_changed(path, copy, change=plan.transform, progress=progress)
        return copy if is_copied else path

    def _check_networks(self, plan: _restore_plan.RestorePlan) -> None:
        problem = _restore_report.explain_network_mismatch(
            plan,
            pods=self.topology["network"]["pods"],
            services=self.topology["network"]["services"],
            api_flags=_go_flags.normalize(self.arguments.api_server_flags),
            controller_flags=_go_flags.normalize(self.arguments.controller_manager_flags),
        )
        if problem:
            raise _snapshot.SnapshotError(problem)

    def _check_version(self, plan: _restore_plan.RestorePlan) -> list[str]:
        """Refuse a snapshot of a newer Kubernetes if it contradicts the record of a trial. Otherwise return a note."""
        if not plan.kubelet_versions:
            return []
        warning = _restore_report.describe_newer_version(plan, kubernetes=self.topology["versions"]["kubernetes"])
        if not warning:
            return []
        trial = self.topology.get("trial")
        if trial and trial["emulated"]:
            raise _snapshot.SnapshotError(f"{warning} The recorded trial has upgraded no kubelet. {OUTDATED_RECORD}")
        warning += (
            " Choose a snapshot from before the upgrade, or raise cluster_version."
            " If you have undone that upgrade, make a new backup."
        )
        # A drill shows no notes.
        self.display.warning(warning)
        return [warning]

    def _check_values(self, plan: _restore_plan.RestorePlan, search: _keys.KeySearch) -> None:
        """Raise an error if values cannot be read, unless the user has given them up."""
        lost_keys = self.overrides.lost_keys
        problems = [_restore_report.explain_missing_keys(plan.without_key, search, lost=lost_keys)]
        if not self.overrides.skip_damaged:
            problems.append(_restore_report.explain_damage(plan.list_damaged(except_keys=lost_keys)))
        if any(problems):
            raise _snapshot.SnapshotError("\n".join(filter(None, problems)))

    def _check_checkout_age(self, plan: _restore_plan.RestorePlan, search: _keys.KeySearch) -> list[str]:
        """Raise an error if the checkout is older than the snapshot. If the user allows that, return notes."""
        reasons = [
            *_find_newer_keys(self.backups.pki_directory, search, self._pki_keys),
            *_find_newer_cas(self._store, plan),
            *_find_newer_tokens(self.topology["pools"], plan),
        ]
        if reasons and not self.overrides.older_keys:
            raise _snapshot.SnapshotError(
                "This checkout is older than the snapshot, so CAs, keys or tokens that were dropped could return. "
                f"{' '.join(reasons)} Get the newest pki directory and inventory first. "
                "To use the older ones on purpose, run restore with -e restore_older_keys=true"
            )
        return [f"This checkout is older than the snapshot. {reason}" for reason in reasons]


def _read_encryption_keys(store: _authority.AuthorityStore) -> list[_encryption.EncryptionKey]:
    """Read the keys that the masters get. The first one encrypts."""
    if not store.read(_authority.ENCRYPTION_KEYS):
        return []
    return [_encryption.EncryptionKey.from_entry(entry) for entry in store.read_encryption_entries()]


def _read_credentials(
    store: _authority.AuthorityStore,
    arguments: Settings,
    *,
    pki_keys: list[_encryption.EncryptionKey],
    pools: Mapping[str, Pool],
) -> _restore_plan.CurrentCredentials:
    """Read from pki which CAs, keys and tokens the cluster has after the restore."""
    has_token_key = store.read(_authority.TOKEN_KEY) is not None
    ca_bundle = "".join(store.read_chain(name) for name in _model.ALL_AUTHORITIES)

    api_flags = _go_flags.normalize(arguments.api_server_flags)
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
        resources=arguments.encrypted_resources,
        certificates=frozenset(_objects.find_certificates(ca_bundle.encode())),
        signing_keys=signing_keys,
        pool_tokens=pool_tokens,
    )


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
