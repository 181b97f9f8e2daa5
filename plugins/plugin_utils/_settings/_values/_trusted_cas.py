# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads node_trusted_cas. No message quotes its value, which may have a private key."""

from __future__ import annotations

import datetime
import functools
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _pem
from ..._common._formats import _x509
from ._text_values import NotationError, as_list

VARIABLE = "node_trusted_cas"
EXAMPLE = """["{{ lookup('ansible.builtin.file', inventory_dir ~ '/company-ca.crt') }}"]"""

_BEGIN = "-----BEGIN CERTIFICATE-----"


def parse(value: Any) -> Any:
    """Return one PEM text for each certificate. Order, comments and line breaks of the value change nothing."""
    if isinstance(value, Mapping):
        raise NotationError("is a mapping, but a list is needed", f"Write it like {EXAMPLE}")
    texts = [value] if isinstance(value, str) and _BEGIN in value and not value.startswith("[") else as_list(value)
    certificates: set[str] = set()
    for text in texts if isinstance(texts, list) else [texts]:
        certificates.update(_split_text(str(text)))
    return sorted(certificates)


def name_files(value: Any) -> dict[str, str]:
    """Return each certificate by the name of its file in a trust store."""
    return dict(sorted((_name_file(text), text) for text in parse(value)))


def find_expired(certificates: Iterable[str], *, now: datetime.datetime) -> Iterator[str]:
    """Yield warnings. An error would stop renewals and backups on the day on which a CA expires."""
    for text in certificates:
        [certificate] = _x509.read_bundle(text)
        if certificate.not_valid_after_utc < now:
            yield (
                f"{VARIABLE} has {certificate.subject.rfc4514_string()}, which expired on "
                f"{certificate.not_valid_after_utc:%Y-%m-%d}. No program accepts it. Replace it with its successor."
            )


@functools.cache
def _split_text(text: str) -> tuple[str, ...]:
    if "PRIVATE KEY" in text:
        raise NotationError("has a private key", "Remove it. Hosts need only the certificate of the CA")
    bodies = [block.body for block in _pem.find_blocks(text, _pem.CERTIFICATE)]
    if not bodies and _BEGIN not in text:
        raise NotationError(
            "has an entry without a PEM certificate",
            f"Give the content of the file, like {EXAMPLE}. Convert DER with: openssl x509 -inform der -in FILE",
        )
    if len(bodies) != text.count("-----BEGIN"):
        raise NotationError("has a PEM block that is incomplete, or no certificate", "Remove this block")
    return tuple(_read_ca("".join(body.split())) for body in bodies)


def _read_ca(body: str) -> str:
    if not _x509.HAS_LIBRARY:
        raise NotationError("cannot be read", _x509.MISSING_LIBRARY.rstrip("."))
    try:
        [certificate] = _x509.read_bundle(_pem.PemBlock(_pem.CERTIFICATE, f"\n{body}\n").text)
        # The first version of X.509 has no extensions.
        is_ca = _x509.is_ca(certificate) if certificate.version.value else _x509.is_root(certificate)
    except (_x509.X509Error, ValueError):
        raise NotationError("has a damaged certificate", "Get its file again") from None
    if not is_ca:
        # Red Hat would not add it to its bundle.
        raise NotationError(
            f"has {certificate.subject.rfc4514_string()}, which is not a CA",
            "Give the CA that has signed it. For a self-signed registry, set ca in container_runtime_registries",
        )
    return _x509.dump_bundle([certificate])


def _name_file(text: str) -> str:
    [certificate] = _x509.read_bundle(text)
    subject = certificate.subject.rfc4514_string()
    common_name = re.search(r"CN=([^,]*)", subject)
    words = re.findall(r"[a-z0-9]+", (common_name[1] if common_name else subject).lower()[:64])
    return f"quorate-{'-'.join(words) or 'ca'}-{_x509.fingerprint(certificate)[:16]}.crt"
