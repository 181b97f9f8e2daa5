# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates, signs and parses X.509 certificates. It does not access files."""

from __future__ import annotations

import contextlib
import dataclasses
import datetime
import functools
import hashlib
import ipaddress
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Optional, Union

from ....module_utils._pki import _model
from . import _key_encryption, _vault

try:
    import nacl  # noqa: F401 - only a restore uses it, which is too late to miss it
    from cryptography import x509
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa
    from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID
except ImportError:
    HAS_LIBRARY = False
else:
    # Version 42 introduced times with a time zone.
    HAS_LIBRARY = hasattr(x509.Certificate, "not_valid_after_utc")
    # What the library raises for damaged certificates and requests.
    _PARSE_ERRORS = (
        ValueError,
        TypeError,
        UnsupportedAlgorithm,
        x509.InvalidVersion,
        x509.DuplicateExtension,
        x509.UnsupportedGeneralNameType,
    )

if TYPE_CHECKING:
    PrivateKey = Union[ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey, ed25519.Ed25519PrivateKey]
    PublicKey = Union[ec.EllipticCurvePublicKey, rsa.RSAPublicKey, ed25519.Ed25519PublicKey]

MISSING_LIBRARY = (
    "The control node needs version 42 or later of the Python library cryptography, and PyNaCl, "
    "for the Python that runs Ansible. Install the collection's requirements.txt there."
)

# The clock of a host may be slow, but the certificate must be valid there immediately.
CLOCK_SKEW = datetime.timedelta(hours=1)


class X509Error(Exception):
    """A certificate, a signing request or a key could not be read or created."""


def _get_usage_oids() -> dict[str, x509.ObjectIdentifier]:
    return {"server": ExtendedKeyUsageOID.SERVER_AUTH, "client": ExtendedKeyUsageOID.CLIENT_AUTH}


def _get_curves() -> dict[str, ec.EllipticCurve]:
    return {"ecdsa-p256": ec.SECP256R1(), "ecdsa-p384": ec.SECP384R1()}


@dataclasses.dataclass(frozen=True)
class CertificateContent:
    """Content of an existing certificate. Digests are SHA-256 in hexadecimal.

    Attributes:
        issuer: digest of the CA certificate that signed it; empty if no CA of this cluster did.
        chain: digests of the certificates that follow it in its file.
        public_key: digest of its public key.
    """

    common_name: str
    organizations: tuple[str, ...]
    dns: tuple[str, ...]
    addresses: tuple[str, ...]
    usages: tuple[str, ...]
    key_type: str
    issuer: str
    chain: tuple[str, ...]
    public_key: str
    serial: str
    not_before: float
    not_after: float

    @property
    def days(self) -> int:
        """Its lifetime."""
        return max(1, round(datetime.timedelta(seconds=self.not_after - self.not_before) / datetime.timedelta(days=1)))


@dataclasses.dataclass(frozen=True)
class Subject:
    """Names and usages for a certificate."""

    common_name: str
    organizations: Sequence[str] = ()
    dns: Sequence[str] = ()
    addresses: Sequence[str] = ()
    usages: Sequence[str] = ("client",)


# --- keys -------------------------------------------------------------------------------------------------------------


def make_key(key_type: str) -> PrivateKey:
    """Create a private key of one of the supported types."""
    curve = _get_curves().get(key_type)
    if curve is not None:
        return ec.generate_private_key(curve)
    if key_type.startswith("rsa-"):
        bits = int(key_type.removeprefix("rsa-"))
        return rsa.generate_private_key(public_exponent=65537, key_size=bits)
    raise X509Error(f"There is no key type {key_type}. Choose among {', '.join(_model.KEY_TYPES)}.")


def get_key_type(key: object) -> str:
    """Return the type of a public key, named like the option C(key_type)."""
    if isinstance(key, ec.EllipticCurvePublicKey):
        names = {curve.name: name for name, curve in _get_curves().items()}
        return names.get(key.curve.name, f"ecdsa-{key.curve.name}")
    if isinstance(key, rsa.RSAPublicKey):
        return f"rsa-{key.key_size}"
    return "ed25519" if isinstance(key, ed25519.Ed25519PublicKey) else type(key).__name__


def dump_private_key(key: PrivateKey, passphrase: str = "") -> bytes:
    """Return a key as PKCS#8, encrypted if there is a passphrase."""
    if not passphrase:
        return key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
    pem = _key_encryption.encrypt(key, passphrase)
    # The result may replace the only copy of a key, so make sure that it opens.
    read_private_key(pem, passphrase)
    return pem


def is_encrypted(pem: bytes) -> bool:
    return b"BEGIN ENCRYPTED PRIVATE KEY" in pem or b"Proc-Type: 4,ENCRYPTED" in pem


