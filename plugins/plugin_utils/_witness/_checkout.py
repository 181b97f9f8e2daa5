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
        stages: as C(_rotation.progress) returns them.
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
    authorities, trusted, signing, token_key = {}, {}, [], ""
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
        for name in (_authority.SIGNING_KEY, _authority.FORMER_SIGNING_KEY):
            if (key := store.read_key(name)) is None:
                break
            signing.append(hashlib.sha256(_x509.private_pem(key)).hexdigest())
    with ignoring:
        token_key = _pool_secrets.token_key(store)
    generations = dict(trusted)
    for name in trusted:
        with ignoring:
            generations[name] = _rotation.identities(store, name)
    stages = {
        name: {"stage": stage, "new": next(iter(generations.get(name, ())), "")} for name, stage in _rotation.unfinished(store).items()
    }
    return Keys(store.directory, authorities, generations, trusted, stages, signing, token_key)
