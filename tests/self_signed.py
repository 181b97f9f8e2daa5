"""A self-signed certificate for web servers in tests."""

from __future__ import annotations

from pathlib import Path

from tests import certificates


def write_certificate(folder: Path, address: str = "127.0.0.1") -> tuple[str, str]:
    """Create a self-signed certificate for an IP address. Returns the paths of the certificate and of its key."""
    key, name = certificates.make_key(), certificates.distinguished_name("test")
    certificate = certificates.build_certificate(
        name,
        key.public_key(),
        issuer=name,
        signing_key=key,
        validity=certificates.around_now(minutes_before=60, hours_after=1),
        noncritical=[certificates.alternative_names(address)],
    )
    (folder / "tls.crt").write_bytes(certificates.certificate_pem(certificate))
    (folder / "tls.key").write_bytes(certificates.key_pem(key))
    return str(folder / "tls.crt"), str(folder / "tls.key")