@functools.lru_cache  # to decrypt a key takes long, on purpose
def read_private_key(pem: bytes, passphrase: str = "") -> PrivateKey:
    """Read a key from PEM. The error contains only the cause, because the caller knows the file."""
    if is_encrypted(pem) and not passphrase:
        raise X509Error("it is encrypted and there is no passphrase. Set pki_passphrase")
    spellings = _vault.list_spellings(passphrase) if is_encrypted(pem) else [""]
    cause = "the passphrase is wrong, or the key is damaged"
    for spelling in spellings:
        try:
            key = serialization.load_pem_private_key(pem, spelling.encode() or None)
            break
        except (ValueError, TypeError, UnsupportedAlgorithm) as error:
            if not spelling:
                cause = f"it is not a private key ({error})"
    else:
        raise X509Error(cause)
    if not isinstance(key, (ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey, ed25519.Ed25519PrivateKey)):
        raise X509Error(f"it is a {type(key).__name__}; only RSA, ECDSA and Ed25519 are supported")
    return key


def read_private_key_with_any(pem: bytes, passphrases: Sequence[str]) -> PrivateKey:
    """Try each passphrase. If none fits, raise the error of the last one."""
    for passphrase in passphrases[:-1]:
        with contextlib.suppress(X509Error):
            return read_private_key(pem, passphrase)
    return read_private_key(pem, passphrases[-1])


def dump_public_key(key: PublicKey) -> str:
    return key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()


def hash_public_key(key: object) -> str:
    """Return the SHA-256 of a public key, in hexadecimal."""
    der = key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)  # type: ignore[attr-defined]
    return hashlib.sha256(der).hexdigest()


# --- certificates -----------------------------------------------------------------------------------------------------


def read_bundle(pem: Union[str, bytes]) -> list[x509.Certificate]:
    """Return all certificates in a PEM file, in the same order."""
    content = pem.encode() if isinstance(pem, str) else pem
    try:
        return x509.load_pem_x509_certificates(content)
    except _PARSE_ERRORS as error:
        raise X509Error(f"it holds no certificate that can be read ({error})") from None


def dump_bundle(certificates: Iterable[x509.Certificate]) -> str:
    """Return the certificates as PEM, without duplicates."""
    texts = dict.fromkeys(entry.public_bytes(serialization.Encoding.PEM).decode() for entry in certificates)
    return "".join(texts)


def fingerprint(certificate: x509.Certificate) -> str:
    return certificate.fingerprint(hashes.SHA256()).hex()


def describe_subject(certificate: x509.Certificate) -> str:
    """Return the name and key ID of a CA. Names alone need not be unique."""
    identifier = x509.SubjectKeyIdentifier.from_public_key(certificate.public_key()).digest
    with contextlib.suppress(x509.ExtensionNotFound):
        identifier = certificate.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value.digest
    return f"{certificate.subject.rfc4514_string()} (key ID {identifier.hex(':')})"


def describe_issuer(certificate: x509.Certificate) -> str:
    """Return the name and key ID of the CA that signed a certificate."""
    key_id = "unknown"
    with contextlib.suppress(x509.ExtensionNotFound):
        extension = certificate.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier).value
        if extension.key_identifier:
            key_id = extension.key_identifier.hex(":")
    return f"{certificate.issuer.rfc4514_string()} (key ID {key_id})"


def is_key_of(key: PrivateKey, certificate: x509.Certificate) -> bool:
    """Return whether a private key belongs to a certificate."""
    return hash_public_key(key.public_key()) == hash_public_key(certificate.public_key())


def is_issued_by(certificate: x509.Certificate, authority: x509.Certificate) -> bool:
    """Return whether the CA signed the certificate."""
    try:
        certificate.verify_directly_issued_by(authority)
    except (ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm):
        return False
    return True


def is_root(certificate: x509.Certificate) -> bool:
    """Return whether the certificate is its own issuer."""
    return certificate.subject == certificate.issuer


def find_ancestors(certificate: x509.Certificate, candidates: Sequence[x509.Certificate]) -> list[x509.Certificate]:
    """Return the issuer of a certificate, its issuer, and so on, as far as they are among the candidates."""
    chain = [certificate]
    while not is_root(chain[-1]):
        issuers = [entry for entry in candidates if entry not in chain and is_issued_by(chain[-1], entry)]
        if not issuers:
            break
        chain.append(issuers[0])
    return chain[1:]


def is_ca(certificate: x509.Certificate) -> bool:
    """Return whether the certificate is that of a CA."""
    try:
        return certificate.extensions.get_extension_for_class(x509.BasicConstraints).value.ca
    except x509.ExtensionNotFound:
        return False


