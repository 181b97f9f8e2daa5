# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts private keys as PKCS#8, so that OpenSSL can read them.

The library C(cryptography) uses only 2,048 iterations of key derivation for this format. That lets an attacker try passphrases 300 times as fast.
It lets the caller choose the number for PKCS#12, which holds the key as encrypted PKCS#8 (RFC 7292, section 4.2.2). So the key is taken from there.
The PKCS#12 file itself must not be stored: its checksum is derived from the passphrase with 2,048 iterations.
"""

from __future__ import annotations

import base64
import textwrap
from typing import TYPE_CHECKING

try:
    from cryptography.hazmat.primitives import serialization
    from cryptography.hazmat.primitives.serialization import pkcs12
except ImportError:
    pass  # _x509.py reports it.

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.serialization.pkcs12 import PKCS12PrivateKeyTypes

ROUNDS = 600_000
"""Recommendation of OWASP for PBKDF2 with HMAC-SHA256."""

BEGIN, END = "-----BEGIN ENCRYPTED PRIVATE KEY-----", "-----END ENCRYPTED PRIVATE KEY-----"

# As they are encoded in the files: the object identifier of pkcs8ShroudedKeyBag, and the integer ROUNDS.
_KEY_BAG = bytes.fromhex("060b2a864886f70d010c0a0102")
_ROUNDS = b"\x02\x03" + ROUNDS.to_bytes(3, "big")


def encrypt(key: PKCS12PrivateKeyTypes, passphrase: str) -> bytes:
    """A key as PEM, encrypted with PBKDF2, HMAC-SHA256 and AES-256-CBC."""
    builder = serialization.PrivateFormat.PKCS12.encryption_builder()
    encryption = (
        builder.kdf_rounds(ROUNDS).key_cert_algorithm(pkcs12.PBES.PBESv2SHA256AndAES256CBC).build(passphrase.encode())
    )
    archive = pkcs12.serialize_key_and_certificates(
        name=None, key=key, cert=None, cas=None, encryption_algorithm=encryption
    )
    text = base64.b64encode(_key_in(archive)).decode()
    return "\n".join([BEGIN, *textwrap.wrap(text, 64), END, ""]).encode()


def _key_in(archive: bytes) -> bytes:
    """The value of the only bag of a PKCS#12 file. It follows the identifier, a tag, a byte that gives the size of its length, and this length."""
    value = archive[archive.index(_KEY_BAG) + len(_KEY_BAG) :]
    start = 2 + (value[1] & 0x7F)
    return value[start : start + int.from_bytes(value[2:start], "big")]


def is_strong(pem: bytes) -> bool:
    """Whether a key was encrypted with the number of iterations that this module uses."""
    _before, _begin, rest = pem.partition(BEGIN.encode())
    return _ROUNDS in base64.b64decode(rest.partition(END.encode())[0])[:128]
