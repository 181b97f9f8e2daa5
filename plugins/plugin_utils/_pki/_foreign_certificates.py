# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses hosts whose certificates are of other CAs than those in pki_directory."""

from __future__ import annotations

from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Certificate
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509


def refuse(store: _authority.AuthorityStore, hosts: Mapping[str, Mapping[str, Certificate]]) -> None:
    """Fail if hosts have certificates of an authority that is missing in the directory, or that differs from the one there."""
    found: dict[tuple[str, str], set[str]] = {}
    for host, certificates in hosts.items():
        for authority, paths in _paths(store, certificates).items():
            for path in paths:
                issuer = _x509.issuer_name(_x509.read_bundle(certificates[path]["pem"] or "")[0])
                found.setdefault((authority, issuer), set()).add(host)
    lines = []
    for (authority, issuer), names in sorted(found.items()):
        own = store.certificates(f"{authority}/{_authority.CERTIFICATE}")[:1]
        here = (
            f"{authority}/{_authority.CERTIFICATE} is {_x509.subject_name(own[0])}"
            if own
            else f"{authority}/{_authority.CERTIFICATE} is missing"
        )
        lines.append(f"{show_hosts(names)}: certificates of {issuer}, but {here}")
    if lines:
        shown = "\n".join(lines)
        raise _authority.AuthorityError(
            f"Hosts have certificates of other CAs than those in {store.directory}. Nothing was changed.\n{shown}\n"
            "Set pki_directory to the directory with their CAs, or restore it from a backup. To use a host for another cluster, reset it first."
        )


def _paths(store: _authority.AuthorityStore, certificates: Mapping[str, Certificate]) -> dict[str, list[str]]:
    """Certificates on a host that no known authority signed, as paths by name of the authority."""
    found: dict[str, list[str]] = {}
    for path, entry in sorted(certificates.items()):
        authority = entry.get("authority")
        if authority not in _model.AUTHORITIES or not (pem := entry.get("pem")):
            continue
        content = _x509.read_content(pem, store.known(authority))
        if content is not None and not content.issuer:
            found.setdefault(authority, []).append(path)
    return found