def read_request(pem: str) -> x509.CertificateSigningRequest:
    """Read a signing request and verify its signature, which proves that the sender has the key."""
    try:
        request = x509.load_pem_x509_csr(pem.encode())
        valid = request.is_signature_valid
    except _PARSE_ERRORS as error:
        raise X509Error(f"the signing request cannot be read ({error})") from None
    if not valid:
        raise X509Error("the signing request is not signed with the key that it names")
    return request


def read_content(pem: str, authorities: Iterable[x509.Certificate]) -> Optional[CertificateContent]:
    """Parse a certificate, or None if it cannot be read."""
    try:
        leaf, *chain = read_bundle(pem)
        dns, addresses = _read_alternative_names(leaf)
        return CertificateContent(
            common_name="".join(_read_subject_values(leaf, NameOID.COMMON_NAME)),
            organizations=tuple(sorted(_read_subject_values(leaf, NameOID.ORGANIZATION_NAME))),
            dns=dns,
            addresses=addresses,
            usages=_read_usages(leaf),
            key_type=get_key_type(leaf.public_key()),
            issuer=_find_issuer_fingerprint(leaf, authorities),
            chain=tuple(fingerprint(entry) for entry in chain),
            public_key=hash_public_key(leaf.public_key()),
            serial=f"{leaf.serial_number:x}",
            not_before=leaf.not_valid_before_utc.timestamp(),
            not_after=leaf.not_valid_after_utc.timestamp(),
        )
    except (X509Error, *_PARSE_ERRORS):
        return None


def _read_subject_values(certificate: x509.Certificate, oid: x509.ObjectIdentifier) -> list[str]:
    return [str(attribute.value) for attribute in certificate.subject.get_attributes_for_oid(oid)]


def _find_issuer_fingerprint(certificate: x509.Certificate, authorities: Iterable[x509.Certificate]) -> str:
    for authority in authorities:
        if is_issued_by(certificate, authority):
            return fingerprint(authority)
    return ""


def _read_alternative_names(certificate: x509.Certificate) -> tuple[tuple[str, ...], tuple[str, ...]]:
    try:
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return (), ()
    dns = sorted(names.get_values_for_type(x509.DNSName))
    addresses = sorted(str(address) for address in names.get_values_for_type(x509.IPAddress))
    return tuple(dns), tuple(addresses)


def _read_usages(certificate: x509.Certificate) -> tuple[str, ...]:
    try:
        oids = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
    except x509.ExtensionNotFound:
        return ()
    names_by_oid = {oid: usage for usage, oid in _get_usage_oids().items()}
    return tuple(sorted(names_by_oid.get(oid, oid.dotted_string) for oid in oids))


# --- signing ----------------------------------------------------------------------------------------------------------


def make_authority(common_name: str, key: PrivateKey, *, days: int, now: datetime.datetime) -> x509.Certificate:
    """Create a root certificate. It may sign leaf certificates, and the certificate of the CA that replaces it."""
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name)])
    builder = _create_builder(
        name, name, key.public_key(), start=now - CLOCK_SKEW, end=now + datetime.timedelta(days=days)
    )
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=1), critical=True)
    builder = builder.add_extension(_build_key_usage(signs_certificates=True), critical=True)
    return builder.sign(key, _choose_hash(key))


def make_authority_request(common_name: str, key: PrivateKey, *, predecessor: x509.Certificate) -> str:
    """Create the signing request of an intermediate CA, as PEM.

    Apart from the common name, it has the subject of its predecessor, because a root often accepts no other.
    """
    attributes = [attribute for attribute in predecessor.subject if attribute.oid != NameOID.COMMON_NAME]
    attributes.append(x509.NameAttribute(NameOID.COMMON_NAME, common_name))
    builder = x509.CertificateSigningRequestBuilder(x509.Name(attributes))
    path_length = 1 if may_sign_authorities(predecessor) else 0
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=path_length), critical=True)
    builder = builder.add_extension(_build_key_usage(signs_certificates=True), critical=True)
    return dump_request(builder.sign(key, _choose_hash(key)))


def may_sign_authorities(certificate: x509.Certificate) -> bool:
    """Return whether a CA may sign the certificates of other CAs."""
    if not is_ca(certificate):
        return False
    constraints = certificate.extensions.get_extension_for_class(x509.BasicConstraints).value
    return constraints.path_length != 0


