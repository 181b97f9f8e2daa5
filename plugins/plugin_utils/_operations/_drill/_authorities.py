# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks that an archive has the CAs and keys to build new hosts after a disaster."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Optional

from ....module_utils._pki import _model
from ..._common._formats import _x509
from ..._state._pki import _authority
from .._backup import _keys


class _ArchiveStore(_authority.AuthorityStore):
    """A store of CAs that reads the files of an archive. They stay in memory."""

    def __init__(self, files: _keys.PkiFiles, passphrase: str) -> None:
        super().__init__("", passphrase)
        self._files = files

    def path(self, name: str) -> str:
        return name

    def read(self, name: str) -> Optional[bytes]:
        return self._files.get(name)


def list_cas(current: _authority.AuthorityStore) -> list[str]:
    """List the CAs that a cluster has."""
    return [name for name in _model.ALL_AUTHORITIES if name in _model.AUTHORITIES or current.exists(name)]


def find_archive_problems(files: _keys.PkiFiles, *, current: _authority.AuthorityStore, passphrase: str) -> list[str]:
    """Return a sentence for everything that a restore would miss in an archive.

    Args:
        files: the files of the archive.
        current: the directory pki. It only tells which CAs the hosts trust.
        passphrase: the passphrase of the keys in these files.
    """
    ca_names = list_cas(current)
    # A CA with an external signer has no key file.
    cas_with_key = [name for name in ca_names if f"{name}/{_authority.EXTERNAL_SIGNER}" not in files]

    required_files = [f"{name}/{_authority.CERTIFICATE}" for name in ca_names]
    required_files += [f"{name}/{_authority.KEY}" for name in cas_with_key]
    required_files += [_authority.SIGNING_KEY, _authority.ENCRYPTION_KEYS]
    if current.read(_authority.TOKEN_KEY):
        required_files.append(_authority.TOKEN_KEY)
    missing = [name for name in required_files if name not in files]
    if missing:
        return [f"It lacks {', '.join(missing)}."]

    archived = _ArchiveStore(files, passphrase)
    try:
        # Load each key, to find those that are damaged or have another passphrase.
        for name in cas_with_key:
            archived.load_signer(name)
        archived.read_service_account_key()
        archived.read_encryption_keys()
        return list(_find_outdated_cas(archived, current))
    except _authority.AuthorityError as error:
        return [str(error)]


def _find_outdated_cas(archived: _authority.AuthorityStore, current: _authority.AuthorityStore) -> Iterator[str]:
    """Yield a sentence for each current CA that the archive lacks.

    A restore refuses the workers that have survived, if another CA has signed their certificates.
    """
    for name in list_cas(current):
        issuer = current.read_issuer(name)
        if not issuer:
            continue
        fingerprints = [_x509.fingerprint(certificate) for certificate in archived.read_known(name)]
        if issuer.fingerprint not in fingerprints:
            yield f"Its CA {name} is not the one that the cluster has now."
