# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the secretbox of NaCl, with which API servers encrypt values."""

from __future__ import annotations

import contextlib

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from nacl.bindings import crypto_secretbox, crypto_secretbox_open
    from nacl.exceptions import CryptoError

NONCE_BYTES = 24


def seal(message: bytes, *, key: bytes, nonce: bytes) -> bytes:
    """Encrypt a message. Return the authentication tag, followed by the ciphertext."""
    return crypto_secretbox(message, nonce, key)


def unseal(box: bytes, *, key: bytes, nonce: bytes) -> bytes | None:
    """Decrypt a message. Return None if another key has sealed it, or if it was changed."""
    try:
        return crypto_secretbox_open(box, nonce, key)
    except CryptoError:
        return None