def cross_sign(authority: x509.Certificate, *, issuer: x509.Certificate, key: PrivateKey) -> Optional[x509.Certificate]:
    """Sign the certificate of a new CA with the key of the old one.

    A program that sends it after its own certificate is accepted by programs that trust only the old CA. The result is
    None if the old authority may sign only leaf certificates.
    """
    if not may_sign_authorities(issuer):
        return None
    start = max(authority.not_valid_before_utc, issuer.not_valid_before_utc)
    end = min(authority.not_valid_after_utc, issuer.not_valid_after_utc)
    public_key: PublicKey = authority.public_key()  # type: ignore[assignment]
    builder = _create_builder(authority.subject, issuer.subject, public_key, start=start, end=end)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
    builder = builder.add_extension(_build_key_usage(signs_certificates=True), critical=True)
    builder = builder.add_extension(_build_authority_key_id(issuer), critical=False)
    return builder.sign(key, _choose_hash(key))


def sign(
    subject: Subject,
    public_key: PublicKey,
    *,
    issuer: x509.Certificate,
    key: PrivateKey,
    life: datetime.timedelta,
    now: datetime.datetime,
) -> x509.Certificate:
    """Sign a leaf certificate with exactly the given names. It never expires after its issuer."""
    start = max(now - CLOCK_SKEW, issuer.not_valid_before_utc)
    end = min(now + life, issuer.not_valid_after_utc)
    builder = _create_builder(_build_name(subject), issuer.subject, public_key, start=start, end=end)
    builder = builder.add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
    enciphers = isinstance(public_key, rsa.RSAPublicKey)
    builder = builder.add_extension(_build_key_usage(signs_certificates=False, enciphers=enciphers), critical=True)
    builder = builder.add_extension(
        x509.ExtendedKeyUsage([_get_usage_oids()[usage] for usage in subject.usages]), critical=False
    )
    if names := _build_alternative_names(subject):
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    builder = builder.add_extension(_build_authority_key_id(issuer), critical=False)
    return builder.sign(key, _choose_hash(key))


def make_request(subject: Subject, key: PrivateKey) -> x509.CertificateSigningRequest:
    """Create a signing request with exactly the given names."""
    builder = x509.CertificateSigningRequestBuilder(_build_name(subject))
    if names := _build_alternative_names(subject):
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    return builder.sign(key, _choose_hash(key))


def dump_request(request: x509.CertificateSigningRequest) -> str:
    return request.public_bytes(serialization.Encoding.PEM).decode()


def asks_only_for(request: x509.CertificateSigningRequest, subject: Subject) -> bool:
    """Return whether a request has exactly these names, and nothing else that a signer could copy."""
    names = _build_alternative_names(subject)
    extensions = [x509.SubjectAlternativeName(names)] if names else []
    try:
        return (
            request.subject == _build_name(subject)
            and [extension.value for extension in request.extensions] == extensions
            # The extensions are one attribute. Some CAs also read other attributes as extensions.
            and len(request.attributes) == len(extensions)
        )
    except _PARSE_ERRORS:
        return False


def _build_name(subject: Subject) -> x509.Name:
    attributes = [x509.NameAttribute(NameOID.ORGANIZATION_NAME, name) for name in subject.organizations]
    attributes.append(x509.NameAttribute(NameOID.COMMON_NAME, subject.common_name))
    return x509.Name(attributes)


def _build_alternative_names(subject: Subject) -> list[x509.GeneralName]:
    names: list[x509.GeneralName] = [x509.DNSName(name) for name in subject.dns]
    names += [x509.IPAddress(ipaddress.ip_address(address)) for address in subject.addresses]
    return names


def _create_builder(
    subject: x509.Name, issuer: x509.Name, public_key: PublicKey, *, start: datetime.datetime, end: datetime.datetime
) -> x509.CertificateBuilder:
    if end <= start:
        raise X509Error(
            f"The certificate of {subject.rfc4514_string()} would expire on {end:%Y-%m-%d}, before it becomes valid. "
            "Choose a longer validity."
        )
    builder = x509.CertificateBuilder(issuer, subject, public_key, x509.random_serial_number())
    builder = builder.not_valid_before(start.replace(microsecond=0)).not_valid_after(end.replace(microsecond=0))
    return builder.add_extension(x509.SubjectKeyIdentifier.from_public_key(public_key), critical=False)


def _build_key_usage(*, signs_certificates: bool, enciphers: bool = False) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=True,
        content_commitment=False,
        key_encipherment=enciphers,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=signs_certificates,
        crl_sign=signs_certificates,
        encipher_only=False,
        decipher_only=False,
    )


def _build_authority_key_id(issuer: x509.Certificate) -> x509.AuthorityKeyIdentifier:
    """Key identifier of the issuer. A CA made by other tools may have one that is not the digest of its key."""
    try:
        identifier = issuer.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
    except x509.ExtensionNotFound:
        return x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer.public_key())  # type: ignore[arg-type]
    return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier)


def _choose_hash(key: PrivateKey) -> Optional[hashes.SHA256]:
    return None if isinstance(key, ed25519.Ed25519PrivateKey) else hashes.SHA256()
