# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the expiry of certificates and CAs, and the rotation of CAs and keys."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from ....module_utils._pki import _model as _pki_model
from ....module_utils._problem import ERROR, WARNING, Finding, Severity, format_count, show_hosts
from ..._state._pki import _authority_apply, _rotation
from ..._state._witness._validation import KEY_CATEGORIES
from ._model import ClusterFacts
from ._terms import CERTIFICATES, DAY, KEYS, format_days, format_on_host, format_playbook, group_hosts


class InstalledCertificate(NamedTuple):
    """A certificate on a host. These tuples sort by expiry."""

    not_after: float
    host: str
    component: str


def list_certificates(facts: ClusterFacts) -> Iterator[InstalledCertificate]:
    for name, host in facts.hosts.items():
        for certificate in host.certificates:
            yield InstalledCertificate(certificate.not_after, name, certificate.component)


def check_host_certificates(facts: ClusterFacts) -> Iterator[Finding]:
    """Report all expired certificates in one finding, and those that should have been renewed in another."""
    certificates = sorted(list_certificates(facts))
    expired = [certificate for certificate in certificates if certificate.not_after <= facts.now]
    if expired:
        # Only site also starts components that have stopped because of it.
        yield _build_finding(facts, expired, severity=ERROR, others="cannot be used either", playbook="site")
    threshold = facts.now + facts.settings.certificate_seconds
    # No renewal helps a certificate that expires with its CA. check_cas reports that.
    renewable = [certificate for certificate in certificates if certificate.not_after not in facts.authorities.values()]
    expiring = [certificate for certificate in renewable if facts.now < certificate.not_after < threshold]
    if expiring:
        yield _build_finding(facts, expiring, severity=WARNING, others="soon after it", playbook="renew_certificates")


def _build_finding(
    facts: ClusterFacts, certificates: Sequence[InstalledCertificate], *, severity: Severity, others: str, playbook: str
) -> Finding:
    """Name the first certificate, and sum up the rest with the phrase C(others)."""
    first = certificates[0]
    what = f"{first.host}: the certificate of {first.component} {_describe_expiry(first.not_after, facts.now)}"
    if len(certificates) > 1:
        what += f", and {format_count(len(certificates) - 1, 'other')} {others}"
    hosts = sorted({certificate.host for certificate in certificates})
    return Finding(severity, what, format_playbook(facts, playbook), tuple(hosts), category=CERTIFICATES)


def _describe_expiry(not_after: float, now: float) -> str:
    if not not_after:
        return "cannot be read"
    if not_after <= now:
        return f"expired {format_days(now - not_after)} ago"
    return f"expires in {format_days(not_after - now)}"


def check_kubeadm_files(facts: ClusterFacts) -> Iterator[Finding]:
    """Report credentials of kubeadm that something uses, and that do not work or expire soon."""
    if facts.is_outdated(KEY_CATEGORIES):
        return
    warnings = []
    for name, texts in facts.kubeadm_files.items():
        warnings += [(text, name) for text in texts]
    for text, hosts in group_hosts(warnings).items():
        what = f"{show_hosts(hosts)}: {text}. See docs/adopt.md#replace-the-credentials-of-kubeadm"
        yield Finding(
            WARNING, what, format_on_host(facts, hosts, "ls -lR /etc/kubernetes"), hosts, category=CERTIFICATES
        )


def check_cas(facts: ClusterFacts) -> Iterator[Finding]:
    """Report CAs that expire soon, or whose rotation has not ended."""
    # The dates and rotations in an outdated pki are not those of the cluster.
    if facts.is_outdated(KEY_CATEGORIES):
        return
    for name, not_after in facts.authorities.items():
        if not_after - facts.now < _authority_apply.EXPIRY_WARNING_DAYS * DAY:
            severity = ERROR if not_after <= facts.now else WARNING
            command = format_playbook(facts, "rotate_ca", f"-e rotate_only={name}")
            yield Finding(
                severity, f"the CA {name} {_describe_expiry(not_after, facts.now)}", command, category=CERTIFICATES
            )
    rotating = [name for name in facts.rotations if name in _pki_model.ALL_AUTHORITIES]
    yield from _report_rotation(facts, rotating, category=CERTIFICATES, playbook="rotate_ca")


def check_keys(facts: ClusterFacts) -> Iterator[Finding]:
    """Report keys whose rotation has not ended, or that differ between the masters."""
    rotating = [name for name in facts.rotations if name not in _pki_model.ALL_AUTHORITIES]
    yield from _report_rotation(facts, rotating, category=KEYS, playbook="rotate_keys")
    for key, purpose in (("encryption", "encrypt Secrets"), ("service_account", "sign tokens")):
        digests = {name: host.keys[key] for name, host in facts.hosts.items() if key in host.keys}
        if len(set(digests.values())) > 1:
            what = f"{show_hosts(digests)} do not have the same keys that {purpose}"
            yield Finding(ERROR, what, format_playbook(facts, "site"), tuple(digests), category=KEYS)


def _is_rotating_everything(facts: ClusterFacts) -> bool:
    others = set(_rotation.ALL_NAMES).difference(facts.rotations)
    if _pki_model.POOLS not in facts.authorities:
        others -= {_pki_model.POOLS, _rotation.POOL_TOKENS}
    return not others


def _report_rotation(facts: ClusterFacts, names: Sequence[str], *, category: str, playbook: str) -> Iterator[Finding]:
    if names and not facts.is_outdated(KEY_CATEGORIES):
        what = f"the rotation of {', '.join(names)} has not ended"
        command = format_playbook(facts, playbook, f"-e rotate_only={','.join(names)}")
        if _is_rotating_everything(facts):
            command = format_playbook(facts, "rotate_all")
        yield Finding(WARNING, what, command, category=category)
