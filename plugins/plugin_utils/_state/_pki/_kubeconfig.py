# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates and compares kubeconfig files with an embedded certificate.

It does not access files.
"""

from __future__ import annotations

import base64
import dataclasses
import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Optional

import yaml

from ..._common._formats import _x509
from . import _plan

if TYPE_CHECKING:
    from cryptography import x509


class KubeconfigError(Exception):
    """A kubeconfig file cannot be used. Holds the reason."""


@dataclasses.dataclass(frozen=True)
class Kubeconfig:
    """The cluster and the user of a kubeconfig file.

    Attributes:
        cluster: name of the cluster.
        server: URL of the default context.
        others: further URLs of the same cluster, each with the suffix of its context.
        common_name: name of the user.
        organizations: groups of the user.
        trusted: CA bundle of the cluster.
        qualify_user: whether the entry of the user has the name of the cluster too. kubectl merges files by these names.
        namespace: that of the contexts, or an empty text. People change it with kubectl, so it is never compared.
    """

    cluster: str
    server: str
    others: tuple[tuple[str, str], ...]
    common_name: str
    organizations: tuple[str, ...]
    trusted: str
    qualify_user: bool = False
    namespace: str = ""

    @property
    def servers(self) -> tuple[str, ...]:
        return (self.server, *(server for _name, server in self.others))


def render(wanted: Kubeconfig, *, certificate: str, key: str) -> str:
    """Return the content of the file."""
    authorities = _encode_base64(wanted.trusted)
    servers = {wanted.cluster: wanted.server}
    for suffix, server in wanted.others:
        servers[f"{wanted.cluster}-{suffix}"] = server
    user = {"client-certificate-data": _encode_base64(certificate), "client-key-data": _encode_base64(key)}
    user_entry = f"{wanted.common_name}@{wanted.cluster}" if wanted.qualify_user else wanted.common_name
    context = {"user": user_entry}
    if wanted.namespace:
        context["namespace"] = wanted.namespace
    content = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [
            {"name": name, "cluster": {"server": server, "certificate-authority-data": authorities}}
            for name, server in servers.items()
        ],
        "users": [{"name": user_entry, "user": user}],
        "contexts": [
            {"name": f"{wanted.common_name}@{name}", "context": {"cluster": name, **context}} for name in servers
        ],
        "current-context": f"{wanted.common_name}@{wanted.cluster}",
    }
    # Convert through JSON, because PyYAML rejects the string types of Ansible.
    return yaml.safe_dump(json.loads(json.dumps(content)), sort_keys=False)


def read(text: Optional[bytes], authorities: Iterable[x509.Certificate]) -> tuple[Kubeconfig, _x509.CertificateContent]:
    """Parse the content of a file, and its certificate."""
    if text is None:
        raise KubeconfigError("it is missing")
    try:
        parsed = yaml.safe_load(text)
        first, *rest = parsed["clusters"]
        user = parsed["users"][0]["user"]
        certificate = _decode_base64(user["client-certificate-data"])
        key = _decode_base64(user["client-key-data"])
        content = _x509.read_content(certificate, authorities)
        private_key = _x509.read_private_key(key.encode())
        key_digest = _x509.hash_public_key(private_key.public_key())
        others = []
        for entry in rest:
            suffix = entry["name"][len(first["name"]) + 1 :]
            others.append((suffix, entry["cluster"]["server"]))
        user_entry = parsed["users"][0]["name"]
        qualify_user = content is not None and user_entry == f"{content.common_name}@{first['name']}"
        existing = Kubeconfig(
            cluster=first["name"],
            server=first["cluster"]["server"],
            others=tuple(others),
            common_name=content.common_name if content and qualify_user else user_entry,
            organizations=content.organizations if content else (),
            trusted=_decode_base64(first["cluster"]["certificate-authority-data"]),
            qualify_user=qualify_user,
            namespace=_read_namespace(parsed),
        )
    except (yaml.YAMLError, LookupError, TypeError, ValueError, AttributeError, _x509.X509Error):
        raise KubeconfigError("it cannot be read") from None
    if content is None or content.public_key != key_digest:
        raise KubeconfigError("its certificate and key do not match")
    return existing, content


def find_write_reasons(
    wanted: Kubeconfig,
    text: Optional[bytes],
    *,
    issuer: Optional[_plan.Issuer],
    authorities: Iterable[x509.Certificate],
    days: int,
    renew_before_days: float,
    now: float,
) -> list[str]:
    """Return why the file has to be written. The result is empty if it is up to date."""
    try:
        existing, content = read(text, authorities)
    except KubeconfigError as error:
        return [str(error)]
    differences = _find_differences(existing, wanted, content, issuer)
    expiry = _plan.describe_wrong_lifetime(content, issuer, days=days, renew_before_days=renew_before_days, now=now)
    if expiry:
        differences.append(f"its certificate {expiry}")
    return differences


def plan_renewal(
    text: Optional[bytes],
    *,
    issuer: Optional[_plan.Issuer],
    authorities: Iterable[x509.Certificate],
    renew_before_days: float,
    now: float,
) -> Optional[tuple[Kubeconfig, list[str]]]:
    """Return the present content of the file, and why its certificate has to be renewed.

    Return None if the certificate does not expire soon, or if the file cannot be read.
    """
    try:
        existing, content = read(text, authorities)
    except KubeconfigError:
        return None
    expiry = _plan.describe_expiry(content, issuer, days=content.days, renew_before_days=renew_before_days, now=now)
    if not expiry:
        return None
    # Somebody may have renamed the user in the file.
    renewed = dataclasses.replace(existing, common_name=content.common_name)
    return renewed, [f"its certificate {expiry}"]


def keep_server(wanted: Kubeconfig, text: Optional[bytes]) -> Kubeconfig:
    """Return the wanted content, with the server of the file if that is one of the other servers.

    A firewall may block the outer address of a master.
    """
    try:
        existing, _content = read(text, ())
    except KubeconfigError:
        return wanted
    other_servers = [server for _name, server in wanted.others]
    if existing.server in other_servers and wanted.server not in other_servers:
        return dataclasses.replace(wanted, server=existing.server)
    return wanted


def find_foreign_server(wanted: Kubeconfig, text: Optional[bytes], authorities: Iterable[x509.Certificate]) -> str:
    """Return the server of a file that belongs to another cluster, or an empty string.

    Such a file has another CA and none of the wanted servers.
    """
    try:
        existing, content = read(text, authorities)
    except KubeconfigError:
        return ""
    shared_servers = set(existing.servers) & set(wanted.servers)
    if content.issuer or shared_servers:
        return ""
    return existing.server


def read_expiry_date(text: Optional[bytes]) -> str:
    """Return the last day on which the certificate is valid. The result is empty if the file cannot be read."""
    try:
        _existing, content = read(text, ())
    except KubeconfigError:
        return ""
    return _plan.format_date(content.not_after)


def _read_namespace(parsed: dict[str, Any]) -> str:
    """Return the namespace of the current context, or an empty text."""
    for entry in parsed.get("contexts") or []:
        if entry["name"] == parsed.get("current-context"):
            return str(entry["context"].get("namespace") or "")
    return ""


def _find_differences(
    existing: Kubeconfig, wanted: Kubeconfig, content: _x509.CertificateContent, issuer: Optional[_plan.Issuer]
) -> list[str]:
    differences = []
    if existing.cluster != wanted.cluster:
        differences.append(f"cluster differs ({existing.cluster}, wanted {wanted.cluster})")
    if existing.server != wanted.server:
        differences.append(f"server differs ({existing.server}, wanted {wanted.server})")
    if existing.others != wanted.others:
        differences.append("the list of further servers differs")
    if content.common_name != wanted.common_name or existing.common_name != wanted.common_name:
        differences.append(f"user differs ({content.common_name}, wanted {wanted.common_name})")
    if existing.qualify_user != wanted.qualify_user:
        differences.append("the name of the user's entry differs")
    if existing.organizations != wanted.organizations:
        differences.append(
            f"groups differ ({', '.join(existing.organizations)}, wanted {', '.join(wanted.organizations)})"
        )
    if existing.trusted != wanted.trusted:
        differences.append("the trusted authorities differ")
    if issuer is None or content.issuer != issuer.fingerprint:
        differences.append("issuer differs")
    return differences


def _encode_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _decode_base64(data: Any) -> str:
    return base64.b64decode(str(data), validate=True).decode()
