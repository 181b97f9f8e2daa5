# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the observed certificates and bundles of a host with the wanted ones."""

from __future__ import annotations

import hashlib
import time
from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _plan, _x509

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


class Plan:
    """Compares the state of a host with the wanted certificates and bundles."""

    def __init__(
        self, store: _authority.AuthorityStore, observation: Observation, *, renew_before_days: float, renew: Sequence[str] = ()
    ) -> None:
        self._store = store
        self._certificates = observation["certificates"]
        self._files = observation["files"]
        self._renew_before_days = renew_before_days
        self._renew = renew
        self._now = time.time()

    def steps(self, certificates: Iterable[_model.Certificate], trust: Iterable[_model.Trust]) -> list[_plan.CertificateStep]:
        return [step for step in (*map(self.certificate, certificates), *map(self.trust, trust)) if step]

    def certificate(self, wanted: _model.Certificate) -> Optional[_plan.CertificateStep]:
        facts = self._facts(wanted, self._store.known(wanted.authority))
        return _plan.plan_certificate(wanted, facts, **self._options(wanted))

    def renewal(self, wanted: _model.Certificate) -> Optional[tuple[_model.Certificate, _plan.CertificateStep]]:
        # Somebody may have the key of a former authority, and could sign any name with it.
        facts = self._facts(wanted, self._store.trusted_certificates(wanted.authority))
        return _plan.plan_renewal(wanted, facts, **self._options(wanted))

    def _options(self, wanted: _model.Certificate) -> dict[str, Any]:
        return {
            "issuer": self._store.issuer(wanted.authority),
            "now": self._now,
            "renew_before_days": self._renew_before_days,
            "requested": _model.ALL in self._renew or wanted.name.partition(" ")[0] in self._renew,
        }

    def trust(self, wanted: _model.Trust) -> Optional[_plan.CertificateStep]:
        content = bundle(self._store, wanted)
        digest = hashlib.sha256(content.encode()).hexdigest() if content else None
        return _plan.plan_trust(wanted, self._file(wanted.path), digest)

    def _facts(self, wanted: _model.Certificate, authorities: Iterable[x509.Certificate]) -> _plan.Facts:
        found = self._certificates.get(wanted.path)
        if found is None or found["key"] != wanted.key:
            return _plan.Facts()
        content = _x509.read_content(found["pem"] or "", authorities)
        return _plan.Facts(
            recorded=True,
            content=content,
            certificate=self._file(wanted.path),
            key=self._file(wanted.key),
            key_matches=found["key_matches"] and (content is None or content.public_key == found["public_key"]),
        )

    def _file(self, path: str) -> Optional[_plan.Attributes]:
        state = self._files.get(path)
        return _plan.Attributes(**{n: state[n] for n in ("digest", "mode", "owner", "group")}) if state else None


def bundle(store: _authority.AuthorityStore, trust: _model.Trust) -> str:
    return "".join(store.chain(authority) if trust.chain else store.trusted(authority) for authority in trust.authorities)


def retired(paths: Iterable[str], *, in_use: Iterable[_model.Certificate | _model.Trust]) -> list[str]:
    return sorted(set(paths) - {entry.path for entry in in_use})
