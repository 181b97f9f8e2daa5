# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets a program of the user sign a certificate, so that the key of the CA can be in another place."""

from __future__ import annotations

import dataclasses
import datetime
import json
import subprocess
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _plan, _x509

if TYPE_CHECKING:
    from cryptography import x509

SECONDS = 60.0


class SignerError(Exception):
    """The program has failed, or has returned another certificate than the wanted one."""


def sign(
    program: str,
    authority: str,
    subject: _x509.Subject,
    *,
    issuer: Sequence[x509.Certificate],
    public_key: Any,
    not_after: datetime.datetime,
) -> x509.Certificate:
    """Let the program sign. Check that the issuer has signed, and that the certificate has exactly the wanted names."""
    request = {
        "authority": authority,
        "issuer": _x509.bundle_pem(issuer),
        **{
            name: value if isinstance(value, str) else list(value)
            for name, value in dataclasses.asdict(subject).items()
        },
        "not_after": not_after.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "public_key": _x509.public_pem(public_key),
    }
    try:
        done = subprocess.run(
            [program], input=json.dumps(request), capture_output=True, text=True, check=False, timeout=SECONDS
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise SignerError(f"{program} could not sign a certificate for {subject.common_name}: {error}") from error
    if done.returncode != 0:
        raise SignerError(
            f"{program} did not sign a certificate for {subject.common_name}: {done.stderr.strip() or 'it gives no reason'}"
        )
    content = _x509.read_content(done.stdout, issuer)
    problem = (
        "it returned no certificate"
        if content is None
        else _difference(content, subject, _x509.public_digest(public_key))
    )
    if problem:
        raise SignerError(f"The certificate for {subject.common_name} from {program} cannot be used: {problem}.")
    return _x509.read_bundle(done.stdout)[0]


def _difference(content: _plan.Content, subject: _x509.Subject, public_key: str) -> str:
    """What is wrong with a certificate that another program has signed. Empty if nothing is."""
    if not content.issuer:
        return "another CA has signed it than the one in the field issuer of its input"
    if content.public_key != public_key:
        return "it is for another key"
    wanted = [
        subject.common_name,
        *(tuple(sorted(names)) for names in (subject.organizations, subject.dns, subject.addresses, subject.usages)),
    ]
    found = [content.common_name, content.organizations, content.dns, content.addresses, content.usages]
    return "" if found == wanted else f"it has other names or usages: {found}, wanted {wanted}"
