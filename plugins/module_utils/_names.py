# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validation of names, addresses, labels and taints, and suggestions for misspelled names."""

from __future__ import annotations

import hashlib
import ipaddress
import re
from collections.abc import Iterable
from typing import Any, Optional

NAME_LENGTH = (
    49  # A common name has at most 64 characters, and the users of a node have prefixes such as "system:flannel:".
)
DOMAIN_LENGTH = 253

LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
HOST = re.compile(r"(?!.*\.\.)[A-Za-z0-9][A-Za-z0-9._-]{0,252}")
QUALIFIED = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?")
TAINT = re.compile(r"(?P<key>[^=:]+)(=(?P<value>[^=:]*))?:(?P<effect>NoSchedule|PreferNoSchedule|NoExecute)")
PATH = re.compile(r"(/[A-Za-z0-9_+-][A-Za-z0-9._+-]*)+")
ENDPOINT = re.compile(r"(?P<host>[^:/\s]+):(?P<port>[0-9]{1,5})")


def is_label(text: str) -> bool:
    """Whether a text is one label of a DNS name (RFC 1123, lower case)."""
    return LABEL.fullmatch(text) is not None


def is_domain(text: str) -> bool:
    """Whether a text is a DNS name (RFC 1123, lower case) and not an address."""
    return len(text) <= DOMAIN_LENGTH and address(text) is None and all(is_label(label) for label in text.split("."))


def address(text: Any) -> Optional[ipaddress.IPv4Address]:
    """Parse an IPv4 address; None if it is invalid."""
    try:
        return ipaddress.IPv4Address(text) if isinstance(text, str) else None
    except ValueError:
        return None


def network(text: str) -> Optional[ipaddress.IPv4Network]:
    """Parse an IPv4 network in CIDR notation; None if it is invalid or has host bits."""
    try:
        return ipaddress.IPv4Network(text) if "/" in text else None
    except ValueError:
        return None


def ipv6_address(text: str) -> Optional[ipaddress.IPv6Address]:
    """Parse an IPv6 address; None if it is invalid, or names an interface."""
    try:
        return None if "%" in text else ipaddress.IPv6Address(text)
    except ValueError:
        return None


def ipv6_network(text: str) -> Optional[ipaddress.IPv6Network]:
    """Parse an IPv6 network in CIDR notation; None if it is invalid or has host bits."""
    try:
        return ipaddress.IPv6Network(text) if "/" in text and "%" not in text else None
    except ValueError:
        return None


def is_port(number: int) -> bool:
    return 0 < number < 65536


def endpoint(text: str) -> Optional[tuple[str, int]]:
    """Parse `host:port`; None if it is invalid."""
    match = ENDPOINT.fullmatch(text)
    if match is None or not is_port(int(match["port"])):
        return None
    host = match["host"]
    return (host, int(match["port"])) if address(host) or is_domain(host) else None


def node_name(host: str) -> str:
    """The name of a host in Kubernetes and in certificates. It is the name in the inventory, if Kubernetes accepts that.

    Running clusters depend on the result, so it must never change.
    """
    if address(host):
        return "ip-" + host.replace(".", "-")
    labels = [label for part in host.lower().replace("_", "-").split(".") if (label := part.strip("-"))]
    name = ".".join(labels)
    if len(name) <= NAME_LENGTH:
        return name
    if len(labels[0]) <= NAME_LENGTH:
        return labels[0]
    return f"{labels[0][: NAME_LENGTH - 9]}-{hashlib.sha256(name.encode()).hexdigest()[:8]}"


def by_node_name(hosts: Iterable[str]) -> dict[str, str]:
    """Names of the inventory, each under the name of its Node."""
    return {node_name(host): host for host in hosts}


def host_name_problem(name: str) -> str:
    """Why a name of the inventory cannot be that of a host of the cluster; empty if it can."""
    if node_name(name) in ("localhost", "ip-127-0-0-1"):
        return "means the control node in Ansible and in the playbooks"
    if not HOST.fullmatch(name) or not is_domain(node_name(name)):
        return (
            "is no host name (letters, digits, dashes, underscores and dots, beginning with a letter or digit), but becomes part of paths, "
            "certificates and the node's name"
        )
    return ""


def address_problem(text: Any) -> str:
    """Why a value cannot be the address of a host; empty if it can."""
    parsed = address(text)
    if parsed is None:
        return "is no IPv4 address"
    if (
        parsed.is_loopback
        or parsed.is_unspecified
        or parsed.is_multicast
        or parsed == ipaddress.IPv4Address("255.255.255.255")
    ):
        return "cannot be reached from the other hosts"
    return ""


def label_key_problem(key: str) -> str:
    """Why a text is not a valid key of a label or taint; empty if it is."""
    prefix, slash, name = key.rpartition("/")
    if (slash and not is_domain(prefix)) or not QUALIFIED.fullmatch(name):
        return "is no key (an optional DNS name and a slash, then up to 63 letters, digits, dashes, dots, underscores)"
    return ""


def label_value_problem(value: str) -> str:
    """Why a text is not a valid value of a label; empty if it is."""
    if value and not QUALIFIED.fullmatch(value):
        return "is no value of a label (at most 63 letters, digits, dashes, dots, underscores, letters or digits at both ends)"
    return ""


def taint_problem(taint: str) -> str:
    """Why a text is not a valid taint; empty if it is."""
    match = TAINT.fullmatch(taint)
    if match is None:
        return "is no taint (KEY:EFFECT or KEY=VALUE:EFFECT; effects are NoSchedule, PreferNoSchedule, NoExecute)"
    return label_key_problem(match["key"]) or label_value_problem(match["value"] or "")


def is_path(text: str) -> bool:
    """Whether a text is an absolute path of plain names, without `.` or `..`."""
    return PATH.fullmatch(text) is not None


def distance(one: str, other: str) -> int:
    """Edit distance of two texts (Damerau-Levenshtein): insertions, deletions, replacements and swaps of neighbours."""
    before: list[int] = []
    last = list(range(len(other) + 1))
    for i, letter in enumerate(one, start=1):
        row = [i]
        for j, goal in enumerate(other, start=1):
            cost = min(last[j] + 1, row[j - 1] + 1, last[j - 1] + (letter != goal))
            if i > 1 and j > 1 and letter == other[j - 2] and one[i - 2] == goal:
                cost = min(cost, before[j - 2] + 1)
            row.append(cost)
        before, last = last, row
    return last[-1]


def closest(name: str, known: Iterable[str]) -> str:
    """The known name that is most similar to a misspelled one; empty if none is similar."""
    allowed = 1 if len(name) < 5 else 2 if len(name) < 10 else 3
    near = [(distance(name, other), other) for other in known if abs(len(name) - len(other)) <= allowed]
    best = min(near, default=(allowed + 1, ""))
    return best[1] if best[0] <= allowed else ""
