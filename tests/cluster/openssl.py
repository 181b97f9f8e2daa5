"""Read and verify certificates with OpenSSL, which the collection itself does not use."""

from __future__ import annotations

import functools
import re
import subprocess
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Certificate:
    """The fields of a certificate that the tests compare."""

    subject: str
    names: frozenset[str]
    usages: frozenset[str]
    is_ca: bool
    public_key: str
    pem: str


USAGES = {"TLS Web Server Authentication": "server", "TLS Web Client Authentication": "client"}


def openssl(*words: str, text: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(["openssl", *words], input=text, capture_output=True, text=True, check=False)


def extension_value(heading: str, text: str) -> str:
    """The line below the heading of an extension."""
    match = re.search(rf"{re.escape(heading)}:[^\n]*\n\s+([^\n]+)", text)
    return match.group(1).strip() if match else ""


@functools.cache
def read_certificate(pem: str) -> Certificate:
    result = openssl("x509", "-noout", "-subject", "-nameopt", "RFC2253", "-pubkey", "-text", text=pem)
    assert result.returncode == 0, f"{result.stderr}\n{pem}"
    text = result.stdout
    usages = extension_value("X509v3 Extended Key Usage", text)
    names = extension_value("X509v3 Subject Alternative Name", text)
    subject = re.search(r"^subject=(.*)$", text, re.M)
    public_key = re.search(r"-----BEGIN PUBLIC KEY-----.*-----END PUBLIC KEY-----\n", text, re.S)
    assert subject, text
    assert public_key, text
    return Certificate(
        subject=subject.group(1),
        names=frozenset(name.removeprefix("DNS:").removeprefix("IP Address:") for name in names.split(", ") if name),
        usages=frozenset(USAGES.get(usage, usage) for usage in usages.split(", ") if usage),
        is_ca="CA:TRUE" in extension_value("X509v3 Basic Constraints", text),
        public_key=public_key.group(0),
        pem=pem,
    )


@functools.cache
def issuer(pem: str) -> str:
    """The subject of the CA that signed a certificate."""
    result = openssl("x509", "-noout", "-issuer", "-nameopt", "RFC2253", text=pem)
    assert result.returncode == 0, f"{result.stderr}\n{pem}"
    return result.stdout.strip().removeprefix("issuer=")


def verify(certificates: Sequence[str], *, ca: str, purpose: str) -> str:
    """Verify certificates for a purpose (server or client). Returns the errors of OpenSSL, or an empty string."""
    with tempfile.TemporaryDirectory() as folder:
        paths = []
        for number, pem in enumerate([ca, *certificates]):
            paths.append(Path(folder, f"{number}.pem"))
            paths[-1].write_text(pem, encoding="utf-8")
        done = openssl(
            "verify",
            "-x509_strict",
            "-no-CApath",
            "-CAfile",
            str(paths[0]),
            "-purpose",
            f"ssl{purpose}",
            *map(str, paths[1:]),
        )
    return "" if done.returncode == 0 else done.stdout + done.stderr
