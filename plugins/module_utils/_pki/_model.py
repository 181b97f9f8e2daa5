# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: definitions of certificates and CA bundles, and their validation."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .. import _component_table

AUTHORITIES = ("kubernetes", "etcd", "front_proxy")
POOLS = "pools"
"""The CA of the nodes of pools. Only clusters with pools have it, and only their controller managers sign with it."""
ALL_AUTHORITIES = (*AUTHORITIES, POOLS)
USAGES = ("server", "client")
# A CA that expires within a day is refused when it has to sign. 100 years is an arbitrary upper limit.
MIN_CA_DAYS = 2
MAX_DAYS = 36500
AS_LONG_AS_CA = 0
"""The lifetime of a certificate that expires together with its CA."""
YEAR_DAYS = 365
RENEW_BEFORE_DAYS = 1825
"""Half of ten years. A shorter certificate is renewed after half of its own lifetime."""
COMPONENTS = (
    "etcd",
    "flannel",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-proxy",
    "kube-scheduler",
    "kubelet",
    "metrics-proxy",
    "metrics-server",
    "pool-approver",
    *(component.name for component, _identity in _component_table.list_standalone_identities()),
)
"""Components with certificates. The names of their certificates start with them."""
ALL = "all"
KEY_TYPES = ("ecdsa-p256", "ecdsa-p384", "rsa-2048", "rsa-3072", "rsa-4096")

CERTIFICATE_MODE = "0644"
KEY_MODE = "0600"

# A name of only digits and dots is not accepted: it is a mistyped address.
_DNS_NAME = re.compile(
    r"(?=.{1,253}\Z)(?![0-9.]+\.[0-9]+\Z)[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?(\.[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?)*\Z"
)
_OWNER = re.compile(r"[a-z_0-9][-a-z0-9_.]{0,31}\Z")
_PATH = re.compile(r"(/[A-Za-z0-9_][-A-Za-z0-9_.:@]*)+\Z")
# X.520 allows 64 characters for a common name and for an organization. Libraries refuse longer ones.
_SUBJECT = re.compile(r"[\x21-\x7e]{1,64}\Z")


class CertificateError(Exception):
    """The definition of a certificate or CA bundle is invalid."""


@dataclasses.dataclass(frozen=True)
class Certificate:
    """Definition of a certificate on a host.

    Attributes:
        path: absolute path of the certificate on the host. It identifies the certificate.
        key: absolute path of its key.
        name: name for people; the path by default.
        authority: CA that signs it, one of AUTHORITIES.
        common_name: common name of the subject. Kubernetes and etcd use it as the user name.
        organizations: organizations of the subject. Kubernetes uses them as groups.
        dns: DNS names, sorted.
        addresses: IP addresses in canonical form, sorted.
        usages: extended key usages, of USAGES.
        owner: user that owns certificate and key.
        group: group that owns them.
        days: lifetime of a new certificate, or AS_LONG_AS_CA.
        key_type: one of KEY_TYPES.
    """

    path: str
    key: str
    name: str
    authority: str
    common_name: str
    organizations: tuple[str, ...]
    dns: tuple[str, ...]
    addresses: tuple[str, ...]
    usages: tuple[str, ...]
    owner: str
    group: str
    days: int
    key_type: str


@dataclasses.dataclass(frozen=True)
class TrustBundle:
    """Definition of a CA bundle on a host.

    Attributes:
        chain: whether the bundle also contains the issuers of the trusted certificates, up to the root.
    """

    path: str
    authorities: tuple[str, ...]
    chain: bool
    owner: str
    group: str
    mode: str


# --- definition -------------------------------------------------------------------------------------------------------


def parse_certificate(entry: Mapping[str, Any]) -> Certificate:
    """Parse and check the definition of a certificate."""
    fields = {field.name for field in dataclasses.fields(Certificate)}
    unknown = sorted(set(entry) - fields)
    if unknown:
        raise CertificateError(f"A certificate has no {', '.join(unknown)}. It has {', '.join(sorted(fields))}.")
    path = _check_pattern("path", entry.get("path"), _PATH)
    try:
        alternative_names = list(entry.get("dns") or []) + list(entry.get("addresses") or [])
        names, addresses = _split_names(alternative_names)
        owner = _check_pattern("owner", entry.get("owner") or "root", _OWNER)
        return Certificate(
            path=path,
            key=_check_pattern("key", entry.get("key") or f"{path.rpartition('.')[0]}.key", _PATH),
            name=str(entry.get("name") or path),
            authority=_check_choice("authority", entry.get("authority"), AUTHORITIES),
            common_name=_check_pattern("common_name", entry.get("common_name"), _SUBJECT),
            organizations=_sort_unique(
                _check_pattern("organizations", value, _SUBJECT) for value in entry.get("organizations") or []
            ),
            dns=names,
            addresses=addresses,
            usages=_sort_unique(_check_choice("usages", usage, USAGES) for usage in entry.get("usages") or []),
            owner=owner,
            group=_check_pattern("group", entry.get("group") or owner, _OWNER),
            days=_check_days("days", YEAR_DAYS if entry.get("days") is None else entry["days"]),
            key_type=_check_choice("key_type", entry.get("key_type") or KEY_TYPES[0], KEY_TYPES),
        )
    except CertificateError as error:
        raise CertificateError(f"Certificate {path}: {error}") from error


