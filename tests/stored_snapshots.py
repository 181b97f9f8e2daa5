"""Reads the encrypted snapshots of a backup storage, without the collection and without rclone."""

from __future__ import annotations

import functools
import hashlib
import re
from collections.abc import Iterable
from pathlib import Path

import nacl.exceptions
import nacl.secret

HEADER = b"RCLONE\0\0"
NONCE_BYTES = 24
BLOCK_BYTES = 64 * 1024 + 16
KEYS = re.compile(rb"^\d{8}T\d{6}Z ([0-9a-f]{64}) ([0-9a-f]{64})$", re.MULTILINE)


def find_keys(content: bytes) -> list[str]:
    """The keys in a decrypted pki/encryption/snapshots.txt: that of backup, that of the members, and so on."""
    return [key.decode() for pair in KEYS.findall(content) for key in pair]


def get_name(file: str) -> str:
    """snapshots/TIME.db for the file snapshots/TIME.db.TAG.bin."""
    return re.sub(r"\.[0-9a-f]+\.bin$", "", file)


def list_names(storage: Path, directory: str = "snapshots") -> list[str]:
    """The names of the encrypted snapshots in a directory of a storage, the oldest first."""
    return sorted(get_name(f"{directory}/{path.name}") for path in (storage / directory).glob("*.db.*.bin"))


@functools.cache
def _derive_key(key: str, name: str) -> bytes:
    return hashlib.scrypt(key.encode(), salt=name.encode(), n=16384, r=8, p=1, dklen=nacl.secret.SecretBox.KEY_SIZE)


def decrypt(file: str, content: bytes, keys: Iterable[str]) -> bytes | None:
    """The plain content of a file in the format of rclone's crypt, or None if none of the keys opens it."""
    assert content.startswith(HEADER), f"{file} is not encrypted"
    body = len(HEADER) + NONCE_BYTES
    nonce = int.from_bytes(content[len(HEADER) : body], "little")
    blocks = [content[start : start + BLOCK_BYTES] for start in range(body, len(content), BLOCK_BYTES)]
    for key in keys:
        box = nacl.secret.SecretBox(_derive_key(key, get_name(file)))
        try:
            return b"".join(
                box.decrypt(block, (nonce + number).to_bytes(NONCE_BYTES, "little"))
                for number, block in enumerate(blocks)
            )
        except nacl.exceptions.CryptoError:
            continue
    return None
