# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lists the CAs and keys in pki_directory by their IDs, without any secret."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
from collections.abc import Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _pool_secrets, _rotation, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _host_report


@dataclasses.dataclass(frozen=True)
class PkiSummary:
    """The state of pki_directory. The keys of the mappings are the names of rotations, such as C(etcd).

    Attributes:
        directory: The path of the directory.
        ca_certificates: All certificates that each CA has had, as PEM. Missing CAs are left out.
        generations: The IDs of all CAs and keys in the directory, the newest first.
        trusted: The IDs of those that hosts should accept. The first encryption key is the one that encrypts.
        stages: For each unfinished rotation, its last C(stage) and the ID of its C(new) CA or key.
        signing_keys: The digests of the key that signs tokens, and of the former one.
        token_key: The digest of the key for the tokens of pools.
    """

    directory: str = ""
    ca_certificates: Mapping[str, str] = dataclasses.field(default_factory=dict)
    generations: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    trusted: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    stages: Mapping[str, Mapping[str, str]] = dataclasses.field(default_factory=dict)
    signing_keys: Sequence[str] = ()
    token_key: str = ""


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

    generations = dict(trusted)
    for name in trusted:
        with skip_damaged:
            generations[name] = _list_generations(store, name)

    stages = {}
    for name, stage in _rotation.read_unfinished(store).items():
        ids = generations.get(name)
        stages[name] = {"stage": stage, "new": ids[0] if ids else ""}

    return PkiSummary(
        directory=store.directory,
        ca_certificates=ca_certificates,
        generations=generations,
        trusted=trusted,
        stages=stages,
        signing_keys=[hashlib.sha256(pem).hexdigest() for pem in store.read_signing_keys()],
        token_key=token_key,
    )


def _list_generations(store: _authority.AuthorityStore, name: str) -> list[str]:
    """Return the ID of each generation of a CA or key in the directory, the newest first."""
    if name == _rotation.SERVICE_ACCOUNT:
        files = (_authority.NEXT_SIGNING_KEY, _authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY)
        keys = [store.read_key(file) for file in files]
        return [_x509.hash_public_key(key.public_key()) for key in keys if key]
    if name == _rotation.ENCRYPTION:
        entries = [*store.read_encryption_entries(), *store.read_encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)]
        entries.sort(key=lambda entry: -entry["created"])
        return [entry["name"] for entry in entries]
    upcoming = store.read_certificates(f"{name}/{_authority.NEXT_CERTIFICATE}")[:1]
    return [_x509.fingerprint(certificate) for certificate in (*upcoming, *store.read_known(name))]
