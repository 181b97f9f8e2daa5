# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: refuses hosts whose certificates are of other CAs than those in pki_directory."""

from __future__ import annotations

from collections.abc import Mapping

from ....module_utils._host_observation import Certificate
from ....module_utils._pki import _model
from ....module_utils._problem import show_hosts
from ..._common._formats import _x509
from . import _authority


def refuse(store: _authority.AuthorityStore, hosts: Mapping[str, Mapping[str, Certificate]]) -> None:
    """Fail if hosts have certificates of a CA that is missing in the directory, or that differs from the one there."""
    hosts_by_issuer: dict[tuple[str, str], set[str]] = {}
    for host, certificates in hosts.items():
        for authority, paths in _find_foreign_paths(store, certificates).items():
            for path in paths:
                chain = _x509.read_bundle(certificates[path]["pem"] or "")
                issuer = _x509.describe_issuer(chain[0])
                hosts_by_issuer.setdefault((authority, issuer), set()).add(host)
    lines = []
    for (authority, issuer), names in sorted(hosts_by_issuer.items()):
        ca_file = f"{authority}/{_authority.CERTIFICATE}"
        local_chain = store.read_certificates(ca_file)
        local_ca = _x509.describe_subject(local_chain[0]) if local_chain else "missing"
        lines.append(f"{show_hosts(names)}: certificates of {issuer}, but {ca_file} is {local_ca}")
    if lines:
        details = "\n".join(lines)
        raise _authority.AuthorityError(
            f"Hosts have certificates of other CAs than those in {store.directory}. Nothing was "
            f"changed.\n{details}\nSet pki_directory to the directory with their CAs, or restore it from a backup. "
            "To use a host for another cluster, reset it first."
        )


def _find_foreign_paths(
    store: _authority.AuthorityStore, certificates: Mapping[str, Certificate]
) -> dict[str, list[str]]:
    """Return the paths of the certificates that no known CA has signed, by the name of their CA."""
    paths: dict[str, list[str]] = {}
    for path, entry in sorted(certificates.items()):
        authority = entry.get("authority")
        pem = entry.get("pem")
        if authority not in _model.AUTHORITIES or not pem:
            continue
        content = _x509.read_content(pem, store.read_known(authority))
        if content is not None and not content.issuer:
            paths.setdefault(authority, []).append(path)
    return paths
