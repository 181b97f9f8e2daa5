# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the hosts for which a dynamic inventory has no address or no zone.

A cloud answers with null for a machine that is starting or stopped. An empty value means the default, which for
node_address is ansible_host, and that is often a public address.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from typing import Any

from ....module_utils._names import parse_ipv4_address
from ....module_utils._problem import show_hosts
from .._model import Inventory

ADDRESS = "node_address"
CONNECTION = "ansible_host"
EFFECTS = {
    CONNECTION: "Ansible connects to the name of the host",
    ADDRESS: "a run refuses to set such a host up with another address",
    "node_region": "its Node gets no label for the region",
    "node_zone": "its Node gets no label for the zone",
}
"""The variables that describe a machine, and what happens without a value."""

REMEDY = "If the inventory comes from a cloud or from Terraform, repeat the run when it has the value"
_FALLBACK = re.compile(r"\|\s*(ansible\.builtin\.)?(d|default|ternary)\b|\.get\(|\b(if|or)\b")


def has_fallback(expression: Any) -> bool:
    """Return whether an expression says what a host without a value gets. Its empty result is then intended."""
    return _FALLBACK.search(str(expression)) is not None


def lacks_address(inventory: Inventory, host: str) -> bool:
    return ADDRESS in inventory.unanswered.get(host, ())


def find_warnings(inventory: Inventory) -> Iterator[str]:
    for name, effect in EFFECTS.items():
        if hosts := [host for host in inventory.hosts if name in inventory.unanswered.get(host, ())]:
            yield (
                f"{show_hosts(hosts)}: {name} is empty, so {effect}. {REMEDY}. "
                "If the host is meant to have none, end the expression with | default(omit, true), or leave it out."
            )
    if hosts := _find_stray_hosts(inventory):
        yield (
            f"{show_hosts(hosts)}: {ADDRESS} is not set, unlike that of other hosts, and {CONNECTION} is in another "
            f"network than their addresses. {REMEDY}. If the hosts reach each other there, set {ADDRESS} to it."
        )


def _find_stray_hosts(inventory: Inventory) -> list[str]:
    """Return the hosts that look as if C(compose) of an inventory plugin had left their address out."""
    given = {host: inventory.get_variable(host, ADDRESS, "") for host in inventory.hosts}
    unset = [host for host, address in given.items() if not address]
    if 2 * len(unset) > len(given):
        return []
    networks = {_find_network(address) for address in given.values()}
    return [
        host
        for host in unset
        if _find_network(inventory.get_address(host)) not in {*networks, None} and not lacks_address(inventory, host)
    ]


def _find_network(address: str) -> ipaddress.IPv4Network | None:
    """Return the /8 of an address. No private network is wider."""
    return ipaddress.IPv4Network(f"{address}/8", strict=False) if parse_ipv4_address(address) else None
