# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which CAs and keys pki_directory has. It tells them by IDs, so it has no secrets."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _pool_secrets, _rotation, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _testimony


@dataclasses.dataclass(frozen=True)
class Keys:
    """The state of pki_directory. The mappings are by the name of a rotation.

    Attributes:
        directory: its path.
        authorities: all certificates that each CA has had, as PEM. Missing CAs are left out.
        generations: the IDs of all CAs and keys that it has, the newest first.
        trusted: those that hosts are to accept. The first encryption key encrypts.
        stages: for each unfinished rotation its last C(stage), and the ID of its C(new) CA or key.
        signing: digests of the key that signs tokens, and of the former one.
        token_key: digest of the key for the tokens of pools.
    """

    directory: str = ""
    authorities: Mapping[str, str] = dataclasses.field(default_factory=dict)
    generations: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    trusted: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    stages: Mapping[str, Mapping[str, Any]] = dataclasses.field(default_factory=dict)
    signing: Sequence[str] = ()
    token_key: str = ""


def keys(store: _authority.AuthorityStore) -> Keys:
    """Read a directory. A damaged file counts as missing. The task that needs it reports it."""
    authorities, trusted, token_key = {}, {}, ""
    ignoring = contextlib.suppress(_authority.AuthorityError)
    for name in filter(store.exists, _model.ALL_AUTHORITIES):
        with ignoring:
            authorities[name] = _x509.bundle_pem(store.known(name))
            trusted[name] = list(_testimony.identities(store.trusted(name)))
    with ignoring:
        trusted[_rotation.SERVICE_ACCOUNT] = list(_testimony.identities(store.service_account_trusted()))
    with ignoring:
        trusted[_rotation.ENCRYPTION] = [key["name"] for key in store.encryption_entries()]
    with ignoring:
        token_key = _pool_secrets.token_key(store)
    generations = dict(trusted)
    for name in trusted:
        with ignoring:
            generations[name] = _generations(store, name)
    stages = {
        name: {"stage": stage, "new": next(iter(generations.get(name, ())), "")} for name, stage in _rotation.unfinished(store).items()
    }
    signing = [hashlib.sha256(pem).hexdigest() for pem in store.readable_signing_keys()]
    return Keys(store.directory, authorities, generations, trusted, stages, signing, token_key)


def _generations(store: _authority.AuthorityStore, name: str) -> list[str]:
    """The ID of each generation of an authority or key that the directory has, the newest first."""
    if name == _rotation.SERVICE_ACCOUNT:
        keys = map(store.read_key, (_authority.NEXT_SIGNING_KEY, _authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY))
        return [_x509.public_digest(key.public_key()) for key in keys if key]
    if name == _rotation.ENCRYPTION:
        entries = [*store.encryption_entries(), *store.encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)]
        return [key["name"] for key in sorted(entries, key=lambda key: -key["created"])]
    return [_x509.fingerprint(entry) for entry in (*store.certificates(f"{name}/{_authority.NEXT_CERTIFICATE}")[:1], *store.known(name))]
