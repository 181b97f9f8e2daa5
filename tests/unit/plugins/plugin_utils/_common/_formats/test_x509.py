"""Certificates, requests and keys on the control node, verified with OpenSSL."""

from __future__ import annotations

import base64
import datetime
import random
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.x509.oid import NameOID

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _key_encryption, _x509

NOW = datetime.datetime.now(tz=datetime.timezone.utc)
YEAR = datetime.timedelta(days=365)
SUBJECT = _x509.Subject(
    common_name="system:node:m1",
    organizations=("system:nodes",),
    dns=("localhost", "m1"),
    addresses=("192.0.2.1", "2001:db8::1"),
    usages=("client", "server"),
)


def authority(key_type: str = "ecdsa-p256", *, days: int = 3650) -> tuple[x509.Certificate, Any]:
    key = _x509.make_key(key_type)
    return _x509.make_authority("etcd-ca-1", key, days=days, now=NOW), key


def leaf(
    issuer: tuple[x509.Certificate, Any], key_type: str = "ecdsa-p256", *, life: datetime.timedelta = YEAR
) -> x509.Certificate:
    key = _x509.make_key(key_type)
    return _x509.sign(SUBJECT, key.public_key(), issuer=issuer[0], key=issuer[1], life=life, now=NOW)


def openssl(*arguments: str) -> str:
    return subprocess.run(["openssl", *arguments], capture_output=True, text=True, check=True).stdout


@pytest.mark.parametrize("key_type", ["ecdsa-p256", "ecdsa-p384", "rsa-2048"])
def test_openssl_verifies_signed_certificates(tmp_path: Path, key_type: str) -> None:
    issuer = authority(key_type)
    (tmp_path / "ca.crt").write_text(_x509.dump_bundle([issuer[0]]))
    (tmp_path / "leaf.crt").write_text(_x509.dump_bundle([leaf(issuer, key_type)]))
    for purpose in ("sslserver", "sslclient"):
        strict = ["-x509_strict", "-purpose", purpose, "-verify_ip", "192.0.2.1", "-verify_hostname", "m1"]
        assert ": OK" in openssl("verify", *strict, "-CAfile", str(tmp_path / "ca.crt"), str(tmp_path / "leaf.crt"))
    text = openssl("x509", "-noout", "-text", "-nameopt", "oneline", "-in", str(tmp_path / "leaf.crt"))
    assert "DNS:localhost, DNS:m1, IP Address:192.0.2.1, IP Address:2001:DB8:0:0:0:0:0:1" in text
    assert "Subject: O = system:nodes, CN = system:node:m1" in text
    assert "CA:FALSE" in text
    assert ("Key Encipherment" in text) is key_type.startswith("rsa")


def test_certificate_without_ca_flag_cannot_sign(tmp_path: Path) -> None:
    issuer = authority()
    key = _x509.make_key("ecdsa-p256")
    middle = _x509.sign(SUBJECT, key.public_key(), issuer=issuer[0], key=issuer[1], life=YEAR, now=NOW)
    end = _x509.sign(SUBJECT, _x509.make_key("ecdsa-p256").public_key(), issuer=middle, key=key, life=YEAR, now=NOW)
    for name, entries in (("ca", [issuer[0]]), ("middle", [middle]), ("end", [end])):
        (tmp_path / name).write_text(_x509.dump_bundle(entries))
    with pytest.raises(subprocess.CalledProcessError):
        openssl(
            "verify", "-CAfile", str(tmp_path / "ca"), "-untrusted", str(tmp_path / "middle"), str(tmp_path / "end")
        )


@pytest.mark.parametrize("key_type", ["ecdsa-p256", "ecdsa-p384", "rsa-2048"])
def test_signed_certificate_is_read_with_the_same_content(key_type: str) -> None:
    issuer = authority()
    certificate = leaf(issuer, key_type)
    content = _x509.read_content(_x509.dump_bundle([certificate]), [authority()[0], issuer[0]])
    assert content is not None
    assert (content.common_name, content.organizations) == (SUBJECT.common_name, SUBJECT.organizations)
    assert (content.dns, content.addresses, content.usages) == (SUBJECT.dns, SUBJECT.addresses, SUBJECT.usages)
    assert (content.key_type, content.issuer, content.chain) == (key_type, _x509.fingerprint(issuer[0]), ())
    assert content.public_key == _x509.hash_public_key(certificate.public_key())


def test_unknown_authority_with_a_known_name_is_not_the_issuer() -> None:
    content = _x509.read_content(_x509.dump_bundle([leaf(authority())]), [authority()[0]])
    assert content is not None
    assert content.issuer == ""


@pytest.mark.parametrize(
    "pem",
    [
        pytest.param("", id="empty"),
        pytest.param("\ufffd\ufffd", id="binary"),
        pytest.param("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n", id="no certificate inside"),
    ],
)
def test_invalid_certificate_has_no_content(pem: str) -> None:
    assert _x509.read_content(pem, []) is None


def test_truncated_certificate_has_no_content() -> None:
    pem = _x509.dump_bundle([leaf(authority())])
    assert all(_x509.read_content(pem[:length], []) is None for length in range(0, len(pem) - 30, 50))


def test_validity_ends_relative_to_now_and_starts_earlier() -> None:
    certificate = leaf(authority(), life=datetime.timedelta(minutes=10))
    assert certificate.not_valid_after_utc == (NOW + datetime.timedelta(minutes=10)).replace(microsecond=0)
    assert certificate.not_valid_before_utc < NOW - datetime.timedelta(minutes=30)


