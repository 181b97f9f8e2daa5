# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts and decrypts content in the format of ansible-vault."""

from __future__ import annotations

import contextlib
import string
from collections.abc import Sequence

from ansible.errors import AnsibleError

from .. import _ansible


class VaultError(Exception):
    """Why content cannot be decrypted. The caller adds which file it is."""


def strip_passphrase(passphrase: str) -> str:
    """Return a passphrase as ansible-vault reads it, from a prompt or a file."""
    return passphrase.strip(string.whitespace)


def list_spellings(passphrase: str) -> list[str]:
    """Return the forms in which a passphrase may have been given when something was encrypted.

    A secret of a CI system often ends with a line break.
    """
    bare = strip_passphrase(passphrase)
    unique_forms = dict.fromkeys([passphrase, bare, f"{bare}\n"])
    return [form for form in unique_forms if form]


def encrypt(content: bytes, passphrase: str) -> bytes:
    """Encrypt content. Without a passphrase it stays as it is."""
    if not passphrase:
        return content
    vault = _ansible.create_vault(strip_passphrase(passphrase) or passphrase)
    return bytes(vault.encrypt(content))


def decrypt(content: bytes, passphrase: str) -> bytes:
    """Decrypt content. If it is not encrypted, it stays as it is."""
    if not is_encrypted(content):
        return content
    if not passphrase:
        raise VaultError("it is encrypted and there is no passphrase. Set pki_passphrase")
    for spelling in list_spellings(passphrase):
        with contextlib.suppress(AnsibleError):
            return bytes(_ansible.create_vault(spelling).decrypt(content))
    raise VaultError("the passphrase is wrong, or the file is damaged")


def decrypt_with_any(content: bytes, passphrases: Sequence[str]) -> bytes:
    """Try each passphrase. If none fits, raise the error of the last one."""
    candidates = [passphrase for passphrase in passphrases if passphrase] or [""]
    for passphrase in candidates[:-1]:
        with contextlib.suppress(VaultError):
            return decrypt(content, passphrase)
    return decrypt(content, candidates[-1])


def is_encrypted(content: bytes) -> bool:
    return content.startswith(b"$ANSIBLE_VAULT;")
