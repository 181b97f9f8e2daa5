# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts keys and archives with new passphrases, and recognizes retired ones.

It works in memory, and writes no files.
"""

from __future__ import annotations

import contextlib
import hashlib
import secrets
from collections.abc import Callable, Mapping, Sequence

from ..._common import _local
from ..._common._formats import _vault, _x509
from . import _archive, _authority

HASH_ROUNDS = 10_000
"""As many as ansible-vault has, so a hash reveals no more than a file that the passphrase has encrypted."""

RETIRED = (
    "{variable} has a value that the playbook rotate_passphrases has retired, so no keys are saved with it. "
    "Update the inventory, and the arguments of your timers."
)
ARCHIVE_RETIRED = RETIRED.format(variable="pki_archive_passphrase")

Files = Mapping[str, bytes]
"""The content of the files of pki, by their names in it."""


class PassphraseError(Exception):
    """No passphrase opens a file. The caller adds where that is."""


def is_retired(passphrase: str, files: Files) -> bool:
    """Return whether a copy of pki lists this passphrase as replaced."""
    return any(line == _hash(passphrase, salt=line.partition(":")[0]) for line in _list_retired(files))


def list_change_ids(files: Files) -> list[str]:
    """Return the salts of the retired passphrases, the oldest first. They identify a change, and reveal nothing."""
    return [line.partition(":")[0] for line in _list_retired(files)]


def _list_retired(files: Files) -> list[str]:
    return _local.decode_text(files.get(_authority.RETIRED_PASSPHRASES, b"")).split()


def _hash(passphrase: str, *, salt: str) -> str:
    digest = hashlib.pbkdf2_hmac("sha256", _vault.strip_passphrase(passphrase).encode(), salt.encode(), HASH_ROUNDS)
    return f"{salt}:{digest.hex()}"


class PassphraseChange:
    """Computes the new content of files. What already has the new passphrase stays as it is."""

    def __init__(self, *, pki_passphrase: str, archive_passphrase: str, former: Sequence[str]) -> None:
        self._pki_passphrase = pki_passphrase
        self._archive_passphrase = archive_passphrase
        self._former = former
        # One variable may keep the value that the other one had.
        self._candidates = list(dict.fromkeys([*former, archive_passphrase, pki_passphrase]))
        self._converted: dict[bytes, bytes] = {}

    def convert_pki(self, files: Files) -> dict[str, bytes]:
        """Return the files of pki that change, in the order in which to write them."""
        changed = {}
        hashes = [_hash(former, salt=secrets.token_hex(16)) for former in self._former if not is_retired(former, files)]
        if hashes:
            lines = [*_list_retired(files), *hashes]
            changed[_authority.RETIRED_PASSPHRASES] = "".join(f"{line}\n" for line in lines).encode()
        changed.update(self._convert_secrets(files, below=""))
        return changed

    def convert_archive(self, content: bytes) -> bytes:
        """Return an archive of the control node or of the backup storage. The keys within it change too."""
        # Encrypting it would vouch for a file that anybody may have written.
        if not _vault.is_encrypted(content):
            raise PassphraseError("it is not encrypted")
        try:
            return self._convert_once(content, self._convert_archive)
        except (_archive.ArchiveError, _vault.VaultError) as error:
            raise PassphraseError(str(error).rstrip(".")) from None

    def _convert_once(self, content: bytes, convert: Callable[[bytes], bytes]) -> bytes:
        """Many archives have the same keys, and encrypting a key is slow. Copies of an archive also stay equal."""
        if content not in self._converted:
            self._converted[content] = convert(content)
        return self._converted[content]

    def _convert_archive(self, content: bytes) -> bytes:
        files = _archive.unpack(_vault.decrypt_with_any(content, self._candidates), below="")
        changed = self._convert_secrets(files, below="pki/")
        if not changed and _is_encrypted_with(content, self._archive_passphrase):
            return content
        return _vault.encrypt(_archive.pack({**files, **changed}, below=""), self._archive_passphrase)

    def _convert_secrets(self, files: Files, *, below: str) -> dict[str, bytes]:
        if not self._pki_passphrase:
            return {}
        changed = {}
        for name in _authority.SECRET_FILES:
            path = below + name
            if path not in files:
                continue
            convert = self._convert_encryption_keys if name in _authority.ENCRYPTION_FILES else self._convert_key
            try:
                content = self._convert_once(files[path], convert)
            except (_vault.VaultError, _x509.X509Error) as error:
                raise PassphraseError(f"{name}: {error}") from None
            if content != files[path]:
                changed[path] = content
        return changed

    def _convert_encryption_keys(self, content: bytes) -> bytes:
        if _is_encrypted_with(content, self._pki_passphrase):
            return content
        return _vault.encrypt(_vault.decrypt_with_any(content, self._candidates), self._pki_passphrase)

    def _convert_key(self, pem: bytes) -> bytes:
        if _x509.is_encrypted(pem):
            with contextlib.suppress(_x509.X509Error):
                _x509.read_private_key(pem, self._pki_passphrase)
                return pem
        return _x509.dump_private_key(_x509.read_private_key_with_any(pem, self._candidates), self._pki_passphrase)


def _is_encrypted_with(content: bytes, passphrase: str) -> bool:
    try:
        _vault.decrypt(content, passphrase)
    except _vault.VaultError:
        return False
    return _vault.is_encrypted(content)
