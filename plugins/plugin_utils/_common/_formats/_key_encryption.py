# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts private keys as PKCS#8, so that OpenSSL can read them.

The library C(cryptography) uses only 2,048 iterations of key derivation for this format. That lets an attacker try
passphrases 300 times as fast. It lets the caller choose the number for PKCS#12, which holds the key as encrypted PKCS#8
(RFC 7292, section 4.2.2). So the key is taken from there. The PKCS#12 file itself must not be stored: its checksum is
derived from the passphrase with 2,048 iterations.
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

BEGIN = "-----BEGIN ENCRYPTED PRIVATE KEY-----"
END = "-----END ENCRYPTED PRIVATE KEY-----"

# As they are encoded in the files: the object identifier of pkcs8ShroudedKeyBag, and the integer ROUNDS.
_KEY_BAG = bytes.fromhex("060b2a864886f70d010c0a0102")
_ENCODED_ROUNDS = b"\x02\x03" + ROUNDS.to_bytes(3, "big")


def encrypt(key: PKCS12PrivateKeyTypes, passphrase: str) -> bytes:
    """Return a key as PEM, encrypted with PBKDF2, HMAC-SHA256 and AES-256-CBC."""
    builder = serialization.PrivateFormat.PKCS12.encryption_builder()
    builder = builder.kdf_rounds(ROUNDS)
    builder = builder.key_cert_algorithm(pkcs12.PBES.PBESv2SHA256AndAES256CBC)
    encryption = builder.build(passphrase.encode())
    archive = pkcs12.serialize_key_and_certificates(
        name=None, key=key, cert=None, cas=None, encryption_algorithm=encryption
    )
    text = base64.b64encode(_extract_key(archive)).decode()
    return "\n".join([BEGIN, *textwrap.wrap(text, 64), END, ""]).encode()


def _extract_key(archive: bytes) -> bytes:
    """Return the value of the only bag of a PKCS#12 file.

    It follows the identifier, a tag, a byte that gives the size of its length, and this length.
    """
    value = archive[archive.index(_KEY_BAG) + len(_KEY_BAG) :]
    length_size = value[1] & 0x7F
    start = 2 + length_size
    length = int.from_bytes(value[2:start], "big")
    return value[start : start + length]


def is_strong(pem: bytes) -> bool:
    """Return whether a key was encrypted with the number of iterations that this module uses."""
    _before, _begin, rest = pem.partition(BEGIN.encode())
    encoded_key = rest.partition(END.encode())[0]
    header = base64.b64decode(encoded_key)[:128]
    return _ENCODED_ROUNDS in header
