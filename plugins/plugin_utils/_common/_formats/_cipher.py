# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts what hosts store for the control nodes, in the format Fernet.

The functions import cryptography themselves, because most tasks that load this file encrypt nothing.
"""

from __future__ import annotations

import base64
import contextlib
from collections.abc import Iterable

from . import _vault

SCRYPT_COST = 2**17
"""Each guess of a passphrase takes 128 MiB of memory."""


def derive_secret(passphrase: str, *, salt: str) -> str:
    from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

    scrypt = Scrypt(salt=salt.encode(), length=32, n=SCRYPT_COST, r=8, p=1)
    return scrypt.derive(_vault.strip_passphrase(passphrase).encode()).hex()


def encrypt(content: bytes, secret: str) -> str:
    """C(secret) has 32 bytes, in hexadecimal."""
    from cryptography.fernet import Fernet

    return Fernet(_encode(secret)).encrypt(content).decode()


def decrypt(text: str, secrets: Iterable[str]) -> bytes | None:
    """Return None unless one of the secrets has encrypted exactly this text."""
    from cryptography.fernet import Fernet, InvalidToken

    for secret in secrets:
        with contextlib.suppress(InvalidToken):
            return Fernet(_encode(secret)).decrypt(text.encode())
    return None


def _encode(secret: str) -> bytes:
    return base64.urlsafe_b64encode(bytes.fromhex(secret))
