"""Builds the X.509 certificates of tests, independently of the code of the collection."""

from __future__ import annotations

import datetime
import ipaddress
from collections.abc import Iterable

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.types import CertificateIssuerPrivateKeyTypes, CertificatePublicKeyTypes
from cryptography.x509.oid import NameOID

Validity = tuple[datetime.datetime, datetime.datetime]
# digitalSignature, keyCertSign and cRLSign
CA_KEY_USAGE = x509.KeyUsage(True, False, False, False, False, True, True, False, False)


def build_certificate(
    subject: x509.Name,
    public_key: CertificatePublicKeyTypes,
    *,
    issuer: x509.Name,
    signing_key: CertificateIssuerPrivateKeyTypes,
    validity: Validity,
    critical: Iterable[x509.ExtensionType] = (),
    noncritical: Iterable[x509.ExtensionType] = (),
) -> x509.Certificate:
    """Sign a certificate with a random serial number. It has only the extensions in C(critical) and C(noncritical)."""
    builder = x509.CertificateBuilder(issuer, subject, public_key, x509.random_serial_number())
    builder = builder.not_valid_before(validity[0]).not_valid_after(validity[1])
    for extension in critical:
        builder = builder.add_extension(extension, critical=True)
    for extension in noncritical:
        builder = builder.add_extension(extension, critical=False)
    return builder.sign(signing_key, hashes.SHA256())


def key_identifiers(
    key: ec.EllipticCurvePrivateKey, *, signing_key: ec.EllipticCurvePrivateKey
) -> list[x509.ExtensionType]:
    """The identifiers of subject and issuer. Since Python 3.13, the default TLS context refuses a chain without them."""
    return [
        x509.SubjectKeyIdentifier.from_public_key(key.public_key()),
        x509.AuthorityKeyIdentifier.from_issuer_public_key(signing_key.public_key()),
    ]


def make_key() -> ec.EllipticCurvePrivateKey:
    return ec.generate_private_key(ec.SECP256R1())


def distinguished_name(common_name: str, organization: str = "") -> x509.Name:
    attributes = [x509.NameAttribute(NameOID.COMMON_NAME, common_name)]
    if organization:
        attributes.append(x509.NameAttribute(NameOID.ORGANIZATION_NAME, organization))
    return x509.Name(attributes)


def alternative_names(*addresses: str) -> x509.SubjectAlternativeName:
    return x509.SubjectAlternativeName([x509.IPAddress(ipaddress.ip_address(address)) for address in addresses])


def around_now(*, minutes_before: int, hours_after: int) -> Validity:
    now = datetime.datetime.now(datetime.timezone.utc)
    return now - datetime.timedelta(minutes=minutes_before), now + datetime.timedelta(hours=hours_after)


def certificate_pem(certificate: x509.Certificate) -> bytes:
    return certificate.public_bytes(serialization.Encoding.PEM)


def key_pem(
    key: ec.EllipticCurvePrivateKey, key_format: serialization.PrivateFormat = serialization.PrivateFormat.PKCS8
) -> bytes:
    return key.private_bytes(serialization.Encoding.PEM, key_format, serialization.NoEncryption())
