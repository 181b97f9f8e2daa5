# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks that an archive has the CAs and keys with which new hosts are built after a disaster."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509


class _Archived(_authority.AuthorityStore):
    """The files of an archive. They stay in memory."""

    def __init__(self, files: _keys.Files, passphrase: str) -> None:
        super().__init__("", passphrase)
        self._files = files

    def path(self, name: str) -> str:
        return name

    def read(self, name: str) -> Optional[bytes]:
        return self._files.get(name)


def authorities(current: _authority.AuthorityStore) -> list[str]:
    """The CAs that a cluster has."""
    return [name for name in _model.ALL_AUTHORITIES if name in _model.AUTHORITIES or current.exists(name)]


def problems(files: _keys.Files, *, current: _authority.AuthorityStore, passphrase: str) -> list[str]:
    """What a restore would miss in the files of an archive, a sentence each.

    Args:
        files: of the archive.
        current: the folder pki. It only tells which CAs the hosts trust.
        passphrase: of the keys in these files.
    """
    signing = [name for name in authorities(current) if f"{name}/{_authority.PROGRAM}" not in files]
    needed = [
        *(f"{name}/{_authority.CERTIFICATE}" for name in authorities(current)),
        *(f"{name}/{_authority.KEY}" for name in signing),
        _authority.SIGNING_KEY,
        _authority.ENCRYPTION_KEYS,
        *([_authority.TOKEN_KEY] if current.read(_authority.TOKEN_KEY) else []),
    ]
    if missing := [name for name in needed if name not in files]:
        return [f"It lacks {', '.join(missing)}."]
    archived = _Archived(files, passphrase)
    try:
        for name in signing:
            archived.signer(name)
        archived.service_account_key()
        archived.encryption_keys()
        return list(_outdated(archived, current))
    except _authority.AuthorityError as error:
        return [str(error)]


def _outdated(archived: _authority.AuthorityStore, current: _authority.AuthorityStore) -> Iterator[str]:
    """A restore refuses the workers that have survived, if another CA has signed their certificates."""
    for name in authorities(current):
        issuer = current.issuer(name)
        if issuer and issuer.fingerprint not in map(_x509.fingerprint, archived.known(name)):
            yield f"Its CA {name} is not the one that the cluster has now."
