# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which certificates and CA bundles of a host to create or renew, and why.

It compares the observed certificates with the wanted ones. Other code on the control node has already parsed them.
"""

from __future__ import annotations

import dataclasses
import time
from typing import Optional

from ....module_utils._pki._model import (
    AS_LONG_AS_CA,
    CERTIFICATE_MODE,
    KEY_MODE,
    Certificate,
    CertificateError,
    TrustBundle,
)
from ..._common._formats._x509 import CertificateContent

DAY = 86400.0


@dataclasses.dataclass(frozen=True)
class Issuer:
    """The certificate with which a CA signs now.

    Attributes:
        fingerprint: digest of the CA certificate.
        chain: digests of the intermediate certificates that a server has to send with its own.
        not_after: expiry, in seconds since the epoch.
        can_sign: whether it has a key or an external signer.
    """

    fingerprint: str
    chain: tuple[str, ...]
    not_after: float
    can_sign: bool = True


@dataclasses.dataclass(frozen=True)
class FileAttributes:
    """Digest, mode, owner and group of an existing file."""

    digest: str
    mode: str
    owner: str
    group: str


@dataclasses.dataclass(frozen=True)
class CertificateFacts:
    """Observed state of one certificate.

    Attributes:
        recorded: whether the record of the host says that the collection installed it.
        content: parsed content; None if the file is missing or invalid.
        certificate: state of its file; None if it is missing.
        key: state of its key file; None if it is missing.
        key_matches: whether the key is the one that was installed with it.
    """

    recorded: bool = False
    content: Optional[CertificateContent] = None
    certificate: Optional[FileAttributes] = None
    key: Optional[FileAttributes] = None
    key_matches: bool = False


@dataclasses.dataclass(frozen=True)
class CertificateStep:
    """One change of a certificate or a CA bundle.

    Attributes:
        verb: C(make) or C(renew) a certificate, C(own) to set owner and mode of its files, C(trust) to write a CA
            bundle.
        path: path of the certificate or bundle.
        reasons: why it is necessary, for people.
        rekey: whether a new key is created too.
    """

    verb: str
    path: str
    reasons: tuple[str, ...]
    rekey: bool = False

    @property
    def signs(self) -> bool:
        return self.verb in ("make", "renew")

    def __str__(self) -> str:
        phrases = {"own": "set owner and mode of", "trust": "write"}
        return f"{phrases.get(self.verb, self.verb)} {self.path}: {'; '.join(self.reasons)}"


# --- plan -------------------------------------------------------------------------------------------------------------


def compute_renewal_window(days: float, renew_before_days: float) -> float:
    """Return how many seconds before its expiry a certificate is renewed: at most half of its lifetime."""
    return min(renew_before_days, days / 2) * DAY


def expires_soon(not_after: float, *, days: float, renew_before_days: float, issuer_ends: float, now: float) -> bool:
    """Return whether to renew a certificate because it expires soon.

    No certificate outlives its issuer. If that expires soon too, a new certificate would not last longer, and every run
    would renew it.
    """
    would_last_longer = min(now + days * DAY, issuer_ends) > not_after
    return would_last_longer and not_after - now < compute_renewal_window(days, renew_before_days)


def plan_certificate(
    wanted: Certificate,
    facts: CertificateFacts,
    *,
    issuer: Optional[Issuer],
    now: float,
    renew_before_days: float,
    requested: bool = False,
) -> Optional[CertificateStep]:
    """Return the change that a certificate needs, or None if it is as wanted.

    With C(requested) it is renewed in any case.
    """
    content = facts.content
    if facts.certificate is None or not facts.recorded:
        return CertificateStep(
            "make",
            wanted.path,
            (f"it is missing ({_summarize(wanted)})",),
            rekey=not (facts.recorded and facts.key_matches),
        )
    if content is None:
        return CertificateStep("renew", wanted.path, ("it cannot be read",), rekey=not facts.key_matches)
    key_reasons = _compare_key(wanted, facts, content)
    reasons = [
        *key_reasons,
        *_compare_subject(wanted, content),
        *_compare_issuer(content, issuer),
    ]
    expiry = describe_wrong_lifetime(content, issuer, days=wanted.days, renew_before_days=renew_before_days, now=now)
    if expiry:
        reasons.append(f"it {expiry}")
    if requested:
        reasons.append("its renewal was requested")
    if reasons:
        rekey = bool(key_reasons) or _has_other_issuer(content, issuer) or _has_other_identity(wanted, content)
        return CertificateStep("renew", wanted.path, tuple(reasons), rekey=rekey)
    attributes = _compare_file_pair(wanted, facts)
    return CertificateStep("own", wanted.path, attributes) if attributes else None


def plan_renewal(
    wanted: Certificate,
    facts: CertificateFacts,
    *,
    issuer: Optional[Issuer],
    now: float,
    renew_before_days: float,
    requested: bool = False,
) -> Optional[tuple[Certificate, CertificateStep]]:
    """Plan the renewal of an installed certificate, or return None if it is neither due nor requested.

    The certificate keeps its names, and only its lifetime is the defined one. Other differences from the definition
    are ignored, because components may not be prepared for them yet.
    """
    content = facts.content
    if not facts.recorded or content is None:
        return None
    expiry = describe_expiry(content, issuer, days=content.days, renew_before_days=renew_before_days, now=now)
    reasons = []
    if expiry:
        reasons.append(f"it {expiry}")
    if requested:
        reasons.append("its renewal was requested")
    if not reasons:
        return None
    installed = dataclasses.replace(wanted, dns=content.dns, addresses=content.addresses, key_type=content.key_type)
    # The host sends the certificate. A compromised host could send that of another user, and would get a new one.
    problems = _compare_subject(installed, content) if content.issuer else ["no trusted authority signed it"]
    if problems:
        raise CertificateError(
            f"{wanted.path} was not renewed, although {reasons[0]}: {'; '.join(problems)}. "
            "Run the playbook site, which applies the inventory."
        )
    key_reasons = _compare_key(installed, facts, content)
    rekey = bool(key_reasons) or _has_other_issuer(content, issuer)
    return installed, CertificateStep("renew", wanted.path, (*key_reasons, *reasons), rekey=rekey)


def _summarize(wanted: Certificate) -> str:
    summary = f"{wanted.authority} signs {wanted.common_name}"
    names = wanted.dns + wanted.addresses
    if names:
        summary += f", for {', '.join(names)}"
    return summary


def plan_trust(wanted: TrustBundle, file: Optional[FileAttributes], digest: Optional[str]) -> Optional[CertificateStep]:
    """Return the change that a CA bundle needs, or None if it is as wanted.

    The digest is None if its CAs do not exist yet.
    """
    if file is None:
        return CertificateStep("trust", wanted.path, ("it is missing",))
    reasons = []
    if file.digest != digest:
        reasons.append("the trusted authorities differ")
    reasons += _compare_attributes(file, owner=wanted.owner, group=wanted.group, mode=wanted.mode)
    return CertificateStep("trust", wanted.path, tuple(reasons)) if reasons else None


def _compare_key(wanted: Certificate, facts: CertificateFacts, content: CertificateContent) -> list[str]:
    if facts.key is None:
        return ["its key is missing"]
    if not facts.key_matches:
        return ["its key is not the one that it was made with"]
    if content.key_type != wanted.key_type:
        return [f"key type differs ({content.key_type}, wanted {wanted.key_type})"]
    return []


def _compare_subject(wanted: Certificate, content: CertificateContent) -> list[str]:
    reasons = []
    if content.common_name != wanted.common_name:
        reasons.append(f"common name differs ({content.common_name}, wanted {wanted.common_name})")
    for label, actual, expected in (
        ("organizations differ", content.organizations, wanted.organizations),
        ("names differ", content.dns + content.addresses, wanted.dns + wanted.addresses),
        ("usages differ", content.usages, wanted.usages),
    ):
        if actual != expected:
            added = [f"+{name}" for name in expected if name not in actual]
            removed = [f"-{name}" for name in actual if name not in expected]
            reasons.append(f"{label} ({', '.join(added + removed)})")
    return reasons


def _has_other_issuer(content: CertificateContent, issuer: Optional[Issuer]) -> bool:
    """Return whether the CA was replaced.

    That may be because keys were compromised, so the key of the certificate is replaced too.
    """
    return issuer is not None and content.issuer != issuer.fingerprint


def _has_other_identity(wanted: Certificate, content: CertificateContent) -> bool:
    """Return whether the certificate was issued to another identity.

    It then needs a new key: a cloned host must not keep the key of the original, nor a banned one its own.
    """
    lost = set(content.dns + content.addresses) - set(wanted.dns + wanted.addresses)
    gained = set(wanted.organizations) - set(content.organizations)
    return content.common_name != wanted.common_name or bool(lost or gained)


def _compare_issuer(content: CertificateContent, issuer: Optional[Issuer]) -> list[str]:
    if issuer is None or content.issuer != issuer.fingerprint:
        return ["issuer differs"]
    return ["intermediate authorities differ"] if content.chain != issuer.chain else []


def describe_expiry(
    content: CertificateContent, issuer: Optional[Issuer], *, days: int, renew_before_days: float, now: float
) -> str:
    """Say when a certificate expires or expired. Return an empty string if that is no reason to renew it."""
    if issuer is None:
        return ""
    is_due = expires_soon(
        content.not_after, days=days, renew_before_days=renew_before_days, issuer_ends=issuer.not_after, now=now
    )
    if not is_due:
        return ""
    verb = "expired" if content.not_after <= now else "expires"
    return f"{verb} on {format_date(content.not_after)}"


def describe_wrong_lifetime(
    content: CertificateContent, issuer: Optional[Issuer], *, days: int, renew_before_days: float, now: float
) -> str:
    """Say that a certificate expires soon, or at another time than wanted. Otherwise return an empty string."""
    if days == AS_LONG_AS_CA:
        # A CA without a key has to stay usable until a rotation has replaced it.
        if issuer and issuer.can_sign and issuer.not_after > max(content.not_after, now):
            verb = "expired" if content.not_after <= now else "expires"
            return f"{verb} on {format_date(content.not_after)}, before its CA"
        return describe_expiry(content, issuer, days=content.days, renew_before_days=renew_before_days, now=now)
    if content.not_after - now > (days + 1) * DAY:
        return f"would be valid until {format_date(content.not_after)}, but {days} days are wanted"
    return describe_expiry(content, issuer, days=days, renew_before_days=renew_before_days, now=now)


def _compare_file_pair(wanted: Certificate, facts: CertificateFacts) -> tuple[str, ...]:
    reasons = []
    for label, file, mode in (("certificate", facts.certificate, CERTIFICATE_MODE), ("key", facts.key, KEY_MODE)):
        if file is not None:
            found = _compare_attributes(file, owner=wanted.owner, group=wanted.group, mode=mode)
            reasons += [f"{label}: {reason}" for reason in found]
    return tuple(reasons)


def _compare_attributes(file: FileAttributes, *, owner: str, group: str, mode: str) -> list[str]:
    pairs = (("owner", file.owner, owner), ("group", file.group, group), ("mode", file.mode, mode))
    return [f"{label} is {actual}, wanted {expected}" for label, actual, expected in pairs if actual != expected]


def format_date(moment: float) -> str:
    """Format a time as a date in UTC."""
    return time.strftime("%Y-%m-%d", time.gmtime(moment))