def parse_trust(entry: Mapping[str, Any]) -> TrustBundle:
    """Parse and check the definition of a CA bundle."""
    fields = {field.name for field in dataclasses.fields(TrustBundle)}
    unknown = sorted(set(entry) - fields)
    if unknown:
        raise CertificateError(f"A bundle has no {', '.join(unknown)}. It has {', '.join(sorted(fields))}.")
    path = _check_pattern("path", entry.get("path"), _PATH)
    owner = _check_pattern("owner", entry.get("owner") or "root", _OWNER)
    authorities = tuple(_check_choice("authorities", name, AUTHORITIES) for name in entry.get("authorities") or [])
    if not authorities:
        raise CertificateError(f"Bundle {path}: authorities is empty. Name at least one authority.")
    return TrustBundle(
        path=path,
        authorities=authorities,
        chain=_check_boolean("chain", entry.get("chain") or False),
        owner=owner,
        group=_check_pattern("group", entry.get("group") or owner, _OWNER),
        mode=_check_pattern("mode", entry.get("mode") or CERTIFICATE_MODE, re.compile(r"0[0-7]{3}\Z")),
    )


def parse(
    certificates: Iterable[Mapping[str, Any]], trust: Iterable[Mapping[str, Any]]
) -> tuple[tuple[Certificate, ...], tuple[TrustBundle, ...]]:
    """Parse and check all certificates and CA bundles of a host. Each file needs a path of its own."""
    wanted = tuple(parse_certificate(entry) for entry in certificates)
    bundles = tuple(parse_trust(entry) for entry in trust)

    for certificate in wanted:
        if not certificate.usages:
            raise CertificateError(f"Certificate {certificate.path}: usages is empty. Give server, client or both.")
        if "server" in certificate.usages and not (certificate.dns or certificate.addresses):
            raise CertificateError(
                f"Certificate {certificate.path}: a server needs a name or an address in dns or addresses."
            )
    _check_unique_paths(wanted, bundles)
    return wanted, bundles


def _check_unique_paths(certificates: Iterable[Certificate], bundles: Iterable[TrustBundle]) -> None:
    paths = []
    for certificate in certificates:
        paths += [certificate.path, certificate.key]
    paths += [bundle.path for bundle in bundles]

    seen: set[str] = set()
    for path in paths:
        if path in seen:
            raise CertificateError(f"{path} is named twice. Every certificate, key and bundle needs a path of its own.")
        seen.add(path)


def _check_pattern(field: str, value: Any, pattern: re.Pattern[str]) -> str:
    if not isinstance(value, str) or not pattern.match(value):
        raise CertificateError(f"{field} cannot be {value!r}.")
    return str(value)


def _check_choice(field: str, value: Any, choices: Sequence[str]) -> str:
    if value not in choices:
        raise CertificateError(f"{field} cannot be {value!r}. Choose among {', '.join(choices)}.")
    return str(value)


def _check_boolean(field: str, value: Any) -> bool:
    if not isinstance(value, bool):
        raise CertificateError(f"{field} cannot be {value!r}. Choose true or false.")
    return value


def _check_days(field: str, value: Any) -> int:
    if isinstance(value, bool) or not str(value).isdigit():
        raise CertificateError(f"{field} cannot be {value!r}. Give a number of days, or 0 for the lifetime of the CA.")
    return int(value)


def _sort_unique(values: Iterable[str]) -> tuple[str, ...]:
    return tuple(sorted(set(values)))


def _split_names(names: Iterable[Any]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Separate DNS names and addresses.

    An address among the DNS names becomes an address, because TLS clients never match it as a DNS name.
    """
    dns = set()
    addresses = set()
    for name in names:
        try:
            addresses.add(str(ipaddress.ip_address(str(name))))
        except ValueError:
            dns.add(_check_pattern("dns", str(name).lower(), _DNS_NAME))
    return tuple(sorted(dns)), tuple(sorted(addresses))
