"""Encrypted keys, compared with files that an earlier version of the collection has stored. The keys in fixtures protect nothing."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _key_encryption, _x509

FIXTURES = Path(__file__).with_name("fixtures")
PASSPHRASE = "correct horse battery"
KINDS = ["ecdsa-p256", "ed25519", "rsa-2048"]


def openssl(*arguments: str, pem: bytes) -> str:
    return subprocess.run(["openssl", *arguments], input=pem, capture_output=True, check=True).stdout.decode()


def algorithms(pem: bytes) -> list[str]:
    """The algorithms of an encrypted key, and its number of iterations."""
    return re.findall(r"(?:OBJECT|INTEGER) +:(\S+)", openssl("asn1parse", pem=pem))


@pytest.mark.parametrize("kind", KINDS)
def test_stored_key_opens_and_is_not_encrypted_again(kind: str) -> None:
    stored = (FIXTURES / f"{kind}.pem").read_bytes()
    key = _x509.read_private_key(stored, PASSPHRASE)
    assert _x509.dump_public_key(key.public_key()) == (FIXTURES / f"{kind}.pub").read_text(encoding="ascii")
    assert _key_encryption.is_strong(stored)


@pytest.mark.parametrize("passphrase", [PASSPHRASE, "pâté à 密码 and more"])
@pytest.mark.parametrize("kind", KINDS)
def test_new_key_is_encrypted_like_a_stored_one(kind: str, passphrase: str) -> None:
    stored = (FIXTURES / f"{kind}.pem").read_bytes()
    pem = _key_encryption.encrypt(_x509.read_private_key(stored, PASSPHRASE), passphrase)
    assert (
        algorithms(pem) == algorithms(stored) == ["PBES2", "PBKDF2", f"{600_000:06X}", "hmacWithSHA256", "aes-256-cbc"]
    )
    assert openssl("pkey", "-pubout", "-passin", f"pass:{passphrase}", pem=pem) == (FIXTURES / f"{kind}.pub").read_text(
        encoding="ascii"
    )
