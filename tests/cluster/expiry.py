"""Replace the certificates and CAs of a cluster by expired ones."""

from __future__ import annotations

import datetime
import json
from collections.abc import Mapping
from pathlib import Path

from cryptography import x509
from testinfra.host import Host

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority
from tests import certificates

from .hosts import run_command, run_parallel

CERTIFICATE_RECORDS = "/var/lib/quorate/certificates.json"
BUNDLES = {
    "/etc/etcd/pki/ca.crt": "etcd",
    "/etc/kubernetes/pki/ca-chain.crt": "kubernetes",
    "/etc/kubernetes/pki/ca.crt": "kubernetes",
    "/etc/kubernetes/pki/etcd-ca.crt": "etcd",
    "/etc/kubernetes/pki/front-proxy-ca.crt": "front_proxy",
}
"""The CA in each bundle on the hosts."""


def expired_copy(pem: str, *, store: _authority.AuthorityStore, authority: str) -> str:
    """Sign the same certificate again, with an end of validity that was yesterday."""
    leaf = x509.load_pem_x509_certificates(pem.encode())[0]
    issuer, key = store.load_signer(authority)
    end = datetime.datetime.now(tz=datetime.timezone.utc) - datetime.timedelta(days=1)
    expired = certificates.build_certificate(
        leaf.subject,
        leaf.public_key(),
        issuer=issuer.subject,
        signing_key=key,
        validity=(end - datetime.timedelta(days=365), end),
        critical=[extension.value for extension in leaf.extensions if extension.critical],
        noncritical=[extension.value for extension in leaf.extensions if not extension.critical],
    )
    return certificates.certificate_pem(expired).decode()


def expire_certificates(hosts: Mapping[str, Host], inventory: Path) -> None:
    """Replace all certificates on all hosts by expired copies."""
    store = _authority.AuthorityStore(str(inventory / "pki"))

    def expire_on_host(name: str) -> None:
        for path, entry in json.loads(run_command(hosts[name], f"cat {CERTIFICATE_RECORDS}"))["certificates"].items():
            pem = expired_copy(run_command(hosts[name], f"cat {path}"), store=store, authority=entry["authority"])
            run_command(hosts[name], f"cat > {path} <<'END'\n{pem}END")

    run_parallel(expire_on_host, hosts)


def expire_cas(hosts: Mapping[str, Host], inventory: Path) -> None:
    """Replace all CAs by expired copies, on the control node and on all hosts, with all certificates that they signed."""
    expire_certificates(hosts, inventory)
    store = _authority.AuthorityStore(str(inventory / "pki"))
    expired = {
        name: expired_copy(store.read_trusted(name), store=store, authority=name) for name in set(BUNDLES.values())
    }
    for name, pem in expired.items():
        for file in ("ca.crt", "trusted.crt"):
            (inventory / "pki" / name / file).write_text(pem, encoding="ascii")

    def expire_on_host(name: str) -> None:
        for path, authority in BUNDLES.items():
            run_command(hosts[name], f"test ! -e {path} || cat > {path} <<'END'\n{expired[authority]}END")

    run_parallel(expire_on_host, hosts)
