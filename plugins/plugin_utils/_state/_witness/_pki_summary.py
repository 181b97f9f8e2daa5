# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lists the CAs and keys in pki_directory by their IDs, without any secret."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
from collections.abc import Mapping, Sequence

from ....module_utils._pki import _model
from ..._common import _local
from ..._common._formats import _x509
from ..._settings._sizes import _initial_defaults
from .._pki import _authority, _pool_secrets, _rotation
from . import _host_report


@dataclasses.dataclass(frozen=True)
class PkiSummary:
    """The state of pki_directory. The keys of the mappings are the names of rotations, such as C(etcd).

    Attributes:
        directory: The path of the directory.
        ca_certificates: All certificates that each CA has had, as PEM. Missing CAs are left out.
        generations: The IDs of all CAs and keys in the directory, the newest first.
        trusted: The IDs of those that hosts should accept. The first encryption key is the one that encrypts.
        active: The ID of the one that signs or encrypts.
        outgoing: The IDs of the trusted ones that an unfinished rotation will drop.
        stages: For each unfinished rotation, its last C(stage) and the ID of its C(new) CA or key.
        signing_keys: The digests of the key that signs tokens, and of the former one.
        token_key: The digest of the key for the tokens of pools.
        lost: The IDs of the keys that were lost before the directory was rebuilt from the masters.
        scale: The content of scale.json.
    """

    directory: str = ""
    ca_certificates: Mapping[str, str] = dataclasses.field(default_factory=dict)
    generations: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    trusted: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    active: Mapping[str, str] = dataclasses.field(default_factory=dict)
    outgoing: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    stages: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    signing_keys: Sequence[str] = ()
    token_key: str = ""
    lost: Sequence[str] = dataclasses.field(default_factory=list)
    scale: str = ""


@dataclasses.dataclass(frozen=True)
class _KeyIds:
    """The IDs of one CA or key: all generations with the newest first, the active one, and those that it replaced."""

    generations: list[str]
    active: str
    former: list[str]


def summarize(store: _authority.AuthorityStore) -> PkiSummary:
    """Read a pki directory. A damaged file counts as missing, and is reported later by the task that needs it."""
    skip_damaged = contextlib.suppress(_authority.AuthorityError)
    ca_certificates = {}
    trusted = {}
    token_key = ""
    for name in filter(store.exists, _model.ALL_AUTHORITIES):
        with skip_damaged:
            ca_certificates[name] = _x509.dump_bundle(store.read_known(name))
            trusted[name] = _host_report.list_pem_ids(store.read_trusted(name))
    with skip_damaged:
        trusted[_rotation.SERVICE_ACCOUNT] = _host_report.list_pem_ids(store.read_service_account_public_keys())
    with skip_damaged:
        trusted[_rotation.ENCRYPTION] = [key["name"] for key in store.read_encryption_entries()]
    with skip_damaged:
        token_key = _pool_secrets.read_token_key_digest(store)

    lost = []
    with contextlib.suppress(_authority.AuthorityError, ValueError):
        lost = json.loads(store.read(_authority.LOST_IDS) or b"[]")
    scale = ""
    with skip_damaged:
        scale = _local.decode_text(store.read(_initial_defaults.FILE) or b"")

    unfinished = _rotation.read_unfinished(store)
    generations = dict(trusted)
    active = {}
    outgoing = {}
    for name, trusted_ids in trusted.items():
        if name in unfinished:
            # If a damaged file hides which one is old, each may be.
            outgoing[name] = trusted_ids
        with skip_damaged:
            key_ids = _read_ids(store, name)
            generations[name] = key_ids.generations
            active[name] = key_ids.active
            stage, outgoing[name] = _find_stage(key_ids, trusted_ids)
            if outgoing[name]:
                unfinished.setdefault(name, stage)

    if token_key:
        generations[_rotation.POOL_TOKENS] = _pool_secrets.list_token_key_digests(store)[::-1]

    stages = {}
    for name, stage in unfinished.items():
        ids = generations.get(name)
        stages[name] = {"stage": stage, "new": ids[0] if ids else ""}

    return PkiSummary(
        directory=store.directory,
        ca_certificates=ca_certificates,
        generations=generations,
        trusted=trusted,
        active=active,
        outgoing=outgoing,
        stages=stages,
        signing_keys=[hashlib.sha256(pem).hexdigest() for pem in store.read_signing_keys()],
        token_key=token_key,
        lost=lost,
        scale=scale,
    )


def _find_stage(ids: _KeyIds, trusted: Sequence[str]) -> tuple[str, list[str]]:
    """Return the last stage that the keys have passed, and the IDs that are still to be dropped.

    The keys decide, because rotation.json may be lost, and a stage is noted there before it changes them.
    """
    if ids.active and ids.generations[0] != ids.active and ids.generations[0] in trusted:
        return _rotation.ADD, [ids.active] if ids.active in trusted else []
    outgoing = [former for former in ids.former if former in trusted and former != ids.active]
    return _rotation.USE if outgoing else _rotation.DROP, outgoing


def _read_ids(store: _authority.AuthorityStore, name: str) -> _KeyIds:
    if name == _rotation.SERVICE_ACCOUNT:
        return _read_signing_key_ids(store)
    if name == _rotation.ENCRYPTION:
        return _read_encryption_key_ids(store)
    return _read_ca_ids(store, name)


def _read_ca_ids(store: _authority.AuthorityStore, name: str) -> _KeyIds:
    upcoming = store.read_certificates(f"{name}/{_authority.NEXT_CERTIFICATE}")[:1]
    former = store.read_certificates(f"{name}/{_authority.FORMER}")
    known = store.read_known(name)
    return _KeyIds(
        generations=[_x509.fingerprint(certificate) for certificate in (*upcoming, *known)],
        active=_x509.fingerprint(known[0]) if known else "",
        former=[_x509.fingerprint(certificate) for certificate in former],
    )


def _read_signing_key_ids(store: _authority.AuthorityStore) -> _KeyIds:
    files = (_authority.NEXT_SIGNING_KEY, _authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY)
    keys = [store.read_key(file) for file in files]
    upcoming, active, former = [_x509.hash_public_key(key.public_key()) if key else "" for key in keys]
    generations = [key_id for key_id in (upcoming, active, former) if key_id]
    return _KeyIds(generations, active, former=[former] if former else [])


def _read_encryption_key_ids(store: _authority.AuthorityStore) -> _KeyIds:
    current = store.read_encryption_entries()
    dropped = store.read_encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)
    newest_first = sorted(current + dropped, key=lambda entry: -entry["created"])
    former = [entry["name"] for entry in current[1:]]
    if _rotation.ENCRYPTION not in _rotation.read_unfinished(store):
        # A dropped key that was put back for a snapshot is in both files.
        dropped_names = {entry["name"] for entry in dropped}
        former = [name for name in former if name not in dropped_names]
    return _KeyIds(
        generations=[entry["name"] for entry in newest_first],
        active=current[0]["name"] if current else "",
        former=former,
    )