def test_validity_that_ends_before_it_starts_is_an_error() -> None:
    with pytest.raises(_x509.X509Error, match=r"CN=system:node:m1.* would expire on .*, before it becomes valid"):
        leaf(authority(), life=datetime.timedelta(days=-1))


def test_certificate_expires_no_later_than_its_authority() -> None:
    issuer = authority(days=10)
    assert leaf(issuer).not_valid_after_utc == issuer[0].not_valid_after_utc


def test_serial_numbers_are_random() -> None:
    issuer = authority()
    serials = {leaf(issuer).serial_number for _attempt in range(5)}
    assert len(serials) == 5
    assert min(serials) > 2**100


# --- requests and keys -------------------------------------------------------------------------------------------------


def request(key: Any) -> str:
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "system:masters")])
    signed = x509.CertificateSigningRequestBuilder(name).sign(key, hashes.SHA256())
    return signed.public_bytes(serialization.Encoding.PEM).decode()


def test_request_contains_its_public_key() -> None:
    key = _x509.make_key("ecdsa-p256")
    assert _x509.hash_public_key(_x509.read_request(request(key)).public_key()) == _x509.hash_public_key(
        key.public_key()
    )


def test_request_with_an_invalid_signature_is_an_error() -> None:
    der = bytearray(
        x509.load_pem_x509_csr(request(_x509.make_key("ecdsa-p256")).encode()).public_bytes(serialization.Encoding.DER)
    )
    der[der.index(b"system:masters")] ^= 1
    forged = x509.load_der_x509_csr(bytes(der)).public_bytes(serialization.Encoding.PEM).decode()
    with pytest.raises(_x509.X509Error, match="not signed with the key"):
        _x509.read_request(forged)


@pytest.mark.parametrize("pem", [pytest.param("", id="empty"), pytest.param("x" * 100, id="text")])
def test_invalid_request_is_an_error(pem: str) -> None:
    with pytest.raises(_x509.X509Error, match="cannot be read"):
        _x509.read_request(pem)


def test_encrypted_key_needs_the_correct_passphrase() -> None:
    pem = _x509.dump_private_key(_x509.make_key("ecdsa-p256"), "secret")
    assert _x509.is_encrypted(pem)
    assert _x509.read_private_key(pem, "secret")
    with pytest.raises(_x509.X509Error, match="the passphrase is wrong"):
        _x509.read_private_key(pem, "other")
    with pytest.raises(_x509.X509Error, match="Set pki_passphrase"):
        _x509.read_private_key(pem)


@pytest.mark.parametrize("kind", ["ecdsa-p256", "rsa-2048"])
def test_openssl_reads_an_encrypted_key_with_strong_key_derivation(kind: str) -> None:
    key = _x509.make_key(kind)
    pem = _x509.dump_private_key(key, "correct horse battery")
    decrypted = subprocess.run(
        ["openssl", "pkey", "-pubout", "-passin", "pass:correct horse battery"],
        input=pem,
        capture_output=True,
        check=True,
    )
    assert decrypted.stdout.decode() == _x509.dump_public_key(key.public_key())
    parsed = subprocess.run(["openssl", "asn1parse"], input=pem, capture_output=True, check=True).stdout.decode()
    assert [int(line.rpartition(":")[2], 16) for line in parsed.splitlines() if "INTEGER" in line] == [600_000]
    assert _key_encryption.is_strong(pem)


def test_key_derivation_with_few_iterations_is_not_strong() -> None:
    encryption = serialization.BestAvailableEncryption(b"correct horse battery")
    key = _x509.make_key("ecdsa-p256")
    assert not _key_encryption.is_strong(
        key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption)
    )


def test_passphrase_is_ignored_for_an_unencrypted_key() -> None:
    pem = _x509.dump_private_key(_x509.make_key("ecdsa-p256"))
    assert not _x509.is_encrypted(pem)
    assert _x509.read_private_key(pem, "secret")


# --- arbitrary input ---------------------------------------------------------------------------------------------------


def damaged(der: bytes, *, times: int) -> Iterator[str]:
    """Copies with some changed bytes, in Base64. They differ in each test run, because the keys differ."""
    chance = random.Random(1)  # noqa: S311 - no secret
    for _time in range(times):
        copy = bytearray(der)
        for _change in range(chance.randint(0, 3)):
            copy[chance.randrange(len(copy))] = chance.randrange(256)
        yield base64.encodebytes(bytes(copy[: chance.choice([None, len(der) - 1, 7])])).decode()


def test_damaged_requests_are_an_error_or_contain_the_original_key() -> None:
    """Hosts send the signing requests, so invalid ones must always raise an X509Error."""
    key = _x509.make_key("ecdsa-p256")
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "mine")])
    der = (
        x509.CertificateSigningRequestBuilder(name).sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.DER)
    )
    accepted = 0
    for text in damaged(der, times=500):
        try:
            parsed = _x509.read_request(
                f"-----BEGIN CERTIFICATE REQUEST-----\n{text}-----END CERTIFICATE REQUEST-----\n"
            )
        except _x509.X509Error:
            continue
        accepted += 1
        assert _x509.hash_public_key(parsed.public_key()) == _x509.hash_public_key(key.public_key())
    assert accepted


@pytest.mark.filterwarnings("ignore:Parsed a serial number")
def test_damaged_certificates_raise_no_error() -> None:
    """Hosts also send their certificates."""
    certificate, _key = authority()
    contents = [
        _x509.read_content(f"-----BEGIN CERTIFICATE-----\n{text}-----END CERTIFICATE-----\n", [certificate])
        for text in damaged(certificate.public_bytes(serialization.Encoding.DER), times=2000)
    ]
    assert None in contents
    assert any(contents)
