# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates names, addresses, labels and taints, and corrects misspelled names."""

from __future__ import annotations

import difflib
import hashlib
import ipaddress
import re
from collections.abc import Iterable
from typing import Any, Optional

# A common name has at most 64 characters, and the users of a node have prefixes such as "system:flannel:".
MAX_NODE_NAME_LENGTH = 49
MAX_DOMAIN_LENGTH = 253

LABEL = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
HOST = re.compile(r"(?!.*\.\.)[A-Za-z0-9][A-Za-z0-9._-]{0,252}")
QUALIFIED = re.compile(r"[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?")
TAINT = re.compile(r"(?P<key>[^=:]+)(=(?P<value>[^=:]*))?:(?P<effect>NoSchedule|PreferNoSchedule|NoExecute)")
PATH = re.compile(r"(/[A-Za-z0-9_+-][A-Za-z0-9._+-]*)+")
ENDPOINT = re.compile(r"(?P<host>[^:/\s]+):(?P<port>[0-9]{1,5})")


def is_label(text: str) -> bool:
    """Return whether a text is one label of a DNS name (RFC 1123, lower case)."""
    return LABEL.fullmatch(text) is not None


def is_domain(text: str) -> bool:
    """Return whether a text is a DNS name (RFC 1123, lower case) and not an address."""
    return (
        len(text) <= MAX_DOMAIN_LENGTH
        and parse_ipv4_address(text) is None
        and all(is_label(label) for label in text.split("."))
    )


def parse_ipv4_address(text: Any) -> Optional[ipaddress.IPv4Address]:
    """Parse an IPv4 address; None if it is invalid."""
    try:
        return ipaddress.IPv4Address(text) if isinstance(text, str) else None
    except ValueError:
        return None


def parse_ipv4_network(text: str) -> Optional[ipaddress.IPv4Network]:
    """Parse an IPv4 network in CIDR notation; None if it is invalid or has host bits."""
    try:
        return ipaddress.IPv4Network(text) if "/" in text else None
    except ValueError:
        return None


def parse_ipv6_address(text: str) -> Optional[ipaddress.IPv6Address]:
    """Parse an IPv6 address; None if it is invalid, or names an interface."""
    try:
        return None if "%" in text else ipaddress.IPv6Address(text)
    except ValueError:
        return None


def parse_ipv6_network(text: str) -> Optional[ipaddress.IPv6Network]:
    """Parse an IPv6 network in CIDR notation; None if it is invalid or has host bits."""
    try:
        return ipaddress.IPv6Network(text) if "/" in text and "%" not in text else None
    except ValueError:
        return None


def is_port(number: int) -> bool:
    return 0 < number < 65536


def parse_endpoint(text: str) -> Optional[tuple[str, int]]:
    """Parse `host:port`; None if it is invalid."""
    match = ENDPOINT.fullmatch(text)
    if match is None or not is_port(int(match["port"])):
        return None
    host = match["host"]
    return (host, int(match["port"])) if parse_ipv4_address(host) or is_domain(host) else None


def to_node_name(host: str) -> str:
    """Return the name of a host in Kubernetes and in certificates.

    It is the name in the inventory, if Kubernetes accepts that.

    Running clusters depend on the result, so it must never change.
    """
    if parse_ipv4_address(host):
        return "ip-" + host.replace(".", "-")
    parts = host.lower().replace("_", "-").split(".")
    labels = [part.strip("-") for part in parts if part.strip("-")]
    name = ".".join(labels)
    if len(name) <= MAX_NODE_NAME_LENGTH:
        return name
    if len(labels[0]) <= MAX_NODE_NAME_LENGTH:
        return labels[0]
    suffix = "-" + hashlib.sha256(name.encode()).hexdigest()[:8]
    return labels[0][: MAX_NODE_NAME_LENGTH - len(suffix)] + suffix


def index_by_node_name(hosts: Iterable[str]) -> dict[str, str]:
    """Map the name of each host's Node to its name in the inventory."""
    return {to_node_name(host): host for host in hosts}


def check_host_name(name: str) -> str:
    """Return why a name of the inventory cannot be that of a host of the cluster; empty if it can."""
    if to_node_name(name) in ("localhost", "ip-127-0-0-1"):
        return "means the control node in Ansible and in the playbooks"
    if not HOST.fullmatch(name) or not is_domain(to_node_name(name)):
        return (
            "is not a valid host name (letters, digits, dashes, underscores and dots, beginning with a letter or digit), but becomes part of paths, "
            "certificates and the node's name"
        )
    return ""


def check_host_address(text: Any) -> str:
    """Return why a value cannot be the address of a host; empty if it can."""
    parsed = parse_ipv4_address(text)
    if parsed is None:
        return "is not an IPv4 address"
    if (
        parsed.is_loopback
        or parsed.is_unspecified
        or parsed.is_multicast
        or parsed == ipaddress.IPv4Address("255.255.255.255")
    ):
        return "cannot be reached from the other hosts"
    return ""


def check_label_key(key: str) -> str:
    """Return why a text is not a valid key of a label or taint; empty if it is."""
    prefix, slash, name = key.rpartition("/")
    if (slash and not is_domain(prefix)) or not QUALIFIED.fullmatch(name):
        return "is not a valid key (an optional DNS name and a slash, then up to 63 letters, digits, dashes, dots, underscores)"
    return ""


def check_label_value(value: str) -> str:
    """Return why a text is not a valid value of a label; empty if it is."""
    if value and not QUALIFIED.fullmatch(value):
        return "is not a valid label value (at most 63 letters, digits, dashes, dots, underscores, letters or digits at both ends)"
    return ""


def check_taint(taint: str) -> str:
    """Return why a text is not a valid taint; empty if it is."""
    match = TAINT.fullmatch(taint)
    if match is None:
        return (
            "is not a valid taint (KEY:EFFECT or KEY=VALUE:EFFECT; effects are NoSchedule, PreferNoSchedule, NoExecute)"
        )
    return check_label_key(match["key"]) or check_label_value(match["value"] or "")


def is_path(text: str) -> bool:
    """Return whether a text is an absolute path of plain names, without `.` or `..`."""
    return PATH.fullmatch(text) is not None


def count_edits(source: str, target: str) -> int:
    """Count the letters of the longer text that the other lacks. One added, dropped, replaced or moved letter is one edit."""
    blocks = difflib.SequenceMatcher(a=source, b=target).get_matching_blocks()
    return max(len(source), len(target)) - sum(block.size for block in blocks)


def find_closest_name(name: str, known: Iterable[str]) -> str:
    """Return the known name that is most similar to a misspelled one; empty if none is similar."""
    if len(name) < 5:
        max_edits = 1
    elif len(name) < 10:
        max_edits = 2
    else:
        max_edits = 3
    return find_within_edits(name, known, max_edits=max_edits)


def find_within_edits(name: str, known: Iterable[str], *, max_edits: int) -> str:
    """Return the known name that needs the fewest edits; empty if all need more than C(max_edits)."""
    candidates = [candidate for candidate in known if abs(len(name) - len(candidate)) <= max_edits]
    if not candidates:
        return ""
    edits, best = min((count_edits(name, candidate), candidate) for candidate in candidates)
    return best if edits <= max_edits else ""
