# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the backups of the cluster that is copied. It never writes to them."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from ....module_utils import _pem
from ....module_utils._kubernetes import _tokens
from ....module_utils._pki._model import ALL_AUTHORITIES
from ..._common import _local
from ..._common._formats import _x509
from ..._state._pki import _archive, _authority, _generations, _owner, _rotation
from .._backup import _backups, _keys
from .._backup._snapshot import SnapshotError
from . import _encodings

if TYPE_CHECKING:
    from cryptography import x509

_TOKEN_HEADER = re.compile(rb"(eyJ[\w-]{1,512})\.eyJ")

# Their first generation has the same ID in all clusters.
_WITHOUT_OWN_ID = (_generations.PASSPHRASE, _rotation.POOL_TOKENS)


@dataclasses.dataclass(frozen=True)
class Source:
    """The cluster that is copied, as the playbook backup has described it in a directory."""

    directory: str
    name: str
    footprint: _owner.Footprint

    def find_latest_snapshot(self) -> Path:
        latest = max(_backups.list_snapshots(self.directory), default=None)
        if latest is None:
            raise SnapshotError(f"{self.directory} has no snapshot. Run backup for the cluster {self.name}.")
        return latest


def read_source(directory: str, *, relative_to: str) -> Source:
    """Read whose backups a directory has."""
    path = os.path.realpath(os.path.join(relative_to, os.path.expanduser(directory)))
    if not os.path.isdir(path):
        raise SnapshotError(f"{path} {'is not a directory' if os.path.exists(path) else 'does not exist'}.")
    try:
        owners = _owner.parse(_local.read(os.path.join(path, _owner.FILE)) or b"")
    except _local.LocalError as error:
        raise SnapshotError(str(error)) from None
    if len(owners) > 1:
        raise SnapshotError(f"{path} has the backups of several clusters.")
    if not owners or owners[0].footprint is None:
        raise SnapshotError(f"{path} lacks a current {_owner.FILE}, which names the addresses that a copy must avoid.")
    return Source(path, owners[0].name, owners[0].footprint)


@dataclasses.dataclass(frozen=True)
class SourceKeys:
    """The key archives of the cluster that is copied.

    Attributes:
        archives: the files in each of them, by its path.
        passphrase: opens the keys among these files.
        authorities: the CAs that have signed for that cluster.
        signing_keys: the IDs of the keys that have signed its tokens.
    """

    archives: Mapping[str, _keys.PkiFiles] = dataclasses.field(repr=False)
    passphrase: str = dataclasses.field(repr=False)
    authorities: Sequence[x509.Certificate]
    signing_keys: frozenset[str]

    def iter_key_sources(self) -> Iterator[_keys.KeySource]:
        for name, files in self.archives.items():
            yield _keys.KeySource(name, dict(files).copy)

    def find_shared(self, files: _keys.PkiFiles, passphrase: str) -> list[str]:
        """Return the CAs and keys of another pki that are, or once were, those of this cluster."""
        theirs: set[str] = set()
        for archive in self.archives.values():
            theirs.update(_generations.read_generations(archive, self.passphrase).known)
        ours = _generations.read_generations(files, passphrase).generations
        return [name for name, generation in ours.items() if name not in _WITHOUT_OWN_ID and generation.known & theirs]

    def has_credential(self, content: bytes, *, tokens: Collection[bytes]) -> bool:
        """Return whether content has a token of this cluster, or a private key beside a certificate of its CAs.

        C(tokens) are its bootstrap tokens.
        """
        text = b"\n".join(_encodings.iter_decodings(content))
        if any(token in text for token in tokens):
            return True
        if any(_tokens.read_key_id(header.decode()) in self.signing_keys for header in _TOKEN_HEADER.findall(text)):
            return True
        return b"PRIVATE KEY-----" in text and self.has_certificate(text)

    def has_certificate(self, content: bytes) -> bool:
        """Return whether content has a CA of this cluster, or a certificate that one of them has signed."""
        for block in _pem.find_blocks(content, _pem.CERTIFICATE):
            with contextlib.suppress(_x509.X509Error):
                [certificate] = _x509.read_bundle(block.text)
                if any(certificate == ca or _x509.is_issued_by(certificate, ca) for ca in self.authorities):
                    return True
        return False


def read_keys(source: Source, *, archive_passphrase: str, pki_passphrase: str) -> SourceKeys:
    """Open all archives that have this passphrase."""
    archives = {}
    for archive in _keys.iter_local_archives([source.directory], passphrase=archive_passphrase):
        with contextlib.suppress(_archive.ArchiveError, OSError):
            archives[archive.name] = archive.read()
    if not archives:
        raise SnapshotError(
            f"{source.directory} has no key archive (*.pki.vault) that restore_copy_passphrase opens. "
            f"Set it to the pki_archive_passphrase of the cluster {source.name}. Without one, backup saves no keys."
        )
    authorities = {certificate for files in archives.values() for certificate in _iter_authorities(files)}
    public_keys = b"".join(files.get(_authority.SIGNING_TRUSTED, b"") for files in archives.values())
    signing_keys = frozenset(_tokens.compute_key_ids(_authority.normalize_public_keys(public_keys)))
    return SourceKeys(archives, pki_passphrase or archive_passphrase, list(authorities), signing_keys)


def _iter_authorities(files: _keys.PkiFiles) -> Iterator[x509.Certificate]:
    """Leave out the CAs above an intermediate one, because other clusters have them too."""
    for authority in ALL_AUTHORITIES:
        for name in (_authority.CERTIFICATE, _authority.NEXT_CERTIFICATE):
            if chain := files.get(f"{authority}/{name}"):
                yield _x509.read_bundle(chain)[0]
        if former := files.get(f"{authority}/{_authority.FORMER}"):
            yield from _x509.read_bundle(former)
