# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: encrypts and decrypts values as API servers store them in etcd."""

from __future__ import annotations

import base64
import dataclasses
import hmac
import re
from collections.abc import Mapping
from typing import Any

from . import _secretbox

SECRETBOX = "secretbox"
"""The provider that the role masters configures."""

_PREFIX = re.compile(rb"k8s:enc:([a-z0-9]+):v\d+:([^:]{1,256}):")


@dataclasses.dataclass(frozen=True)
class EncryptionKey:
    """A key of the provider secretbox. Other clusters may have another key with the same name."""

    name: str
    secret: bytes = dataclasses.field(repr=False)
    created: float = dataclasses.field(default=0.0, compare=False)

    @classmethod
    def from_entry(cls, entry: Mapping[str, Any]) -> EncryptionKey:
        """Read an entry of C(keys.json)."""
        return cls(str(entry["name"]), base64.b64decode(entry["secret"]), float(entry.get("created", 0)))


def parse_prefix(content: bytes) -> tuple[str, str] | None:
    """Return the provider and the name of the key that encrypt a value, or None if it is not encrypted."""
    match = _PREFIX.match(content)
    if not match:
        return None
    provider, key_name = match.groups()
    return provider.decode(), key_name.decode(errors="replace")


def decrypt(content: bytes, key: EncryptionKey) -> bytes | None:
    """Return the object in a value, or None if this key does not decrypt it."""
    prefix = _build_prefix(key)
    if not content.startswith(prefix):
        return None
    nonce_end = len(prefix) + _secretbox.NONCE_BYTES
    nonce = content[len(prefix) : nonce_end]
    return _secretbox.unseal(content[nonce_end:], key=key.secret, nonce=nonce)


def encrypt(plain: bytes, key: EncryptionKey) -> bytes:
    """Return the value to store for an object.

    The nonce is derived from the object and the key. So the result is always the same, and other objects get other
    nonces.
    """
    nonce_key = hmac.digest(key.secret, b"nonce", "sha256")
    nonce = hmac.digest(nonce_key, plain, "sha256")[: _secretbox.NONCE_BYTES]
    return _build_prefix(key) + nonce + _secretbox.seal(plain, key=key.secret, nonce=nonce)


def _build_prefix(key: EncryptionKey) -> bytes:
    return f"k8s:enc:{SECRETBOX}:v1:{key.name}:".encode()
