# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: runs an external signer, so that the key of a CA can be kept elsewhere."""

from __future__ import annotations

import datetime
import json
import subprocess
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from ..._common._formats import _x509

if TYPE_CHECKING:
    from cryptography import x509

TIMEOUT_SECONDS = 60.0


class SignerError(Exception):
    """The external signer has failed, or has returned the wrong certificate."""


def sign(
    executable: str,
    authority: str,
    subject: _x509.Subject,
    *,
    issuer: Sequence[x509.Certificate],
    public_key: Any,
    csr: x509.CertificateSigningRequest | None,
    not_after: datetime.datetime,
) -> x509.Certificate:
    """Run the signer. Check that the issuer has signed, and that the certificate has exactly the wanted names."""
    # A signer may copy the names from the request. To refuse its certificate afterwards would be too late.
    if csr is not None and not _x509.asks_only_for(csr, subject):
        raise SignerError(
            f"The signing request for {subject.common_name} has other names or extensions than the host was told to "
            f"ask for, so {executable} did not get it. Check whether the host, or its openssl, was tampered with."
        )
    # Some signers refuse a certificate that outlives its issuer.
    not_after = min(not_after, issuer[0].not_valid_after_utc)
    request = {
        "authority": authority,
        "issuer": _x509.dump_bundle(issuer),
        "common_name": subject.common_name,
        "organizations": list(subject.organizations),
        "dns": list(subject.dns),
        "addresses": list(subject.addresses),
        "usages": list(subject.usages),
        "not_after": not_after.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "public_key": _x509.dump_public_key(public_key),
    }
    if csr is not None:
        request["csr"] = _x509.dump_request(csr)
    try:
        completed = subprocess.run(
            [executable],
            input=json.dumps(request),
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_SECONDS,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise SignerError(f"{executable} could not sign a certificate for {subject.common_name}: {error}") from error
    if completed.returncode != 0:
        raise SignerError(
            f"{executable} did not sign a certificate for {subject.common_name}: "
            f"{completed.stderr.strip() or 'it gives no reason'}"
        )
    content = _x509.read_content(completed.stdout, issuer)
    problem = _find_problem(content, subject, _x509.hash_public_key(public_key))
    if problem:
        raise SignerError(f"The certificate for {subject.common_name} from {executable} cannot be used: {problem}.")
    return _x509.read_bundle(completed.stdout)[0]


def _find_problem(content: _x509.CertificateContent | None, subject: _x509.Subject, public_key: str) -> str:
    """Return what is wrong with the certificate of an external signer, or an empty string."""
    if content is None:
        return "it returned no certificate"
    if not content.issuer:
        return "another CA has signed it than the one in the field issuer of its input"
    if content.public_key != public_key:
        return "it is for another key"
    wanted = [
        subject.common_name,
        tuple(sorted(subject.organizations)),
        tuple(sorted(subject.dns)),
        tuple(sorted(subject.addresses)),
        tuple(sorted(subject.usages)),
    ]
    found = [content.common_name, content.organizations, content.dns, content.addresses, content.usages]
    return "" if found == wanted else f"it has other names or usages: {found}, wanted {wanted}"
