# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates and compares kubeconfig files with an embedded certificate. It does not access files."""

from __future__ import annotations

import base64
import dataclasses
import json
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Optional

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _plan, _x509

if TYPE_CHECKING:
    from cryptography import x509


class UnusableError(Exception):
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
    """

    cluster: str
    server: str
    others: tuple[tuple[str, str], ...]
    common_name: str
    organizations: tuple[str, ...]
    trusted: str

    @property
    def servers(self) -> tuple[str, ...]:
        return (self.server, *(server for _name, server in self.others))


def render(wanted: Kubeconfig, *, certificate: str, key: str) -> str:
    """Content of the file."""
    authorities = _encoded(wanted.trusted)
    servers = {wanted.cluster: wanted.server, **{f"{wanted.cluster}-{name}": server for name, server in wanted.others}}
    user = {"client-certificate-data": _encoded(certificate), "client-key-data": _encoded(key)}
    content = {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [
            {"name": name, "cluster": {"server": server, "certificate-authority-data": authorities}}
            for name, server in servers.items()
        ],
        "users": [{"name": wanted.common_name, "user": user}],
        "contexts": [
            {"name": f"{wanted.common_name}@{name}", "context": {"cluster": name, "user": wanted.common_name}}
            for name in servers
        ],
        "current-context": f"{wanted.common_name}@{wanted.cluster}",
    }
    # Convert through JSON, because PyYAML rejects the string type of ansible-core 2.18.
    return yaml.safe_dump(json.loads(json.dumps(content)), sort_keys=False)


def read(text: Optional[bytes], authorities: Iterable[x509.Certificate]) -> tuple[Kubeconfig, _plan.Content]:
    """Parse the content of a file, and its certificate."""
    if text is None:
        raise UnusableError("it is missing")
    try:
        parsed = yaml.safe_load(text)
        (first, *rest), user = parsed["clusters"], parsed["users"][0]["user"]
        certificate, key = _decoded(user["client-certificate-data"]), _decoded(user["client-key-data"])
        content = _x509.read_content(certificate, authorities)
        key_digest = _x509.public_digest(_x509.read_private_key(key.encode()).public_key())
        there = Kubeconfig(
            cluster=first["name"],
            server=first["cluster"]["server"],
            others=tuple((entry["name"][len(first["name"]) + 1 :], entry["cluster"]["server"]) for entry in rest),
            common_name=parsed["users"][0]["name"],
            organizations=content.organizations if content else (),
            trusted=_decoded(first["cluster"]["certificate-authority-data"]),
        )
    except (yaml.YAMLError, LookupError, TypeError, ValueError, AttributeError, _x509.X509Error):
        raise UnusableError("it cannot be read") from None
    if content is None or content.public_key != key_digest:
        raise UnusableError("its certificate and key do not fit")
    return there, content


def reasons(
    wanted: Kubeconfig,
    text: Optional[bytes],
    *,
    issuer: Optional[_plan.Issuer],
    authorities: Iterable[x509.Certificate],
    days: int,
    renew_before_days: float,
    now: float,
) -> list[str]:
    """Why the file has to be written. Empty if it is up to date."""
    try:
        there, content = read(text, authorities)
    except UnusableError as error:
        return [str(error)]
    end = _plan.lifetime_reason(content, issuer, days=days, renew_before_days=renew_before_days, now=now)
    return _differences(there, wanted, content, issuer) + ([f"its certificate {end}"] if end else [])


def renewal(
    text: Optional[bytes],
    *,
    issuer: Optional[_plan.Issuer],
    authorities: Iterable[x509.Certificate],
    renew_before_days: float,
    now: float,
) -> Optional[tuple[Kubeconfig, list[str]]]:
    """The present content of the file, and why its certificate has to be renewed. None if it does not expire soon, or cannot be read."""
    try:
        there, content = read(text, authorities)
    except UnusableError:
        return None
    end = _plan.expiry_reason(content, issuer, days=content.days, renew_before_days=renew_before_days, now=now)
    # Somebody may have renamed the user in the file.
    return (dataclasses.replace(there, common_name=content.common_name), [f"its certificate {end}"]) if end else None


def with_kept_server(wanted: Kubeconfig, text: Optional[bytes]) -> Kubeconfig:
    """The wanted content, with the server of the file if that is one of the other servers. A firewall may block the outer address of a master."""
    inner = [server for _name, server in wanted.others]
    try:
        server = read(text, ())[0].server
    except UnusableError:
        return wanted
    return dataclasses.replace(wanted, server=server) if server in inner and wanted.server not in inner else wanted


def other_cluster(wanted: Kubeconfig, text: Optional[bytes], authorities: Iterable[x509.Certificate]) -> str:
    """The server in a file that gives access to another cluster: it has another CA and none of the wanted servers. Otherwise empty."""
    try:
        there, content = read(text, authorities)
    except UnusableError:
        return ""
    return "" if content.issuer or set(there.servers) & set(wanted.servers) else there.server


def expiry_day(text: Optional[bytes]) -> str:
    """The last day on which the certificate is valid. Empty if the file cannot be read."""
    try:
        return _plan.day(read(text, ())[1].not_after)
    except UnusableError:
        return ""


def _differences(
    there: Kubeconfig, wanted: Kubeconfig, content: _plan.Content, issuer: Optional[_plan.Issuer]
) -> list[str]:
    pairs = (("cluster", there.cluster, wanted.cluster), ("server", there.server, wanted.server))
    found = [f"{what} differs ({is_}, wanted {want})" for what, is_, want in pairs if is_ != want]
    if there.others != wanted.others:
        found.append("the list of further servers differs")
    if (content.common_name, there.common_name) != (wanted.common_name, wanted.common_name):
        found.append(f"user differs ({content.common_name}, wanted {wanted.common_name})")
    if there.organizations != wanted.organizations:
        found.append(f"groups differ ({', '.join(there.organizations)}, wanted {', '.join(wanted.organizations)})")
    if there.trusted != wanted.trusted:
        found.append("the trusted authorities differ")
    if issuer is None or content.issuer != issuer.fingerprint:
        found.append("issuer differs")
    return found


def _encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _decoded(data: Any) -> str:
    return base64.b64decode(str(data), validate=True).decode()
