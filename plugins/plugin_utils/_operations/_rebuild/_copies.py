# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses to rebuild a pki of which the control node or the masters have a copy.

The backup storage needs no check here: each run has fetched its pki before, or has stopped.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from ....module_utils._pki import _model
from ..._common import _local
from ..._common._formats import _x509
from ..._state._pki import _archive, _authority, _authority_apply, _generations, _key_copy, _rotation
from ._agreement import ClusterKeys

LOCKED = "Correct {variable}. If the passphrase is lost, set a new one, and run with -e rotate_lost=passphrase."


def is_being_recovered(store: _authority.AuthorityStore) -> bool:
    """Return whether an earlier run has rebuilt this directory, and its rotation has not ended."""
    if store.read(_authority.LOST_IDS) is None or any(store.problems()):
        return False
    unfinished = _rotation.read_unfinished(store)
    return any(store.is_without_key(name) or name in unfinished for name in _model.AUTHORITIES)


def refuse_directory(store: _authority.AuthorityStore, *, is_passphrase_lost: bool) -> None:
    """Fail if the directory has what the masters could give, or may have it with another passphrase."""
    if problem := next(store.problems(), ""):
        if is_passphrase_lost:
            return
        raise _authority.AuthorityError(f"{problem} {LOCKED.format(variable='pki_passphrase')}")
    has_cas = all(map(store.exists, _model.AUTHORITIES))
    if has_cas and all(store.read(name) for name in _authority_apply.SECRETS):
        raise _authority.AuthorityError(
            f"{store.directory} is not lost. Leave out rotate_lost. If runs refuse it as outdated and you have no "
            "newer copy, move it away. If it comes from the backup storage, also set a new path in cluster_remote."
        )


def refuse_archives(
    directories: Iterable[str], keys: ClusterKeys, *, passphrase: str, pki_passphrase: str, is_passphrase_lost: bool
) -> None:
    """Fail if an archive has the keys of the CAs, or may have them with another passphrase."""
    paths = [path for directory in directories for path in Path(directory).glob("*.pki.vault")]
    locked = []
    for path in sorted(paths, key=lambda path: path.name, reverse=True):
        try:
            files = _archive.open_archive(_local.read(str(path)) or b"", passphrase)
        except (_archive.ArchiveError, _local.LocalError):
            locked.append(f"{path} may have a copy of pki. {LOCKED.format(variable='pki_archive_passphrase')}")
            continue
        if not _is_current(files, keys):
            continue
        try:
            signing_key = _x509.read_private_key(files[_authority.SIGNING_KEY], pki_passphrase)
        except _x509.X509Error:
            locked.append(f"{path} has a copy of pki. {LOCKED.format(variable='pki_passphrase')}")
            continue
        if signing_key.public_key() == keys.signing_keys[0].public_key():
            raise _authority.AuthorityError(
                f"{path} has a copy of pki. Run site, which takes it, or unpack it as in "
                "docs/recover.md#the-control-node-is-lost. If site refuses it as outdated, move both away."
            )
    if locked and not is_passphrase_lost:
        raise _authority.AuthorityError(locked[0])


def refuse_copy_of_masters(copy: _key_copy.KeyCopy, keys: ClusterKeys, *, passphrases: Iterable[str]) -> None:
    """Fail if the records of the cluster have the keys of the CAs."""
    files = _key_copy.decrypt(copy, filter(None, passphrases))
    if files and _is_current(files, keys):
        raise _authority.AuthorityError(
            "The masters have a copy of pki, so nothing is lost. Run site, which takes it. "
            "To replace the CAs afterwards, run rotate_ca without rotate_lost."
        )


def _is_current(files: _generations.Files, keys: ClusterKeys) -> bool:
    """Return whether a copy of pki is complete, and has the CAs of the masters."""
    if _generations.find_missing_files(files):
        return False
    return all(
        _x509.read_bundle(files[f"{name}/{_authority.CERTIFICATE}"])[0] == authority.chain[0]
        for name, authority in keys.authorities.items()
        if name in _model.AUTHORITIES
    )
