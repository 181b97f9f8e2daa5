# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the observed certificates and bundles of a host with the wanted ones."""

from __future__ import annotations

import dataclasses
import hashlib
import time
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any, Optional

from ...module_utils import _component_table
from ...module_utils._host_observation import Observation
from ...module_utils._pki import _model
from .._common._formats import _x509
from .._state._expulsion import _authorization
from .._state._pki import _authority, _plan
from . import _bans

if TYPE_CHECKING:
    from cryptography import x509

ARGUMENT_SPEC: dict[str, Any] = {
    "certificates": {"type": "list", "elements": "dict", "default": []},
    "trust": {"type": "list", "elements": "dict", "default": []},
    "pki_directory": {"type": "path", "required": True},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "renew": {"type": "list", "elements": "str", "default": []},
    "renew_only": {"type": "bool", "default": False},
    "renew_before_days": {"type": "int", "default": _model.RENEW_BEFORE_DAYS},
    "retired": {"type": "list", "elements": "path", "default": []},
}
"""The arguments of the action certificates."""


class Planner:
    """Compares the state of a host with the wanted certificates and bundles."""

    def __init__(
        self,
        store: _authority.AuthorityStore,
        observation: Observation,
        *,
        renew_before_days: float,
        renew: Sequence[str] = (),
    ) -> None:
        self._store = store
        self._certificates = observation["certificates"]
        self._files = observation["files"]
        self._renew_before_days = renew_before_days
        self._renew = renew
        self._now = time.time()

    def plan_steps(
        self, certificates: Iterable[_model.Certificate], trust: Iterable[_model.TrustBundle]
    ) -> list[_plan.CertificateStep]:
        """Return a step for each certificate and each bundle that has to change."""
        steps = [self._plan_certificate(certificate) for certificate in certificates]
        steps += [self._plan_trust(bundle) for bundle in trust]
        return [step for step in steps if step]

    def _plan_certificate(self, wanted: _model.Certificate) -> Optional[_plan.CertificateStep]:
        facts = self._read_facts(wanted, self._store.read_known(wanted.authority))
        step = _plan.plan_certificate(wanted, facts, **self._build_options(wanted))
        if step and step.verb == "renew" and self._lasts_until_next_stage(wanted, facts):
            return None
        return step

    def _lasts_until_next_stage(self, wanted: _model.Certificate, facts: _plan.CertificateFacts) -> bool:
        """Return whether a valid certificate stays while a rotation adds the successor of a CA without a key.

        Running components do not accept that successor yet, and the next stage replaces all certificates.
        """
        if self._store.choose_client_ca_file(wanted.authority) != _authority.NEXT_CERTIFICATE:
            return False
        content = facts.content
        return bool(facts.key and facts.key_matches and content and content.not_after > self._now)

    def plan_renewal(self, wanted: _model.Certificate) -> Optional[tuple[_model.Certificate, _plan.CertificateStep]]:
        """Plan the renewal of a certificate that the host already has, for the option renew_only."""
        # Somebody may have the key of a former CA, and could sign any name with it.
        facts = self._read_facts(wanted, self._store.read_trusted_certificates(wanted.authority))
        return _plan.plan_renewal(wanted, facts, **self._build_options(wanted))

    def _build_options(self, wanted: _model.Certificate) -> dict[str, Any]:
        return {
            "issuer": self._store.read_issuer(wanted.authority),
            "now": self._now,
            "renew_before_days": self._renew_before_days,
            "requested": _model.ALL in self._renew or wanted.name.partition(" ")[0] in self._renew,
        }

    def _plan_trust(self, wanted: _model.TrustBundle) -> Optional[_plan.CertificateStep]:
        content = build_trust_bundle(self._store, wanted)
        digest = hashlib.sha256(content.encode()).hexdigest() if content else None
        return _plan.plan_trust(wanted, self._get_file_attributes(wanted.path), digest)

    def _read_facts(
        self, wanted: _model.Certificate, authorities: Iterable[x509.Certificate]
    ) -> _plan.CertificateFacts:
        observed = self._certificates.get(wanted.path)
        if observed is None or observed["key"] != wanted.key:
            return _plan.CertificateFacts()
        content = _x509.read_content(observed["pem"] or "", authorities)
        return _plan.CertificateFacts(
            recorded=True,
            content=content,
            certificate=self._get_file_attributes(wanted.path),
            key=self._get_file_attributes(wanted.key),
            key_matches=observed["key_matches"] and (content is None or content.public_key == observed["public_key"]),
        )

    def _get_file_attributes(self, path: str) -> Optional[_plan.FileAttributes]:
        file = self._files.get(path)
        if not file:
            return None
        return _plan.FileAttributes(digest=file["digest"], mode=file["mode"], owner=file["owner"], group=file["group"])


def complete_certificates(
    certificates: Iterable[_model.Certificate], *, store: _authority.AuthorityStore, bans: _bans.Bans
) -> tuple[_model.Certificate, ...]:
    """Add to the defined certificates what follows from their CAs, and from the bans of former hosts."""
    return tuple(bans.exempt(_limit_lifetime(certificate, store)) for certificate in certificates)


def _limit_lifetime(certificate: _model.Certificate, store: _authority.AuthorityStore) -> _model.Certificate:
    """Ask an external signer for a year unless the user has chosen a lifetime, because its policy may allow no more."""
    if certificate.days == _model.AS_LONG_AS_CA and store.find_external_signer(certificate.authority):
        return dataclasses.replace(certificate, days=_model.YEAR_DAYS)
    return certificate


def list_banned_components(certificates: Iterable[_model.Certificate], observation: Observation) -> list[str]:
    """Return the components whose installed certificates are banned, as on a removed host that returns.

    They would read a new one only after minutes, and kubelet registers its node only when it starts.
    """
    groups: set[str] = set()
    for certificate in certificates:
        exemptions = {group for group in certificate.organizations if group.startswith(_authorization.GROUP_PREFIX)}
        installed = observation["certificates"].get(certificate.path)
        content = _x509.read_content(installed["pem"] or "", ()) if exemptions and installed else None
        if content and exemptions.isdisjoint(content.organizations):
            groups.update(certificate.organizations)
    return [row.name for row in _component_table.iter_components() if row.identity and row.identity.group in groups]


def build_trust_bundle(store: _authority.AuthorityStore, trust: _model.TrustBundle) -> str:
    """Return the content of a file with the certificates of some CAs."""
    read_pem = store.read_chain if trust.chain else store.read_trusted
    return "".join(read_pem(name) for name in trust.authorities)


def select_retired(paths: Iterable[str], *, in_use: Iterable[_model.Certificate | _model.TrustBundle]) -> list[str]:
    """Return those of the paths that no wanted certificate or bundle uses."""
    return sorted(set(paths) - {entry.path for entry in in_use})
