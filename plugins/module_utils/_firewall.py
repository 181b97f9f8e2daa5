# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the rules that a firewall lacks, for playbooks and the pool agent."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Optional

FIREWALLD = "firewalld"
UFW = "ufw"

TRUSTED_ZONE = "/etc/firewalld/zones/trusted.xml"
UFW_RULES = ("/etc/ufw/user.rules", "/etc/ufw/user6.rules")
FILES = (TRUSTED_ZONE, *UFW_RULES)

Contents = Mapping[str, Optional[str]]
"""The text of each of C(FILES)."""

Rule = tuple[str, list[str]]
"""A network, and a command that lets it in."""


def find_missing_rules(firewall: str, *, hosts: Sequence[str], pods: Sequence[str], contents: Contents) -> list[Rule]:
    """Return the rules to add. The collection adds none to a firewall other than firewalld and ufw."""
    if firewall == FIREWALLD:
        return _find_missing_firewalld_rules([*pods, *hosts], contents)
    if firewall == UFW:
        return _find_missing_ufw_rules([*pods, *hosts], contents)
    return []


def format_refusal(firewall: str) -> str:
    """Explain why a host with this firewall needs node_firewall_networks."""
    if firewall in (FIREWALLD, UFW):
        remedy = (
            "Set node_firewall_networks to the networks of your hosts, such as [192.0.2.0/24], "
            "or to [] if your own rules allow these connections."
        )
    else:
        remedy = (
            "Accept all connections from your hosts and from cluster_pod_network there, "
            "and set node_firewall_networks: []."
        )
    name = firewall if firewall == FIREWALLD else f"firewall {firewall}"
    return f"Its {name} would block connections between the hosts. {remedy} See docs/hosts.md#open-the-firewall."


def _find_missing_firewalld_rules(networks: Sequence[str], contents: Contents) -> list[Rule]:
    """Return the rules that add networks to the zone C(trusted), which accepts all connections."""
    trusted = re.findall(r'address="([^"]+)"', contents[TRUSTED_ZONE] or "")
    runtime_rules = []
    permanent_rules = []
    for network in networks:
        if network not in trusted:
            command = ["firewall-cmd", "--zone=trusted", f"--add-source={network}"]
            runtime_rules.append((network, command))
            permanent_rules.append((network, [*command, "--permanent"]))
    # The permanent rules come last. So the next run repeats both kinds if this one is killed between them.
    return runtime_rules + permanent_rules


def _find_missing_ufw_rules(networks: Sequence[str], contents: Contents) -> list[Rule]:
    """Return the rules for incoming packets. The pod network adds those for the packets that a node forwards."""
    rules = "\n".join(contents.get(path) or "" for path in UFW_RULES)
    accepted = re.findall(r"(?m)^-A ufw6?-user-input -s ([0-9a-f:./]+) -j ACCEPT$", rules)
    missing = [network for network in networks if _format_for_ufw(network) not in accepted]
    return [(network, ["ufw", "allow", "from", network]) for network in missing]


def _format_for_ufw(network: str) -> str:
    """Format a network as ufw stores it: a single address has no prefix length."""
    parsed = ipaddress.ip_network(network)
    return str(parsed if parsed.num_addresses > 1 else parsed[0])
